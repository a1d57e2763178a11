"""Sequences that no table generates. Each starts from a snapshot, or builds its own set-up."""
