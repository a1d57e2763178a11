"""The rows for machines, HSMs, certificates and backups."""

import json

from commands.effects import Effect, changes, lacks, shows, succeeds
from commands.examples import shown_status
from commands.row import SETTINGS, Chain, Row, save
from machines.admins import ADMINS, ALICE, ROOTS, VAULT
from machines.lab import BACK_UP, REGION
from machines.machine import Machine
from machines.network import BALANCER
from machines.transcript import first_missing
from machines.waiting import wait_for
from probe.probe import probe, verdicts
from snapshots import Scene

EPOCH = "strongroom status --json | jq '.hsms[0].epoch'"
CUSTOMER_CA = f"{VAULT}/ca/customerCA.crt"
SIGN_REQUEST = (
    f"openssl x509 -req -in cluster.csr -CA {CUSTOMER_CA} -CAkey {VAULT}/ca/customerCA.key -passin file:{VAULT}/roots.password -days 999 -out cluster.crt"
)
SHOWN_SERIAL = "openssl s_client -connect $(hostname -I | tr -d ' '):2223 </dev/null 2>/dev/null | openssl x509 -noout -serial"

# The servers delete the folder former-logs-… when they have copied the logs.
USES_NEW_REPOSITORY = "strongroom backup repository list | grep offsite-new && ! ls -d strongroom/regions/*/former-logs-*"


def serves(scene: Scene, machine: Machine) -> bool:
    return machine.succeeds("strongroom ready") and verdicts(probe(scene.lab, scene.promises, machine.name)) == {"right"}


def has_members(names: str) -> Effect:
    """The other machines' rows in the status."""
    return (
        lambda _, machine: "".join(sorted(one["name"] for one in json.loads(machine.attempt("strongroom status --json").text)["machines"]["machines"])) == names
    )


def lose(scene: Scene, names: str, members: str) -> None:
    for name in names:
        scene.lab[name].cut_power()
    scene.lab.members = members


def name_hsm(scene: Scene, name: str) -> None:
    save(scene, HSM=scene.lab[name].hsm)


def wait_for_documented_fault(scene: Scene) -> None:
    shown = shown_status("monitoring.md", "hsm-sealed").output
    wait_for(f"status to print {shown}", lambda: first_missing(shown, scene.lab["a"].attempt("strongroom status").text) is None)


def lose_majority(scene: Scene) -> None:
    """The recovery that follows ends the session."""
    scene.promises.withdrawn.append("session")
    lose(scene, "ab", "c")
    wait_for("the loss", lambda: "machine recover" in scene.lab["c"].attempt("strongroom status").text)


def lose_site(scene: Scene) -> None:
    """The survivor restarts first, because a recovered HSM once failed at every later start."""
    scene.lab.restart("c")
    scene.settle("c")
    scene.lab["c"].run(BACK_UP)
    lose(scene, "c", "x")


def follow_machines(scene: Scene, members: str) -> None:
    lab = scene.lab
    lab.members = members
    lab.balance()
    lab.client.run(f"strongroom connect web.bundle --address {lab[members[0]].address}")


def follow_removal(scene: Scene, members: str) -> None:
    """A removal replaces the key of temporary credentials."""
    scene.promises.withdrawn.append("session")
    follow_machines(scene, members)


def leave_lost_backups(scene: Scene) -> None:
    """The repository gets old backups of another deployment."""
    other = scene.snapshots.single / "media/offsite"
    for card in other.glob("backup-*.json"):
        content = json.loads(card.read_text())
        content["backup"]["created"] = "2020-01-01T00:00:00Z"
        save(scene, LOST=content["backup"]["content"], BACKUP=card.stem)
        (scene.lab.media / "offsite-new" / f"{card.stem}.backup").write_bytes(card.with_suffix(".backup").read_bytes())
        (scene.lab.media / "offsite-new" / card.name).write_text(json.dumps(content))
    wait_for("the other deployment's backups", lambda: scene.lab["a"].succeeds("grep -q $BACKUP strongroom/cloudhsm-api.json"))


MACHINES = Chain(
    "machines",
    [
        Row("stop", succeeds("! pgrep 'strongroom|etcd'"), "--dir", on="c", seen_on="c"),
        Row("up", shows("status", r"^c .* sealed"), on="c", within=SETTINGS),
        Row("unseal", serves, on="c", seen_on="c", within=SETTINGS, before=wait_for_documented_fault),
        Row("machine invite", succeeds('[ -n "$JOIN_SECRET" ]'), "--valid-for never", seen_on="a", saves={"JOIN_SECRET": r"(SR1-\S+)"}),
        Row(
            "join 10.0.0.11 --zone d --token $JOIN_SECRET --no-wait",
            shows("status", r"^d .* active +ok"),
            "--zone 'two words'",
            needs_approval=True,
            keeps="d/",
            on="d",
            within=SETTINGS,
        ),
        Row("machine delete c --stolen --no-wait", has_members("abd"), "other", needs_approval=True, on="b", seen_on="a b d", within=SETTINGS),
    ],
    after=lambda scene: follow_removal(scene, "abd"),
)

DISASTERS = Chain(
    "disasters",
    [
        Row(f"machine recover --off a --off b --yes {ADMINS}", serves, "--off other", on="c", within=SETTINGS, before=lose_majority),
        Row(
            f"restore --repository /media/offsite --store etcd --address 10.0.0.21 {ROOTS}",
            shows("status", "unaccepted"),
            "--address 10.0.0.99",
            on="x",
            before=lose_site,
        ),
        Row(f"store accept {ADMINS}", serves, "--cluster cluster-aaaaaaaaaaa", on="x", within=SETTINGS),
    ],
    after=lambda scene: follow_machines(scene, "x"),
)

TRUST = Chain(
    "trust",
    [
        Row(f"cluster key rotate {ALICE}", changes(EPOCH), "--every 0", needs_approval=True, makes_another=True),
        Row(
            "hsm restart $HSM",
            changes("stat -c %y strongroom/hsms/*/control.sock"),
            "hsm-aaaaaaaaaaa",
            on="b",
            seen_on="b",
            before=lambda scene: name_hsm(scene, "b"),
        ),
        Row(
            "root-of-trust set", changes("sha256sum strongroom/hsms/*/root.json"), "--share-set /media/allow.json", makes_another=True, on="c", seen_on="c"
        ),
        Row("cluster certificate request --out cluster.csr", succeeds("openssl req -noout -verify -in cluster.csr"), "--out /proc/missing/x", seen_on="a"),
        Row(
            f"cluster certificate renew --certificate cluster.crt --trust-anchor {CUSTOMER_CA} {ADMINS}",
            changes(SHOWN_SERIAL),
            "--trust-anchor /media/db/ca.crt",
            before=SIGN_REQUEST,
        ),
        Row(f"cluster client-ca renew --trust-anchor {CUSTOMER_CA} {ADMINS}", shows("certificate list", "client-ca"), "--replace-anchor 9", on="b"),
        Row(f"ceremony renew {ROOTS}", changes(f"sha256sum {VAULT}/roots/*.crt"), "--ceremony /media", seen_on="a"),
        Row(f"hsm certificate renew {ROOTS}", changes("sha256sum strongroom/hsms/*/owner-hardware.crt"), "--hsm hsm-aaaaaaaaaaa", on="c", seen_on="c"),
        Row("shares create --out shares --threshold 2 --holders dan,eva", succeeds("test -s shares/share-2-eva.txt"), "--threshold 3", seen_on="a"),
        Row("ceremony create --out roots --no-passphrase", succeeds("test -s roots/owner-root.crt"), "--out /proc/missing", seen_on="a"),
        Row(
            "ceremony certify --ceremony roots --csr identity.csr --out certified",
            succeeds("openssl verify -CAfile roots/owner-root.crt certified/owner.crt"),
            "--csr answers.json",
            seen_on="a",
            before="cp strongroom/hsms/*/identity.csr .",
        ),
        Row(
            "ceremony change-passphrase --ceremony locked --passphrase-file present.txt --new-passphrase-file next.txt",
            succeeds("openssl pkey -in locked/owner-root.key -passin file:next.txt -noout"),
            "--passphrase-file next.txt",
            seen_on="a",
            before="echo first-words >present.txt && echo second-words >next.txt && strongroom ceremony create --out locked --passphrase-file present.txt",
        ),
    ],
)

BACKUPS = Chain(
    "backups",
    [
        Row("backup create --out /media/cluster.backup", succeeds("test -s /media/cluster.backup"), "--out /proc/missing/x", seen_on="a"),
        Row(
            "backup create --out /media/joined.backup",
            succeeds('test -s /media/joined.backup && test "$CAS" = FOLDER-OF-IDENTITY-CAS'),
            on="b",
            seen_on="b",
            saves={"CAS": r"--ceremony (\S+)"},
        ),
        Row(
            f"backup create --region {REGION}",
            succeeds('strongroom backup list | grep "${MADE:?}"'),
            "--region 'two words'",
            saves={"MADE": r"(backup-[a-z2-7]{11,})"},
            on="b",
        ),
        Row(
            f"backup verify {ROOTS} {ADMINS} --hsm-user web --password-file web.password",
            succeeds("ls strongroom/tested-backups/*/"),
            "--hsm-user nobody",
            on="c",
            seen_on="c",
            before=lambda scene: (scene.lab["c"].disk / "web.password").write_text(scene.promises.logins["web"].split(":")[1]),
        ),
        Row(
            f"backup repository set /media/offsite-new --region-key {VAULT}/backups.key",
            succeeds(f"{USES_NEW_REPOSITORY} && strongroom backup list --repository /media/offsite-new | grep $MADE"),
            "/proc/missing",
            needs_approval=True,
            within=2 * SETTINGS,
            before="mkdir /media/offsite-new",
        ),
        Row(
            f"backup repository expire --region {REGION} --cluster $LOST --yes",
            succeeds('find /media/offsite-new -name "$BACKUP.*" -empty | grep .'),
            "--keep-days 9999",
            seen_on="a",
            before=leave_lost_backups,
        ),
        Row(
            f"backup repository keep --region {REGION} --cluster $LOST",
            succeeds('! find /media/offsite-new -name "$BACKUP.*" -empty | grep .'),
            "--cluster cluster-aaaaaaaaaaa",
            seen_on="a",
        ),
        Row(
            "backup prune --repository /media/offsite-new --keep-days 0 --including-last-of $LOST",
            succeeds("! strongroom backup list | grep $BACKUP"),
            "--keep-days 9999",
            on="client",
            before="touch /media/offsite-new/$BACKUP.deleting",
        ),
        Row(
            "apply wanted.json --yes",
            succeeds("grep CHF strongroom/prices.json"),
            "/media/allow.json",
            within=SETTINGS,
            before="""echo '{"prices": {"currency": "CHF", "hsm_hour": 1.5}}' >wanted.json""",
        ),
    ],
)

HSMS = Chain(
    "hsms",
    [
        Row(
            f"hsm create --zone b --address 10.0.0.31 {ROOTS} {ADMINS}",
            shows("hsm list", r"(?i)active.*10.0.0.31|10.0.0.31.*active"),
            "--address 10.0.0.99",
            # The request names the new HSM's identity, so that HSM must exist.
            keeps="a/strongroom/hsms/ a/strongroom/strongroom.json",
            saves={"HSM": r"(hsm-[a-z2-7]{11,})"},
            before="ip address add 10.0.0.31/24 dev eth0; ip address add 10.0.0.32/24 dev eth0",
        ),
        Row("hsm set-address $HSM --address 10.0.0.32", shows("hsm list", "10.0.0.32"), "--address 10.0.0.11"),
        Row(f"hsm delete $HSM {ADMINS}", lacks("hsm list", "10.0.0.32"), "hsm-aaaaaaaaaaa"),
        Row("store move", shows("status", r"^a .* leader +active +ok"), "--machine 'two words'", within=SETTINGS),
        Row(f"endpoint certificate renew --host-name {BALANCER}", succeeds(f"openssl x509 -in strongroom/endpoint/server.crt -text | grep {BALANCER}"), "--host-name ''"),
    ],
    "single",
)

RETIREMENT = Chain(
    "retirement",
    [
        Row(
            "hsm leave $HSM --out receipt",
            succeeds("test -s receipt && ! strongroom ready"),
            "--out /proc/missing/x",
            on="c",
            seen_on="c",
            before=lambda scene: name_hsm(scene, "c"),
        ),
        Row("machine delete c --no-wait", has_members("ab"), "a", needs_approval=True, seen_on="a b", within=SETTINGS),
    ],
    after=lambda scene: follow_removal(scene, "ab"),
)
