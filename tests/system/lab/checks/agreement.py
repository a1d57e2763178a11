"""Compares what the product says about its health with what the probe finds."""

from collections.abc import Iterator
from functools import partial
from itertools import product

from machines.lab import Lab, at_once
from probe.probe import Answer, faults_of
from probe.services import Services

# The probe's services for which each output stands.
COVERED = {"ready": ("hsm", "kms", "sts"), "/healthz/kms": ("kms", "sts"), "/healthz/vault": ("vault",), "/healthz/kmip": ("kmip",)}

# Whether an output of a machine says "ok".
Claims = dict[tuple[str, str], bool]


def read_claims(lab: Lab) -> Claims:
    asked = list(product((name for name in lab.members if lab[name].is_on), ["status", *COVERED]))
    return dict(zip(asked, at_once(partial(_says_ok, lab), asked)))


def disagreements(claims: Claims, answers: list[Answer], denying: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    """Yields a rule and a cause. A key that every machine denies must fail the status, but must take no machine out of the load balancer."""
    for (name, output), is_ok in claims.items():
        if output == "status":
            failures = faults_of(answers)
        else:
            failures = faults_of([one for one in answers if one.place == name and one.service in COVERED[output] and one.service not in denying])
        if is_ok and failures:
            yield f"{output} is ok only if calls work", f"on {name}: {failures[0]}"
        elif not is_ok and not failures and output != "status":
            yield f"{output} fails only if calls fail", f"on {name}"


def _says_ok(lab: Lab, question: tuple[str, str]) -> bool:
    name, output = question
    if output.startswith("/"):
        return Services(lab, lab[name].address).is_healthy(output)
    return lab[name].succeeds(f"strongroom {output}")
