"""A row for each command that changes something. test_commands.py runs them."""
