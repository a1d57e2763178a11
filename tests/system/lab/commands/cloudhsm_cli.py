"""The rows for the keys of `cloudhsm-cli`. They run on the client, as the application's crypto user."""

from functools import partial

from commands.effects import Effect, both, succeeds
from commands.identities import CREATE_DAVE
from commands.row import Chain, Row, save
from machines.admins import VAULT

OnClient = partial(Row, program="cloudhsm-cli", on="client")
AS_WEB = 'CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN="$PIN_OF_WEB"'
AS_DAVE = f"CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=dave:$(cat {VAULT}/new.password)"
WITH_DAVE = "--filter attr.label=final --username dave --role crypto-user"


def finds(label: str, count: str = "> 0", login: str = AS_WEB) -> Effect:
    return succeeds(f"{login} cloudhsm-cli key list --filter attr.label={label} | jq -en 'input | .error_code == 0 and .data.total_key_count {count}'")


HSM_KEYS = Chain(
    "cloudhsm-cli",
    [
        OnClient(
            "key generate-symmetric aes --label data --key-length-bytes 32",
            finds("data"),
            "--key-length-bytes 7",
            makes_another=True,
            before=lambda scene: save(scene, PIN_OF_WEB=scene.promises.logins["web"]),
        ),
        OnClient(
            "key generate-asymmetric-pair ec --curve secp256r1 --public-label pair.pub --private-label pair",
            both(finds("pair.pub"), finds("pair")),
            "--curve other",
            makes_another=True,
        ),
        OnClient(
            "key import pem --path partner.pub --label partner --key-type-class rsa-public",
            finds("partner"),
            "--path /media/allow.json",
            makes_another=True,
            before="openssl genpkey -algorithm RSA -quiet | openssl pkey -pubout -out partner.pub",
        ),
        OnClient(
            "key set-attribute --filter attr.label=draft --name label --value final",
            finds("final"),
            "--name other",
            before="cloudhsm-cli key generate-symmetric aes --label draft --key-length-bytes 32",
        ),
        OnClient(
            f"key share {WITH_DAVE}",
            finds("final", login=AS_DAVE),
            "--username nobody",
            before=lambda scene: scene.lab.admins.run(scene.lab["a"], f"strongroom {CREATE_DAVE}"),
        ),
        OnClient(f"key unshare {WITH_DAVE}", finds("final", "== 0", AS_DAVE), "--filter attr.label=other"),
        OnClient("key delete --filter attr.label=final", finds("final", "== 0"), "--filter attr.label=other"),
    ],
)
