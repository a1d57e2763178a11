"""Creates keys and certificates in the working directory."""

from pathlib import Path

from folders import run


def create(name: str, issuer: str | None = None) -> Path:
    """Writes NAME.crt and NAME.key, and returns the first. Without an issuer, it is a CA."""
    signer = []
    if issuer:
        signer = f"-CA {issuer}.crt -CAkey {issuer}.key -addext basicConstraints=CA:false".split()
    key = f"-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout {name}.key"
    names = f"-subj /CN={name} -addext subjectAltName=IP:127.0.0.1"
    run("openssl", *f"req -x509 -days 400 {key} {names} -out {name}.crt".split(), *signer)
    return Path(f"{name}.crt").resolve()


def create_key(file: object) -> None:
    """Commands keep an existing key of an admin. One without a passphrase saves seconds at each use."""
    run(*"openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out".split(), file)
