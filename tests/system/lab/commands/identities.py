"""The rows for users, applications and IAM."""

import base64
import json

from cryptography.hazmat.primitives.asymmetric import rsa

from commands.effects import Call, Effect, as_admin, both, is_denied, lacks, login, services, shows, succeeds, with_saved_key, works
from commands.row import Chain, Row, save
from machines.admins import ALICE, REQUEST, VAULT, key_of
from machines.lab import find
from machines.machine import Machine
from probe.signers import hsm_at
from snapshots import Scene

WHO_AM_I, LIST_KEYS = with_saved_key("sts", "get_caller_identity"), with_saved_key("kms", "list_keys")
ISSUER = "https://issuer.example"
CREATE_DAVE = f"user create dave --password-file {VAULT}/new.password {ALICE}"


def access_key(name: str) -> Call:
    def use(scene: Scene, machine: Machine) -> None:
        content = json.loads((scene.lab.media / name).read_text())
        services(scene, machine).aws(f"{content['access_key_id']}:{content['secret_access_key']}", "sts", "get_caller_identity")

    return use


def bundle(name: str) -> Call:
    def use(scene: Scene, machine: Machine) -> None:
        hsm_at(machine.address).log_in(scene.lab, json.loads((scene.lab.media / name).read_text())["pin"])
        access_key(name)(scene, machine)

    return use


def use_session(scene: Scene, machine: Machine) -> None:
    services(scene, machine).aws(scene.promises.access_keys["session"], "sts", "get_caller_identity")


def write_issuers_keys(scene: Scene) -> None:
    modulus = rsa.generate_private_key(65537, 2048).public_key().public_numbers().n.to_bytes(256)
    key = {"kty": "RSA", "kid": "1", "e": "AQAB", "n": base64.urlsafe_b64encode(modulus).decode().rstrip("=")}
    (scene.lab.media / "keys.json").write_text(json.dumps({"keys": [key]}))


def open_request(scene: Scene) -> None:
    save(scene, CODE=find(REQUEST.pattern, scene.lab["a"].attempt(f"strongroom {CREATE_DAVE}").text))


IAM = Chain(
    "iam",
    [
        Row("iam account create 111122223333", shows("iam account list", "111122223333"), "12"),
        Row("iam user create carol", shows("iam user list", "carol"), "'two words'", on="b"),
        Row(
            "iam access-key create --user carol --json",
            works(WHO_AM_I),
            "--user nobody",
            needs_approval=True,
            saves={"KEY": r'"(AKIA\w+)', "SECRET": r'"secret_access_key": "(.*)"'},
            on="c",
        ),
        Row("iam access-key disable $KEY", is_denied(WHO_AM_I), "$SECRET"),
        Row("iam access-key enable $KEY", works(WHO_AM_I), "AKIA0", needs_approval=True, on="b"),
        Row("iam policy create own --user carol --policy-file /media/allow.json", works(LIST_KEYS), "--policy-file /media/trust.json", needs_approval=True),
        Row("iam policy delete own --user carol", is_denied(LIST_KEYS), "other", on="c"),
        Row("iam group create team", shows("iam group list", "team"), "'two words'"),
        Row("iam policy create teams --group team --policy-file /media/allow.json", shows("iam policy list", "teams"), "--group other"),
        Row("iam group add team --user carol", works(LIST_KEYS), "--user nobody", needs_approval=True, on="b"),
        Row("iam group remove team --user carol", is_denied(LIST_KEYS), "--user nobody", on="c"),
        Row("iam group delete team", lacks("iam policy list", "teams"), "other"),
        Row("iam access-key delete $KEY", is_denied(WHO_AM_I), "$SECRET", on="b"),
        Row("iam user delete carol", lacks("iam access-key list", "carol"), "nobody", on="c"),
        Row("iam role create night --trust-policy-file /media/trust.json", shows("iam role list", "night"), "--trust-policy-file /media/allow.json", needs_approval=True),
        Row(
            "iam role set night --longest-session 7200",
            shows("iam role list --json", r"(?s)night(?=.*7200)(?=.*sts:AssumeRole)"),
            "--longest-session 1",
            needs_approval=True,
            on="b",
        ),
        Row(
            "iam role set night --trust-policy-file /media/wider.json",
            shows("iam role list --json", r"(?s)night(?=.*7200)(?=.*sts:TagSession)"),
            "--trust-policy-file /media/allow.json",
            needs_approval=True,
            before="""jq '.Statement.Action |= [., "sts:TagSession"]' /media/trust.json >/media/wider.json""",
        ),
        Row("iam role delete night", lacks("iam role list", "night"), "other", on="c"),
        Row(
            f"iam oidc-provider create {ISSUER} --audience first --keys /media/keys.json",
            shows("iam oidc-provider list", "first +stored"),
            "--keys /media/db/client.key",
            needs_approval=True,
            before=write_issuers_keys,
        ),
        Row(f"iam oidc-provider create {ISSUER} --audience second", shows("iam oidc-provider list", "second +stored"), "ftp://x", needs_approval=True, on="b"),
        Row(f"iam oidc-provider delete {ISSUER}", lacks("iam oidc-provider list", "issuer.example"), "https://other.example", on="c"),
        Row("iam enable", works(as_admin("iam", "list_users")), needs_approval=True),
        Row("iam disable", is_denied(as_admin("iam", "list_users")), on="b"),
        Row("iam session revoke", is_denied(use_session), on="c"),
    ],
    "strict",
    after=lambda scene: scene.promises.withdrawn.append("session"),
)

AS_ALICE = f"CLOUDHSM_ROLE=admin CLOUDHSM_PIN=alice:$(cat {VAULT}/alice.password)"


def generate_escrow(scene: Scene) -> None:
    attributes = "wrap=true unwrap=true extractable=false allowed-mechanisms=aes-key-wrap"
    scene.lab.client.run(f"cloudhsm-cli key generate-symmetric aes --label escrow --key-length-bytes 32 --attributes {attributes}")


def escrow_is(trusted: str) -> Effect:
    return succeeds(f"{AS_ALICE} cloudhsm-cli key list --filter attr.label=escrow attr.trusted={trusted} | grep escrow")


CONTROL = Chain(
    "control",
    [
        Row(f"admin create carol --password-file {VAULT}/new.password", succeeds("test -s carol.admin"), "a:b", seen_on="a"),
        Row(
            f"admin create carol --from-file carol.admin {ALICE}",
            both(shows("quorum show", "can approve:.*carol"), succeeds(f"strongroom setting list --as carol --as-password-file {VAULT}/new.password")),
            "dave",
            needs_approval=True,
        ),
        Row(f"admin delete carol {ALICE}", lacks("user list", "carol"), "nobody", needs_approval=True, on="b"),
        Row(f"setting set login-age 30d {ALICE}", shows(f"setting list {ALICE}", "login-age +30d"), "other", needs_approval=True, on="c"),
        Row(
            f"setting set named-approvals on {ALICE}",
            shows(f"setting list {ALICE}", "named-approvals +on"),
            "named",
            needs_approval=True,
            before=lambda scene: scene.lab.admins.run(scene.lab["a"], f"strongroom setting set named-approvals off {ALICE}"),
        ),
        Row(
            f"cluster protect named-approvals --yes {ALICE}",
            shows(f"setting list {ALICE}", "named-approvals +on"),
            "named",
            needs_approval=True,
            before=lambda scene: scene.lab.admins.run(scene.lab["a"], f"strongroom setting set named-approvals off {ALICE}"),
        ),
        Row(f"key trust escrow {ALICE}", escrow_is("true"), "other", needs_approval=True, before=generate_escrow),
        Row(f"key untrust escrow {ALICE}", escrow_is("false"), "other", needs_approval=True, on="b"),
        Row(f"quorum set 1 --service user {ALICE}", shows("quorum show", "user +1"), "4", needs_approval=True, on="c"),
    ],
    after=lambda scene: scene.lab.admins.run(scene.lab["a"], f"strongroom quorum set 2 {ALICE}"),
)

USERS = Chain(
    "users",
    [
        Row(
            f"user create carol --password-file {VAULT}/new.password {ALICE}",
            works(login("carol", "vault/new.password")),
            "a:b",
            needs_approval=True,
        ),
        Row(
            f"user change-password carol --password-file /media/second.password {ALICE}",
            both(works(login("carol", "second.password")), is_denied(login("carol", "vault/new.password"))),
            "--password-file /dev/null",
            needs_approval=True,
            on="b",
            before="echo second-password >/media/second.password",
        ),
        Row(f"user delete carol {ALICE}", is_denied(login("carol", "second.password")), "nobody", needs_approval=True, on="c"),
        Row(f"approve {key_of('bob')} --request $CODE", shows(CREATE_DAVE, "waits for 1"), "--request 000-000", on="client", seen_on="a", before=open_request),
        Row(f"app create shop --out /media/shop.bundle {ALICE}", works(bundle("shop.bundle")), "--out /proc/missing/x", needs_approval=True),
        Row(
            f"app rotate shop --out /media/next.bundle {ALICE}",
            both(works(bundle("next.bundle")), works(bundle("shop.bundle"))),
            "--overlap 99d",
            needs_approval=True,
            on="b",
        ),
        Row("bundle create --out /media/public.bundle", succeeds("jq -e '.cluster_key and (.pin | not)' /media/public.bundle"), "--out /proc/missing/x"),
        Row("connect /media/shop.bundle", succeeds("cloudhsm-cli key list"), "/media/allow.json", on="d", seen_on="d"),
        Row("connect /media/next.bundle", succeeds('grep -F "$STRONGROOM_PIN" /media/next.bundle'), f"{VAULT}/admins/cluster.bundle", on="d", seen_on="d"),
        Row(
            "app create order-service --out /media/orders.bundle",
            works(access_key("orders.bundle")),
            "--out /proc/missing/x",
            needs_approval=True,
            keeps="media/orders.bundle.new",
            on="c",
        ),
        Row("app revoke order-service", is_denied(access_key("orders.bundle")), "nobody", on="b"),
        Row(
            f"app delete shop --new-owner web --yes {ALICE}",
            both(is_denied(bundle("next.bundle")), is_denied(access_key("next.bundle"))),
            "nobody",
            needs_approval=True,
        ),
        Row(f"evidence create --out /media/evidence {ALICE}", succeeds("grep -rq carol /media/evidence"), "--since never", on="c", seen_on="c"),
    ],
    "strict",
)
