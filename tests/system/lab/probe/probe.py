"""Asks each machine, and the client's own programs, whether the promises are still true."""

from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from typing import Literal

from machines.lab import Lab, at_once
from machines.network import BALANCER
from machines.waiting import within
from probe.outcomes import Denied, Unavailable
from probe.promises import Promises
from probe.services import Services
from probe.signers import Application, Signer, hsm_at

Verdict = Literal["right", "wrong", "unavailable"]

# A call has the name of its key or credential. It returns False if it gets another value than was promised.
Calls = Iterator[tuple[str, Callable[[], object]]]


@dataclass(frozen=True)
class Answer:
    """`place` is a machine's name. The client asks the load balancer, and all HSMs."""

    place: str
    service: str
    name: str
    verdict: Verdict
    cause: str = ""

    def __str__(self) -> str:
        return f"{self.verdict} at {self.place}: {self.service} {self.name} {self.cause[:200]}"


def probe(lab: Lab, promises: Promises, names: str | None = None) -> list[Answer]:
    """Asks these machines. Without names, it asks all members and the client."""
    work = []
    for name in names or lab.members:
        if promises.logins:
            hsm = hsm_at(lab[name].address)
            work.append((name, "hsm", _hsm_calls(promises, hsm, partial(hsm.log_in, lab))))
        work += [(name, *calls) for calls in _server_calls(promises, Services(lab, lab[name].address))]
    if names is None:
        work += [("client", kind, _application_calls(lab, promises, kind)) for kind in ("C", "Java")]
        if lab.start_balancer():
            work += [("client", *calls) for calls in _server_calls(promises, Services(lab, BALANCER))]
    answers = [answer for some in at_once(lambda job: list(_ask(promises, *job)), work) for answer in some]
    print(f"the probe has {len(answers)} answers", *faults_of(answers), sep="\n    ", flush=True)
    return answers


def faults_of(answers: list[Answer]) -> list[str]:
    return [str(answer) for answer in answers if answer.verdict != "right"]


def verdicts(answers: list[Answer]) -> set[Verdict]:
    return {answer.verdict for answer in answers}


def assert_kept(lab: Lab, promises: Promises, names: str | None = None, starting: float = 0) -> None:
    """`starting` is the time for servers that have just been started. They may be unavailable, but no answer may be wrong."""
    answers: list[Answer] = []

    def is_decided() -> bool:
        answers[:] = probe(lab, promises, names)
        return "wrong" in verdicts(answers) or verdicts(answers) == {"right"}

    within(starting, is_decided)
    assert verdicts(answers) == {"right"}, "\n".join(faults_of(answers))


def _ask(promises: Promises, place: str, service: str, calls: Calls) -> Iterator[Answer]:
    for name, call in calls:
        is_withdrawn = name in promises.withdrawn
        try:
            yield Answer(place, service, name, "wrong" if call() is False or is_withdrawn else "right")
        except Denied as denial:
            yield Answer(place, service, name, "right" if is_withdrawn else "wrong", str(denial))
        except Unavailable as silence:
            # KMIP refuses a revoked certificate by ending the handshake. The valid client before it has shown that the server works.
            if service == "kmip" and is_withdrawn:
                yield Answer(place, service, name, "right")
                continue
            yield Answer(place, service, name, "unavailable", str(silence))
            return  # Each further call could wait as long.


def _hsm_calls(promises: Promises, signer: Signer, log_in: Callable[[str], None], others: bool = True) -> Calls:
    yield "web", partial(log_in, promises.logins["web"])
    for label, point in promises.hsm_keys.items():
        yield label, partial(signer.signs, label, point)
    for name, pin in promises.logins.items():
        if others and name != "web":
            yield name, partial(log_in, pin)


def _application_calls(lab: Lab, promises: Promises, kind: str) -> Calls:
    with closing(Application(lab, kind)) as program:
        yield from _hsm_calls(promises, program, program.log_in, others=False)


def _server_calls(promises: Promises, at: Services) -> list[tuple[str, Calls]]:
    def decrypts(text: str) -> bool:
        return bool(
            at.aws(promises.access_keys["web"], "kms", "decrypt", CiphertextBlob=bytes.fromhex(promises.ciphertexts[text]))["Plaintext"] == text.encode()
        )

    def uses(name: str) -> object:
        call = ("kms", "list_keys") if name in promises.allowed else ("sts", "get_caller_identity")
        return at.aws(promises.access_keys[name], *call)

    def reads(token: str) -> bool:
        return at.vault_secret(token) == promises.vault_secret

    def fetches(client: str) -> bool:
        return all(at.kmip_object(client, identifier) == value for identifier, value in promises.kmip_objects.items())

    return [
        ("kms", ((name, partial(decrypts, name)) for name in promises.ciphertexts)),
        ("sts", ((name, partial(uses, name)) for name in promises.access_keys)),
        ("vault", ((name, partial(reads, token)) for name, token in promises.vault_tokens.items())),
        ("kmip", ((name, partial(fetches, name)) for name in promises.kmip_clients)),
    ]
