"""An application's whole life, as docs/operate/applications.md describes it."""
import json
import re
import subprocess
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import boto3
import pytest
from botocore.exceptions import ClientError
from conftest import ROOT, Deployment


class Operator:
    def __init__(self, deployment: Deployment, folder: Path) -> None:
        self.deployment, self.folder = deployment, folder
        self.admin = ["--as", "admin", "--as-password-file", str(deployment.folder / "customer/admin.password")]
        self.kms = self.client({"access_key_id": deployment.variables["AWS_ACCESS_KEY_ID"], "secret_access_key": deployment.variables["AWS_SECRET_ACCESS_KEY"]})

    def attempt(self, *words: str) -> tuple[int, str]:
        done = subprocess.run(["strongroom", *words], env=self.deployment.variables, cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        return done.returncode, done.stdout + done.stderr

    def run(self, *words: str) -> str:
        code, text = self.attempt(*words)
        assert code == 0, text
        return text

    def refusal(self, *words: str) -> str:
        code, text = self.attempt(*words)
        assert code == 1, text
        return " ".join(text.split())

    def issue(self, verb: str, name: str, *words: str) -> dict[str, str]:
        self.run("app", verb, name, "--out", f"{name}-{verb}.bundle", *words)
        return dict(json.loads((self.folder / f"{name}-{verb}.bundle").read_text()))

    def show(self, name: str) -> Any:
        return json.loads(self.deployment.run("strongroom", "app", "show", name, "--json", *self.admin))

    def names(self) -> list[str]:
        return [row["application"] for row in json.loads(self.run("app", "list", "--json"))]

    def client(self, bundle: dict[str, str]) -> Any:
        variables = self.deployment.variables
        key = {"aws_access_key_id": bundle["access_key_id"], "aws_secret_access_key": bundle["secret_access_key"]}
        return boto3.client("kms", endpoint_url=variables["AWS_ENDPOINT_URL"], verify=variables["AWS_CA_BUNDLE"], region_name=variables["AWS_REGION"], **key)

    def create_key(self, alias: str, **kind: str) -> str:
        arn = str(self.kms.create_key(**kind)["KeyMetadata"]["Arn"])
        self.kms.create_alias(AliasName=f"alias/{alias}", TargetKeyId=arn)
        return arn

    def as_user(self, bundle: dict[str, str], line: str) -> str:
        return self.deployment.run("cloudhsm-cli", *line.split(), CLOUDHSM_ROLE="crypto-user", CLOUDHSM_PIN=bundle["pin"])


@pytest.fixture
def operator(deployment: Deployment, tmp_path: Path) -> Operator:
    return Operator(deployment, tmp_path)


def test_application_without_a_crypto_user_uses_every_kind_of_key(operator: Operator) -> None:
    bundle = operator.issue("create", "order-service")
    assert "pin" not in bundle and "pin" not in operator.issue("create", "plain", "--kms-only")
    assert "order-service" not in operator.run("user", "list")

    # No HSM has this address.
    (operator.folder / "far.bundle").write_text(json.dumps(bundle | {"hsms": ["127.0.0.1:1"]}))
    assert "accepts the access key" in operator.run("connect", "far.bundle", "--dir", "client")

    kinds = {
        "SYMMETRIC_DEFAULT": ("ENCRYPT_DECRYPT", "Decrypt GenerateDataKeyPair ReEncryptTo"),
        "ECC_NIST_P256": ("SIGN_VERIFY", "Sign Verify"),
        "ECC_NIST_P384": ("KEY_AGREEMENT", "DeriveSharedSecret"),
        "HMAC_256": ("GENERATE_VERIFY_MAC", "GenerateMac VerifyMac"),
        "ML_KEM_768": ("ENCAPSULATE_DECAPSULATE", "Encapsulate Decapsulate"),
    }
    wanted = {operator.create_key(f"order-service/{spec}", KeySpec=spec, KeyUsage=usage): uses for spec, (usage, uses) in kinds.items()}
    operator.create_key("order-service-of-others")
    shown = {key["kms_key"]: key["operations"] for key in operator.show("order-service")["kms_keys"]}
    assert shown.keys() == wanted.keys()
    assert all(set(uses.split()) <= set(shown[arn]) for arn, uses in wanted.items()), shown


def test_second_alias_keeps_old_data_readable(operator: Operator) -> None:
    shop = operator.client(operator.issue("create", "shop", "--kms-only"))
    operator.create_key("shop")
    ciphertext = shop.encrypt(KeyId="alias/shop", Plaintext=b"old")["CiphertextBlob"]
    [script] = re.findall(r"^```sh\n(.*?)^```", (ROOT / "docs/operate/applications.md").read_text(), re.S | re.M)

    operator.deployment.run("bash", "-ec", script, NEW_KEY=operator.create_key("next"))

    assert shop.decrypt(CiphertextBlob=ciphertext)["Plaintext"] == b"old"
    operator.kms.delete_alias(AliasName="alias/shop/former")
    with pytest.raises(ClientError, match="AccessDenied"):
        shop.decrypt(CiphertextBlob=ciphertext)


def test_revocation_ends_all_credentials_and_keeps_the_keys(operator: Operator) -> None:
    first = operator.issue("create", "leaky", *operator.admin)
    second = operator.issue("rotate", "leaky", *operator.admin)
    operator.as_user(second, "key generate-symmetric aes --label leaky --key-length-bytes 32")
    operator.create_key("leaky")
    shown = operator.show("leaky")
    assert [one["credential"] for one in shown["credentials"]] == ["password", "former password", "access key", "access key"]
    assert [bool(one["ends"]) for one in shown["credentials"]] == [False, True, True, False] and shown["credentials"][0]["last_used"]
    assert [key["label"] for key in shown["hsm_keys"]] == ["leaky"]

    assert "password of leaky and its logins may still work" in operator.refusal("app", "revoke", "leaky")
    for bundle in (first, second):
        operator.as_user(bundle, "key list")
        with pytest.raises(ClientError, match="UnrecognizedClient"):
            operator.client(bundle).describe_key(KeyId="alias/leaky")

    operator.run("app", "revoke", "leaky", *operator.admin)
    for bundle in (first, second):
        with pytest.raises(AssertionError, match="password is wrong"):
            operator.as_user(bundle, "key list")

    (operator.folder / "leaky-rotate.bundle").unlink()
    third = operator.issue("rotate", "leaky", *operator.admin)
    assert "leaky" in operator.as_user(third, "key list")
    operator.client(third).encrypt(KeyId="alias/leaky", Plaintext=b"again")


def test_deletion_names_the_keys_that_would_lose_their_only_user(operator: Operator) -> None:
    leaver, heir = (operator.issue("create", name, *operator.admin) for name in ("leaver", "heir"))
    for label in ("alone", "common"):
        operator.as_user(leaver, f"key generate-symmetric aes --label {label} --key-length-bytes 32")
    operator.as_user(leaver, "key share --filter attr.label=common --username heir --role crypto-user")
    alone, common = operator.create_key("leaver"), operator.create_key("leaver/common")
    operator.kms.create_alias(AliasName="alias/heir", TargetKeyId=common)

    refusal = operator.refusal("app", "delete", "leaver", *operator.admin)
    assert "'alone'" in refusal and "'common'" not in refusal and "--new-owner" in refusal
    refusal = operator.refusal("app", "delete", "leaver", "--new-owner", "heir", *operator.admin)
    assert alone in refusal and common not in refusal and "--yes" in refusal
    operator.client(leaver).encrypt(KeyId=alone, Plaintext=b"still")

    operator.run("app", "delete", "leaver", "--new-owner", "heir", "--yes", *operator.admin)

    assert "leaver" not in operator.names() and "alone" in operator.as_user(heir, "key list")
    assert operator.kms.describe_key(KeyId=alone)["KeyMetadata"]["KeyState"] == "Enabled"
    with pytest.raises(ClientError, match="UnrecognizedClient"):
        operator.client(leaver).describe_key(KeyId=alone)


def test_deletion_keeps_the_names_of_the_new_owner_unambiguous(operator: Operator) -> None:
    for name in ("twin", "other_twin"):
        operator.as_user(operator.issue("create", name, *operator.admin), "key generate-symmetric aes --label tls --key-length-bytes 32")

    assert "same label or id" in operator.refusal("app", "delete", "twin", "--new-owner", "other_twin", *operator.admin)
    assert "same label or id" in operator.run("user", "delete", "twin", "--new-owner", "other_twin", "--yes", *operator.admin)


def test_deletion_names_the_roles_that_trust_the_application(operator: Operator) -> None:
    operator.issue("create", "trusted", "--kms-only")
    account = operator.create_key("of-the-role").split(":")[4]
    trust = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": f"arn:aws:iam::{account}:user/trusted"}}]}
    (operator.folder / "trust.json").write_text(json.dumps(trust))
    operator.run("iam", "role", "create", "trusting", "--trust-policy-file", "trust.json")

    assert "the role trusting" in operator.refusal("app", "delete", "trusted")


@pytest.mark.parametrize("withdrawal", ["revoke", "change-password", "delete"])
def test_unfinished_bundle_does_not_bring_withdrawn_credentials_back(operator: Operator, withdrawal: str) -> None:
    name = f"draft_{withdrawal[:6]}"
    leaked = operator.issue("create", name, *operator.admin)
    (operator.folder / "password").write_text("another-password\n")
    if withdrawal == "change-password":
        operator.run("user", withdrawal, name, "--password-file", "password", *operator.admin)
    else:
        operator.run("app", withdrawal, name, *operator.admin)
    verb = "create" if withdrawal == "delete" else "rotate"
    (operator.folder / f"{name}-create.bundle").unlink()

    (operator.folder / f"{name}-{verb}.bundle.new").write_text(json.dumps(leaked))
    (operator.folder / f"{name}-{verb}.bundle.new").chmod(0o600)
    fresh = operator.issue(verb, name, *operator.admin)

    assert fresh["pin"] != leaked["pin"] and fresh["access_key_id"] != leaked["access_key_id"]


@pytest.mark.parametrize("withdrawal", ["revoke", "delete"])
def test_unfinished_bundle_does_not_bring_an_access_key_back(operator: Operator, withdrawal: str) -> None:
    name, verb = f"key-{withdrawal}", "create" if withdrawal == "delete" else "rotate"
    leaked = operator.issue("create", name)
    (operator.folder / f"{name}-create.bundle").rename(operator.folder / f"{name}-{verb}.bundle.new")
    operator.run("app", withdrawal, name)

    assert operator.issue(verb, name)["access_key_id"] != leaked["access_key_id"]


def test_unfinished_bundle_is_not_continued_after_another_rotation(operator: Operator) -> None:
    first = operator.issue("create", "overtaken", *operator.admin)
    (operator.folder / "overtaken-rotate.bundle.new").write_text(json.dumps(first | {"former_pin_ends": 0}))
    operator.run("app", "rotate", "overtaken", "--out", "colleague.bundle", *operator.admin)

    assert "add --yes" in operator.refusal("app", "rotate", "overtaken", "--out", "overtaken-rotate.bundle", *operator.admin)
    assert operator.issue("rotate", "overtaken", "--yes", *operator.admin)["pin"] != first["pin"]


def test_rotation_after_an_unfinished_revocation_has_no_overlap(operator: Operator) -> None:
    operator.issue("create", "hasty", *operator.admin)
    operator.refusal("app", "revoke", "hasty")
    operator.run("iam", "access-key", "create", "--user", "hasty")
    assert "did not finish" in operator.run("app", "show", "hasty", *operator.admin)

    assert "Give --overlap 1s" in operator.refusal("app", "rotate", "hasty", "--out", "hasty.bundle", *operator.admin)
    printed = operator.run("app", "rotate", "hasty", "--overlap", "1s", "--out", "hasty.bundle", *operator.admin)

    [end] = re.findall(r"end at (.*)Z", printed)
    assert datetime.fromisoformat(f"{end}Z") < datetime.now(UTC) + timedelta(hours=1)
    assert "app revoke" not in operator.run("app", "show", "hasty", *operator.admin)


def test_new_owner_keeps_the_keys_that_are_shared_with_it(operator: Operator) -> None:
    giver, lender = (operator.issue("create", name, *operator.admin) for name in ("giver", "lender"))
    operator.issue("create", "borrower", *operator.admin)
    for owner in (giver, lender):
        operator.as_user(owner, "key generate-symmetric aes --label lent --key-length-bytes 32")
    operator.as_user(lender, "key share --filter attr.label=lent --username borrower --role crypto-user")

    assert "same label or id" in operator.refusal("app", "delete", "giver", "--new-owner", "borrower", *operator.admin)


def test_refusals_name_a_missing_folder_and_an_unfit_new_owner(operator: Operator) -> None:
    assert "There is no folder" in operator.refusal("app", "create", "homeless", "--out", "missing/homeless.bundle", *operator.admin)
    operator.issue("create", "leaving", *operator.admin)
    operator.issue("create", "keyless", "--kms-only")
    assert "there is no crypto-user keyless" in operator.refusal("app", "delete", "leaving", "--new-owner", "keyless", *operator.admin)


def test_show_finds_keys_through_a_key_policy_or_a_grant(operator: Operator) -> None:
    operator.issue("create", "guest", "--kms-only")
    by_policy, by_grant = operator.create_key("host/policy"), operator.create_key("host/grant")
    user = f"arn:aws:iam::{by_policy.split(':')[4]}:user/guest"
    policy = json.loads(operator.kms.get_key_policy(KeyId=by_policy, PolicyName="default")["Policy"])
    policy["Statement"].append({"Effect": "Allow", "Principal": {"AWS": user}, "Action": "kms:Decrypt", "Resource": "*"})
    operator.kms.put_key_policy(KeyId=by_policy, PolicyName="default", Policy=json.dumps(policy))
    operator.kms.create_grant(KeyId=by_grant, GranteePrincipal=user, Operations=["Encrypt"])

    assert {key["kms_key"]: key["operations"] for key in operator.show("guest")["kms_keys"]} == {by_policy: ["Decrypt"], by_grant: ["Encrypt"]}


def test_creation_takes_the_keys_that_exist_already_only_on_request(operator: Operator) -> None:
    key = operator.create_key("late/old")
    assert "alias/late/old" in operator.refusal("app", "create", "late", "--kms-only", "--out", "late.bundle")
    operator.issue("create", "late", "--kms-only", "--adopt-keys")
    assert [found["kms_key"] for found in operator.show("late")["kms_keys"]] == [key]
    for name in ("kmip", "aws"):
        assert "itself uses" in operator.refusal("app", "create", name, "--kms-only", "--out", "reserved.bundle")


@pytest.mark.parametrize(("verb", "next_verb"), [("delete", "delete"), ("change-password", "revoke")])
def test_change_of_the_crypto_user_names_what_still_works(operator: Operator, verb: str, next_verb: str) -> None:
    name = f"half_{next_verb}"
    bundle = operator.issue("create", name, *operator.admin)
    (operator.folder / "password").write_text("another-password\n")
    password = ["--password-file", "password"] if verb == "change-password" else []

    printed = operator.run("user", verb, name, *password, *operator.admin)

    assert bundle["access_key_id"] in printed and f"app {next_verb}" in printed
    operator.issue("rotate", name, *operator.admin)
    operator.run("app", next_verb, name, *operator.admin)


@pytest.mark.parametrize("name", ["admin", "kmsuser", "nobody"])
def test_other_names_are_no_applications(operator: Operator, name: str) -> None:
    assert name not in operator.names()
    for verb in ("show", "revoke", "delete"):
        assert "application" in operator.refusal("app", verb, name, *operator.admin)
