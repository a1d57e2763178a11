"""The rows for the KMS, volumes and migrations. The machine d has a development deployment, which is the other side."""

import json

from commands.effects import Effect, as_admin, both, changes, fails, lacks, services, shows, succeeds, value, works
from commands.row import SETTINGS, Chain, Row, save
from machines import etcd
from machines.admins import ADMINS, ALICE, ROOTS
from machines.lab import BACK_UP, REGION, find
from machines.machine import Machine
from machines.waiting import wait_for
from probe.promises import EVERYBODY
from snapshots import Scene

ADMIN_OF_D = "--as-password-file strongroom/customer/admin.password"
SOFTHSM = "--module /usr/lib/softhsm/libsofthsm2.so"
USE_KEY = as_admin("kms", "generate_data_key", KeyId="alias/old", NumberOfBytes=16)
SEEDED = "bc436485-5092-42b8-92a3-0aa8b93536dc"


def has_new_server(scene: Scene, machine: Machine) -> bool:
    """Also waits until the machine's record names the server, which happens some seconds later."""
    if not works(USE_KEY)(scene, machine):
        return False
    server = json.loads(machine.file("kms/kms.json").read_text())["server"]
    return wait_for("the record", lambda: server in machine.file("clusters/*/machine/machines.json").read_text())


def has_hsm_key(label: str) -> Effect:
    def is_listed(scene: Scene, machine: Machine) -> bool:
        return machine.succeeds(f"CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN={scene.promises.logins['web']} cloudhsm-cli key list | grep '\"{label}\"'")

    return is_listed


def describe_key(scene: Scene, machine: Machine) -> None:
    services(scene, machine).aws(scene.promises.admin, "kms", "describe_key", KeyId=value(machine, "KEY"))


def lock_out(scene: Scene) -> None:
    policy = {"Statement": [{"Effect": "Deny", "Principal": {"AWS": "*"}, "Action": "kms:*", "Resource": "*"}]}
    key = scene.promises.kms(scene.lab, "a", "create_key", Policy=json.dumps(policy), BypassPolicyLockoutSafetyCheck=True)
    save(scene, KEY=key["KeyMetadata"]["KeyId"])


def damage_key(scene: Scene) -> None:
    lab, key = scene.lab, scene.promises.key_id(scene.lab, "new")
    lab["a"].run(BACK_UP)
    etcd.post(
        lab["a"], "kv/put", key=etcd.encode(next(name for name in etcd.read_records(lab["a"]) if name.endswith(key)).encode()), value=etcd.encode(b"damaged")
    )
    lab.restart("abc")
    wait_for("the damaged record", lambda: "set-aside" in lab["a"].attempt("strongroom status").text)


def restore_beside(scene: Scene) -> None:
    scene.lab["a"].run(f"strongroom restore --dir /srv/rescue --repository /media/offsite --drill {ROOTS}", scene.lab.shares * 2)


def start_partner(scene: Scene) -> None:
    partner = scene.lab["d"]
    partner.boot()
    partner.run("strongroom quickstart")
    partner.run(f"strongroom kms address export --out /media/d.address {ADMIN_OF_D}")
    partner.run(f"strongroom kms partner create lab --address-file /media/lab.address {ADMIN_OF_D}")
    save(scene, KEY=find(r'"KeyId": "(.*)"', partner.run("aws kms create-key --multi-region --region eu-west-3")))


def fill_softhsm(scene: Scene) -> None:
    client = scene.lab.client
    (client.disk / "tokens").mkdir()
    (client.disk / "softhsm.conf").write_text("directories.tokendir = /srv/tokens\n")
    (client.disk / "old.pin").write_text("123456")
    client.variables["SOFTHSM2_CONF"] = "/srv/softhsm.conf"
    client.run("softhsm2-util --init-token --free --label old --pin 123456 --so-pin 123456")
    client.run(f"pkcs11-tool {SOFTHSM} --login --pin 123456 --keygen --key-type aes:32 --label moved --extractable")


def start_vault(scene: Scene) -> None:
    client = scene.lab.client
    client.variables.update(VAULT_ADDR="http://127.0.0.1:8300", VAULT_TOKEN="lab")
    client.run("vault server -dev -dev-no-store-token -dev-root-token-id lab -dev-listen-address 127.0.0.1:8300 >vault.log 2>&1 &")
    wait_for("Vault", lambda: client.succeeds("vault secrets enable transit"))
    client.run("vault write transit/keys/orders exportable=true")


def name_other_kms(scene: Scene) -> None:
    """The deployment of d is the target."""
    key, secret = scene.promises.admin.split(":")
    other = {
        "ENDPOINT_URL": f"https://{scene.lab['a'].address}:2226",
        "REGION": "eu-west-1",
        "ACCESS_KEY_ID": key,
        "SECRET_ACCESS_KEY": secret,
        "CA_BUNDLE": "/media/db/ca.crt",
    }
    scene.lab["d"].variables.update({f"OTHER_AWS_{name}": text for name, text in other.items()})

    # The default policy would name an account that the target lacks.
    far = find(r'"KeyId": "(.*)"', scene.lab["a"].run(f"aws kms create-key --region eu-west-1 --policy '{EVERYBODY}'"))
    scene.lab["a"].run(f"aws kms create-alias --region eu-west-1 --alias-name alias/far --target-key-id {far}")


KMS = Chain(
    "kms",
    [
        Row(f"kms policy replace $KEY {ADMINS}", works(describe_key), "--policy-file /media/haproxy.cfg", before=lock_out),
        Row(
            f"kms server delete $SERVER {ALICE}",
            both(fails(USE_KEY), succeeds("! strongroom ready")),
            "other",
            needs_approval=True,
            seen_on="c",
            before=lambda scene: save(scene, SERVER=json.loads(scene.lab["c"].file("kms/kms.json").read_text())["server"]),
        ),
        Row(f"kms enable {ALICE}", has_new_server, needs_approval=True, keeps="c/strongroom/kms/identity.next", on="c", seen_on="c"),
        Row(
            f"kms rotate {ALICE}",
            changes(f"strongroom kms domain-key list {ALICE} | wc -l"),
            "--every 0",
            needs_approval=True,
            keeps="b/strongroom/kms/identity.next",
            makes_another=True,
            on="b",
        ),
        Row(f"kms record set-aside {ADMINS}", works(as_admin("kms", "list_keys")), "--give-up keys/none", within=SETTINGS, before=damage_key),
        Row(
            f"kms record restore --from-dir /srv/rescue {ADMINS}",
            works(as_admin("kms", "describe_key", KeyId="alias/new")),
            "--from-dir /media",
            before=restore_beside,
        ),
    ],
)

TRANSFERS = Chain(
    "transfers",
    [
        Row(f"kms address export --out /media/lab.address {ALICE}", succeeds("test -s /media/lab.address"), "--out /media/allow.json", seen_on="a"),
        Row(
            f"kms partner create paris --address-file /media/d.address {ALICE}",
            shows(f"kms partner list {ALICE}", "paris"),
            "--address-file /media/allow.json",
            needs_approval=True,
            before=start_partner,
        ),
        Row(
            "kms key export $KEY --address-file /media/lab.address --out /media/parcel",
            succeeds("test -s /media/parcel"),
            "--address-file /media/allow.json",
            on="d",
            seen_on="d",
            before="cp strongroom/env saved; echo export AWS_REGION=eu-west-3 >>strongroom/env",
        ),
        Row("kms key import /media/parcel", works(describe_key), "/media/allow.json", on="b"),
        Row(f"kms partner delete paris {ALICE}", lacks(f"kms partner list {ALICE}", "paris"), "other", needs_approval=True, on="c"),
        Row(
            "kms seed seed.yaml",
            shows("kms access show alias/seeded", "user/admin"),
            "/media/allow.json",
            on="d",
            seen_on="d",
            before=f"cp saved strongroom/env; echo 'keys: [{{id: {SEEDED}, aliases: [alias/seeded]}}]' >seed.yaml",
        ),
        Row(
            "migrate local-kms local.yaml",
            shows("kms access show alias/local", "user/admin"),
            "/media/haproxy.cfg",
            code=2,
            on="d",
            seen_on="d",
            before=f"""echo 'Keys: {{Symmetric: {{Aes: [{{Metadata: {{KeyId: a{SEEDED[1:]}}}, BackingKeys: [{"ab" * 32}]}}]}}}}
Aliases: [{{AliasName: alias/local, TargetKeyId: a{SEEDED[1:]}}}]' >local.yaml""",
        ),
        Row("migrate kms", shows("kms access show alias/far", "user/admin"), "--material /proc/missing", code=2, on="d", seen_on="d", before=name_other_kms),
        Row(
            "migrate kmip --from 10.0.0.11:5696 --from-client /media/db --to $(ss -Htln 'sport = 5696' | awk '{ print $4 }') --to-client target",
            shows("kmip object list", "master"),
            "--from-client /media/former",
            on="d",
            seen_on="d",
            before="strongroom kmip enable; strongroom kmip client create --user admin --out target",
        ),
        Row("migrate files /media/db/client.key --label imported", has_hsm_key("imported"), "/media/allow.json", on="client"),
        Row(f"migrate pkcs11 {SOFTHSM} --token-label old --pin-file old.pin", has_hsm_key("moved"), "--token-label other", on="client", before=fill_softhsm),
        Row("migrate vault", has_hsm_key("orders-v1"), "--mount other", code=2, on="client", before=start_vault),
    ],
)

VOLUMES = Chain(
    "volumes",
    [
        Row(
            "volume create data.volume --size 64M --kind ext4 --kms-key alias/old",
            shows("volume show data.volume", REGION),
            "--kms-key alias/former",
            seen_on="a",
        ),
        Row("volume mount data.volume data", succeeds("mountpoint data"), "missing.volume", seen_on="a", before="mkdir data"),
        Row("volume unmount data.volume", succeeds("! mountpoint data"), "answers.json", seen_on="a"),
        Row("volume copy data.volume copy.volume", shows("volume show copy.volume", REGION), "--kms-key alias/former", seen_on="a"),
    ],
    "single",
)
