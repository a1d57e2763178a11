"""How a call of any client can fail."""


class Denied(Exception):
    """The server says that the key or the credential does not exist, or must not be used."""


class Unavailable(Exception):
    """The server does not answer, or says that it can't decide now."""
