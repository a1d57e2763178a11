"""Asks every machine whether acknowledged keys and credentials work, and whether withdrawn ones fail."""
