"""The rows for the endpoint, the console, XKS, Vault's API and KMIP."""

from commands.effects import Call, both, changes, fails, is_denied, lacks, services, shows, succeeds, value, works
from commands.row import SETTINGS, Chain, Row, save
from machines.lab import copy
from machines.machine import Machine
from machines.network import BALANCER
from snapshots import Scene

OWN_ADDRESS = "$(hostname -I | tr -d ' ')"
SHOWN_CERTIFICATE = f"openssl s_client -connect {OWN_ADDRESS}:2226 </dev/null 2>/dev/null | openssl x509 -noout"
PREFLIGHT = "curl -si --cacert $AWS_CA_BUNDLE -X OPTIONS -H 'Origin: https://app.example' -H 'Access-Control-Request-Method: POST' $AWS_ENDPOINT_URL"
CONSOLE = "curl -sS -o /dev/null http://127.0.0.1:2280/"
XKS_SERVE = (
    f"xks enable --listen {OWN_ADDRESS}:8443 --certificate /media/own.crt --certificate-key /media/own.key --hsm-user web --password-file /media/web.password"
)
XKS_HEALTH = (
    'curl -sS --cacert /media/own-ca.crt --aws-sigv4 aws:amz:eu-central-1:kms-xks-proxy --user "$KEY:$SECRET" -o /dev/null -w %{http_code} '
    """--json '{"requestMetadata": {"kmsRequestId": "lab", "kmsOperation": "KmsHealthCheck"}}' """
    f"https://{OWN_ADDRESS}:8443/team/kms/xks/v1/health"
)
XKS_CREDENTIAL = {"KEY": r'"AccessKeyId": "(.*)"', "SECRET": r'"RawSecretAccessKey": "(.*)"'}


def issue_certificate(scene: Scene) -> None:
    new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 999"
    names = ",".join([f"DNS:{BALANCER}", *(f"IP:{scene.lab[name].address}" for name in "abc")])
    extensions = f"-addext basicConstraints=CA:FALSE -addext subjectAltName={names}"
    scene.lab.client.run(f"cd /media && {new} -subj /CN=own-ca -keyout own-ca.key -out own-ca.crt")
    scene.lab.client.run(f"cd /media && {new} -subj /CN=own -CA own-ca.crt -CAkey own-ca.key {extensions} -keyout own.key -out own.crt")
    (scene.lab.media / "web.password").write_text(scene.promises.logins["web"].split(":")[1])


def serve_xks_everywhere(scene: Scene) -> None:
    scene.lab.client.run("cloudhsm-cli key generate-symmetric aes --label outer --key-length-bytes 32 --attributes encrypt=true decrypt=true >/dev/null")
    for name in "bc":
        scene.lab[name].run(f"strongroom {XKS_SERVE}")


def hand_out_new_ca(scene: Scene) -> None:
    for name in "bc":
        scene.lab[name].run("strongroom endpoint certificate renew")
    copy(scene.lab["a"].file("client/endpoint-ca.crt"), scene.lab.client.file("client"))


def read_secret(path: str) -> Call:
    return lambda scene, machine: services(scene, machine).vault_secret(value(machine, "VAULT_SECRET"), path)


def fetch(client: str) -> Call:
    return lambda scene, machine: services(scene, machine).kmip_object(client, value(machine, "OBJECT"))


def has_moved(scene: Scene, machine: Machine) -> bool:
    return machine.succeeds('strongroom kmip scope list | grep -E "^shop .*($TARGET|alias/new)"')


ENDPOINT = Chain(
    "endpoint",
    [
        Row("endpoint cors set https://app.example", succeeds(f"{PREFLIGHT} | grep -i allow-origin"), "'not an origin'"),
        Row("endpoint proxy-protocol set 10.0.0.77", shows("endpoint proxy-protocol list", "10.0.0.77"), "10.0.0.777", needs_approval=True, on="b"),
        Row("endpoint proxy-protocol set --none", lacks("endpoint proxy-protocol list", "10.0.0.77"), "10.0.0.78 --none", on="c"),
        Row("console enable", succeeds(CONSOLE), "--idle-minutes 0", within=SETTINGS),
        Row(
            "console login",
            succeeds('[ -n "$LINK" ] && curl -sSkf -o /dev/null "$LINK"'),
            "--user nobody",
            needs_approval=True,
            makes_another=True,
            seen_on="a",
            saves={"LINK": r"(https?://\S+)"},
        ),
        Row(
            "console oidc enable --issuer https://issuer.example --client-id lab --group-role staff=job",
            succeeds("grep -r issuer.example strongroom/console"),
            "--group-role staff=missing",
            needs_approval=True,
            within=SETTINGS,
            on="b",
        ),
        Row("console oidc disable", succeeds("! grep issuer.example strongroom/console/console.json"), within=SETTINGS),
        Row("console disable", succeeds(f"! {CONSOLE}"), within=SETTINGS, on="c"),
        Row(
            XKS_SERVE,
            succeeds(f"curl -sSf --cacert /media/own-ca.crt https://{OWN_ADDRESS}:8443/healthz"),
            "--certificate-key /media/own-ca.key",
            seen_on="a",
            before=issue_certificate,
        ),
        Row(
            "xks key-store create team --hsm-key outer",
            succeeds(f"{XKS_HEALTH} | grep 200"),
            "'two words'",
            needs_approval=True,
            saves=XKS_CREDENTIAL,
            before=serve_xks_everywhere,
        ),
        Row("xks credential delete $KEY --prefix team", succeeds(f"{XKS_HEALTH} | grep '^40'"), "$SECRET", on="b"),
        Row("xks credential create --prefix team", succeeds(f"{XKS_HEALTH} | grep 200"), "--prefix other", needs_approval=True, saves=XKS_CREDENTIAL, on="c"),
        Row("xks key-store delete team", succeeds(f"{XKS_HEALTH} | grep '^40'"), "other"),
        Row(
            "endpoint certificate install --certificate /media/own.crt --certificate-key /media/own.key --ca /media/own-ca.crt",
            succeeds(f"{SHOWN_CERTIFICATE} -issuer | grep own-ca"),
            "--certificate-key /media/own-ca.key",
            seen_on="a",
        ),
        Row("endpoint certificate renew --built-in", succeeds(f"{SHOWN_CERTIFICATE} -issuer | grep -v own-ca"), "--host-name 'two words'", seen_on="a"),
        Row("endpoint certificate renew --new-ca", changes("sha256sum $AWS_CA_BUNDLE"), "--host-name 'two words'", seen_on="a"),
    ],
    "strict",
    after=hand_out_new_ca,
)

DATABASES = Chain(
    "databases",
    [
        Row(
            "vault token create second --user db --json",
            works(read_secret("mariadb/data/1")),
            "--user nobody",
            needs_approval=True,
            saves={"VAULT_SECRET": r'"token": "(.*)"'},
        ),
        Row("vault secret create 1 --mount shop --kms-key alias/mariadb", works(read_secret("shop/data/1")), "--kms-key alias/missing", on="b"),
        Row(
            "vault secret rename 1 --mount shop --new-mount store",
            both(works(read_secret("store/data/1")), is_denied(read_secret("shop/data/1"))),
            "--new-mount mariadb",
            on="c",
        ),
        Row("vault enable --port 8201", succeeds(f"curl -sSf --cacert $AWS_CA_BUNDLE https://{OWN_ADDRESS}:8201/healthz"), "--port 2226", seen_on="a"),
        Row("vault enable --port 8200", works(read_secret("store/data/1")), "--port 70000", seen_on="a"),
        Row("vault token delete second", is_denied(read_secret("store/data/1")), "$VAULT_SECRET", on="b"),
        Row(
            "kmip client create node --user db --scope shop --out /media/node",
            shows("kmip client list", "^node"),
            "--kms-key alias/missing",
            needs_approval=True,
            keeps="media/node/",
        ),
        Row("kmip object create first --client node", works(fetch("node")), "--client other", saves={"OBJECT": r"([0-9a-f-]{32,})"}, on="b"),
        Row(
            "kmip client renew node --out /media/renewed",
            both(works(fetch("renewed")), works(fetch("node"))),
            "--days 0",
            needs_approval=True,
            keeps="media/renewed/",
            on="c",
        ),
        Row("kmip object rename $OBJECT renamed", shows("kmip object list", "renamed"), "0"),
        Row("kmip object revoke $OBJECT", shows("kmip object list --scope shop", "(?i)deactivated"), "--scope db", on="b"),
        Row("kmip object delete $OBJECT --force", is_denied(fetch("node")), "--scope db", on="c"),
        Row("kmip object restore $OBJECT", works(fetch("node")), "0"),
        Row("kmip disable", fails(fetch("node")), within=SETTINGS, on="b"),
        Row("kmip enable", works(fetch("node")), "--kms-key alias/missing", within=SETTINGS, on="c"),
        Row("kmip client revoke node", both(fails(fetch("node")), fails(fetch("renewed"))), "--fingerprint 00"),
        Row(
            "kmip scope set shop --kms-key alias/new",
            has_moved,
            "--kms-key alias/former",
            needs_approval=True,
            on="b",
            before=lambda scene: save(scene, TARGET=scene.promises.key_id(scene.lab, "new")),
        ),
    ],
    "strict",
)
