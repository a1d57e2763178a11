"""The rows that create a deployment. They run on empty machines, beside one that must stay as it is."""

from functools import partial

from commands.clusters import CUSTOMER_CA, SIGN_REQUEST, name_hsm
from commands.effects import changes, shows, succeeds
from commands.row import Chain, Row
from machines.admins import ROOTS, VAULT
from machines.machine import ROOT
from snapshots import Scene

FIPS = ROOT / "artifacts/fips"
ETCD_FILES = "--etcd-ca /media/db/ca.crt --etcd-cert /media/db/client.crt --etcd-key /media/db/client.key"

OnD = partial(Row, on="d", seen_on="d")
OnX = partial(Row, on="x", seen_on="x")


def write_other_answers(scene: Scene) -> None:
    answers = (scene.lab["a"].disk / "answers.json").read_text().replace(scene.lab["a"].address, scene.lab["y"].address)
    (scene.lab["y"].disk / "answers.json").write_text(answers.replace(f'{VAULT}/admins"', f'{VAULT}/others"'))


BY_HAND = Chain(
    "by-hand",
    [
        OnD(
            f"cluster create --mode FIPS {ROOTS} --json",
            shows("status", "uninitialized"),
            "--address 10.0.0.99",
            saves={"CLUSTER": r"(cluster-[a-z2-7]{11,})", "CODE_SECRET": r'"activation_code": "(.*)"'},
        ),
        OnD(
            f"cluster initialize --cluster $CLUSTER --certificate cluster.crt --trust-anchor {CUSTOMER_CA}",
            shows("status", r"\binitialized"),
            "--trust-anchor /media/db/ca.crt",
            before=f"strongroom cluster csr show --cluster $CLUSTER --out cluster.csr; {SIGN_REQUEST}",
        ),
        OnD(
            f"cluster activate --cluster $CLUSTER --code-file code --password-file {VAULT}/admin.password",
            shows("status", r"\bactive\b"),
            "--password-file /dev/null",
            before="echo $CODE_SECRET >code",
        ),
        OnD("endpoint enable --address 10.0.0.14", succeeds("curl -sSk https://10.0.0.14:2226/healthz"), "--address 10.0.0.99"),
        OnD(
            f"fips enable --fips-module {FIPS}/fips.so --fips-config {FIPS}/fips.cnf --fips-certificate 4985",
            succeeds("grep fips.so strongroom/hsms/*/hsm.json && grep 'certificate.*4985' strongroom/hsms/*/hsm.json"),
            "--fips-config /media/allow.json",
        ),
        OnD("cluster delete $CLUSTER --yes", succeeds("! strongroom status | grep $CLUSTER"), "cluster-aaaaaaaaaaa"),
    ],
    "single",
)

SETUPS = Chain(
    "setups",
    [
        Row("init --answers answers.json --yes", succeeds("strongroom ready"), "--host-name 'two words'", on="y", seen_on="y", before=write_other_answers),
        OnD("dev --dir dev -- true", succeeds("test -e dev/strongroom.json"), "--dir /media"),
        OnX("quickstart --store etcd", succeeds("strongroom ready"), "--hsms 0"),
        OnX("etcd certificate renew", changes("find strongroom/clusters/*/etcd -name '*.crt' | sort | xargs sha256sum"), "--cluster cluster-aaaaaaaaaaa"),
        OnX(
            f"host create 10.0.0.21 --zone z --reach 'sh -c' --remote-dir /srv/pool {ETCD_FILES}",
            succeeds("grep /srv/pool strongroom/hosts.json"),
            "x",
        ),
        OnX("host delete 10.0.0.21", succeeds("! grep /srv/pool strongroom/hosts.json"), "10.0.0.99"),
        OnX("hsm zeroize $HSM --yes", succeeds("! cloudhsm-cli cluster health"), "hsm-aaaaaaaaaaa", before=lambda scene: name_hsm(scene, "x")),
    ],
    "single",
)
