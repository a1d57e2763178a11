"""The tables and rules of the generated checks. docs/internals/lab.md describes them."""
