"""The current programs open a deployment of each release, and use all its parts. tests/data/released/README.md describes the data."""

import base64
import json
import shlex
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest
from botocore.exceptions import ClientError

from folders import ROOT, Folder, find, run, temporary_folder
from machines.waiting import wait_for

MESSAGE = b"made by an earlier release\n"
XKS_ADDRESS = "127.77.7.1:18443"


@pytest.fixture(scope="module", params=["0.9.0", "0.10.0", "0.11.0"])
def old(request: pytest.FixtureRequest) -> Iterator[Folder]:
    """The tests work in the folder `made`, which has the release's results."""
    with temporary_folder() as folder, pytest.MonkeyPatch.context() as patch:
        folder.path.mkdir(0o700)
        run("tar", "-C", folder.path, "--strip-components=1", "-xzf", ROOT / f"tests/data/released/release-{request.param}.tar.gz")
        patch.chdir(folder.path / "made")

        # The third HSM stays sealed until it gets its shares. The XKS proxy's certificate had another path.
        run(ROOT / "artifacts/strongroom/strongroom", "up", "--dir", folder.path, code=None)
        folder.run("unseal", stdin="".join(share.read_text() for share in Path("shares").glob("share-[23]-*.txt")))
        login = "--hsm-user", "crypto_user", "--password-file", folder.path / "customer/crypto_user.password"
        folder.run(f"xks enable --listen {XKS_ADDRESS} --certificate xks.crt --certificate-key xks.key", *login)
        folder.wait_until_ready()
        yield folder


def shell(old: Folder, line: str) -> str:
    return run("bash", "-eo", "pipefail", "-c", line, env=old.env)


def read_json(name: str) -> Any:
    return json.loads(Path(name).read_text())


def client_of(old: Folder, service: str, *credentials: str, region: str = "") -> Any:
    env = old.env
    keys = credentials or (env["AWS_ACCESS_KEY_ID"], env["AWS_SECRET_ACCESS_KEY"])
    session = boto3.Session(*keys, region_name=region or env["AWS_REGION"])
    return session.client(service, endpoint_url=env["AWS_ENDPOINT_URL"], verify=env["AWS_CA_BUNDLE"])


def access_key(name: str) -> tuple[str, str]:
    saved = read_json(f"{name}.json")
    return saved["access_key_id"], saved["secret_access_key"]


def decrypt(kms: Any, name: str, **context: str) -> bytes:
    return bytes(kms.decrypt(CiphertextBlob=Path(f"{name}.blob").read_bytes(), EncryptionContext=context)["Plaintext"])


def test_ciphertexts_of_each_kind_of_key_decrypt(old: Folder) -> None:
    kms = old.aws("kms")
    wait_for("the key store", lambda: str(kms.describe_custom_key_stores()["CustomKeyStores"][0]["ConnectionState"]) == "CONNECTED")

    assert [decrypt(kms, name) for name in ("second", "own", "multi", "in-cluster")] == 4 * [MESSAGE]
    assert decrypt(client_of(old, "kms", region="xx-west-1"), "multi") == MESSAGE
    assert decrypt(kms, "first", a="b") == MESSAGE
    with pytest.raises(ClientError, match="InvalidCiphertextException"):
        decrypt(kms, "first", a="c")


def test_disabled_key_stays_disabled_until_it_is_enabled(old: Folder) -> None:
    kms = old.aws("kms")
    with pytest.raises(ClientError, match="DisabledException"):
        decrypt(kms, "off")
    kms.enable_key(KeyId=Path("off.id").read_text().strip())
    assert decrypt(kms, "off") == MESSAGE


def test_signing_keys_are_the_same(old: Folder) -> None:
    kms = old.aws("kms")
    for spec, algorithm in ("RSA_2048", "RSASSA_PKCS1_V1_5_SHA_256"), ("ECC_NIST_P256", "ECDSA_SHA_256"):
        Path("new.sig").write_bytes(kms.sign(KeyId=f"alias/{spec}", Message=MESSAGE, SigningAlgorithm=algorithm)["Signature"])
        shell(old, f"openssl dgst -sha256 -verify {spec}.der -keyform DER -signature new.sig message")
    assert kms.generate_mac(KeyId="alias/mac", Message=MESSAGE, MacAlgorithm="HMAC_SHA_256")["Mac"] == Path("mac").read_bytes()


def test_keys_aliases_and_tags_are_listed(old: Folder) -> None:
    """The key in gone.id is deleted 30 days after the release made it."""
    kms, aliases = old.aws("kms"), dict(line.split() for line in Path("aliases").read_text().splitlines())

    assert aliases.items() <= {(alias["AliasName"], alias.get("TargetKeyId", "None")) for alias in kms.list_aliases()["Aliases"]}
    assert set(Path("keys").read_text().split()) - {key["KeyId"] for key in kms.list_keys()["Keys"]} <= {Path("gone.id").read_text().strip()}
    assert kms.list_resource_tags(KeyId=aliases["alias/released"])["Tags"] == [{"TagKey": "team", "TagValue": "red"}]


def test_users_have_the_same_rights(old: Folder) -> None:
    kms, account = client_of(old, "kms", *access_key("bob")), old.aws("sts").get_caller_identity()["Account"]
    assert decrypt(kms, "second") == MESSAGE
    with pytest.raises(ClientError, match="AccessDeniedException"):
        kms.encrypt(KeyId="alias/released", Plaintext=MESSAGE)

    client_of(old, "sts", *access_key("bob")).assume_role(RoleArn=f"arn:aws:iam::{account}:role/nightly", RoleSessionName="check")
    for withdrawn in ("disable", "delete"):
        with pytest.raises(ClientError, match="InvalidClientTokenId"):
            client_of(old, "sts", *access_key(withdrawn)).get_caller_identity()


def test_web_identity_decrypts_with_its_managed_policy(old: Folder) -> None:
    def encode(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

    sts, now = old.aws("sts"), int(time.time())
    claims = {"iss": "https://k8s.example.com", "aud": "strongroom", "sub": "orders", "iat": now, "exp": now + 600}
    signed = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "one"}, claims))
    run("openssl", "dgst", "-sha256", "-sign", "issuer.key", "-out", "token.sig", stdin=signed)
    token, role = f"{signed}.{encode(Path('token.sig').read_bytes())}", f"arn:aws:iam::{sts.get_caller_identity()['Account']}:role/orders"

    keys = sts.assume_role_with_web_identity(RoleArn=role, RoleSessionName="check", WebIdentityToken=token)["Credentials"]
    assert decrypt(client_of(old, "kms", keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"]), "second") == MESSAGE


@pytest.mark.parametrize(
    ("command", "text"),
    [
        ("iam group list", "team.*storage"),
        ("endpoint cors list", "https://app.example"),
        ("kmip client list", "node1"),
        ("kmip object list", "master"),
        ("trail list --operation ReplicateKey", "ReplicateKey"),
        ("hsm list", "hsm-.*hsm-.*hsm-"),
    ],
)
def test_records_are_listed(old: Folder, command: str, text: str) -> None:
    assert find(f"({text})", old.run(command).replace("\n", " "))


def test_cluster_keeps_its_objects_tags_and_retention(old: Folder) -> None:
    def references(listing: Any) -> set[str]:
        return {key["key-reference"] for key in listing["data"]["matched_keys"]}

    assert references(read_json("objects.json")) <= references(json.loads(shell(old, "cloudhsm-cli key list --max-items 1000")))
    cluster = old.aws("cloudhsmv2").describe_clusters()["Clusters"][0]
    assert (cluster["TagList"], cluster["BackupRetentionPolicy"]["Value"]) == ([{"Key": "team", "Value": "blue"}], "123")


def test_key_file_of_the_openssl_provider_signs(old: Folder) -> None:
    providers = f"-provider-path {shlex.quote(str(ROOT))}/artifacts/strongroom/providers -provider cloudhsm -provider default"
    shell(old, f"openssl dgst {providers} -sha256 -sign web.key -out web.sig message")
    assert "Verified OK" in shell(old, "openssl dgst -sha256 -verify web.pem -signature web.sig message")


def test_bundle_connects(old: Folder, tmp_path: Path) -> None:
    run(ROOT / "artifacts/strongroom/strongroom", "connect", "shop.bundle", "--dir", tmp_path / "client")
    client = Folder(tmp_path / "client")
    assert client.aws("sts").get_caller_identity()["Arn"].endswith("/shop")
    assert json.loads(run(ROOT / "artifacts/strongroom/cloudhsm-cli", "key", "list", env=client.env))["error_code"] == 0


def test_xks_proxy_accepts_its_credentials(old: Folder) -> None:
    store = read_json("xks.json")
    user = "{AccessKeyId}:{RawSecretAccessKey}".format(**store["XksProxyAuthenticationCredential"])
    body = json.dumps({"requestMetadata": {"kmsRequestId": "test", "kmsOperation": "KmsHealthCheck"}})
    options = "--cacert", "xks.crt", "--aws-sigv4", "aws:amz:eu-central-1:kms-xks-proxy", "--user", user, "-H", "Content-Type: application/json"
    url = f"https://{XKS_ADDRESS}{store['XksProxyUriPath']}/health"
    wait_for("the XKS proxy", lambda: "ACTIVE" in run("curl", "-sS", *options, "--data", body, url, code=None))


def test_ciphertext_of_vaults_api_decrypts(old: Folder) -> None:
    env, body = old.env, json.dumps({"ciphertext": read_json("vault.json")["data"]["ciphertext"]})
    url = f"{env['AWS_ENDPOINT_URL'].rpartition(':')[0]}:18200/v1/transit/decrypt/released"
    answer = run("curl", "-sS", "--cacert", env["AWS_CA_BUNDLE"], "-H", f"X-Vault-Token: {Path('vault.token').read_text()}", "--data", body, url)
    assert base64.b64decode(json.loads(answer)["data"]["plaintext"]) == MESSAGE


def test_volume_mounts(old: Folder, tmp_path: Path) -> None:
    old.run("volume mount volume", tmp_path)
    try:
        assert (tmp_path / "message").read_bytes() == MESSAGE
    finally:
        old.run("volume unmount volume")


def test_trail_and_evidence_verify(old: Folder) -> None:
    assert "ok" in old.run("trail verify")
    shell(old, 'cd evidence && bash verify.sh "$STRONGROOM_DIR/ceremony/owner-root.crt"')


def test_backup_restores(old: Folder) -> None:
    hsm = find(r"(hsm-[2-7a-z]{11})", Path("cluster.backup").read_bytes().decode("latin-1"))
    with temporary_folder() as other:
        other.run("restore --drill --backup cluster.backup --root-key", old.path / "hsms" / hsm / "root.key", "--ceremony", old.path / "ceremony")
        other.run("store accept", *old.admin)
        other.wait_until_ready()
        assert decrypt(other.aws("kms"), "second") == MESSAGE
