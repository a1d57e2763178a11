"""The steps of the test `kms` that use boto3. Each line of input names a step, which prints a line when it is done."""
import base64
import json
import os
import pathlib
import sys

import boto3
import psycopg2
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa
from cryptography.hazmat.primitives.keywrap import aes_key_wrap_with_padding

old, new = (boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"], region_name=region) for region in ("eu-west-1", "eu-central-1"))
strict = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"], region_name="us-west-1")
CONTEXT = {"team": "red"}


def key_of(kms, alias="alias/invoices"):
    return kms.describe_key(KeyId=alias)["KeyMetadata"]


def all_keys(kms):
    return [key_of(kms, key["KeyId"]) for key in kms.list_keys()["Keys"]]


def of_spec(kms, spec, origin):
    [key] = (key for key in all_keys(kms) if (key["KeySpec"], key["Origin"]) == (spec, origin))
    return key


def imported(material, wrong=None, old=old, **kind):
    key = old.create_key(Origin="EXTERNAL", **kind)["KeyMetadata"]["KeyId"]
    is_pair = kind.get("KeyUsage") == "SIGN_VERIFY"
    asked = old.get_parameters_for_import(KeyId=key, WrappingAlgorithm="RSA_AES_KEY_WRAP_SHA_256" if is_pair else "RSAES_OAEP_SHA_256", WrappingKeySpec="RSA_2048")
    aes = os.urandom(32)
    wrapped = serialization.load_der_public_key(asked["PublicKey"]).encrypt(aes if is_pair else material, padding.OAEP(padding.MGF1(hashes.SHA256()), hashes.SHA256(), None))
    wrapped += aes_key_wrap_with_padding(aes, material) if is_pair else b""
    old.import_key_material(KeyId=key, ImportToken=asked["ImportToken"], EncryptedKeyMaterial=wrapped, ExpirationModel="KEY_MATERIAL_DOES_NOT_EXPIRE")
    pathlib.Path(f"material/{key}.bin").write_bytes(material)
    if wrong:
        pathlib.Path(f"wrong-material/{key}.bin").write_bytes(wrong)
    return key


def pkcs8(key):
    return key.private_bytes(serialization.Encoding.DER, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())


def policy(account, action):
    allow = lambda who, what: {"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{account}:{who}"}, "Action": what, "Resource": "*"}
    return json.dumps({"Version": "2012-10-17", "Statement": [allow("root", "kms:*"), allow("user/reader", action)]})


def fill():
    account = key_of(old, "alias/aws/s3")["AWSAccountId"]
    tags = [{"TagKey": "team", "TagValue": "red"}, {"TagKey": "stage", "TagValue": "test"}]
    key = old.create_key(Description="Rechnungen für 2026", Tags=tags, Policy=policy(account, "kms:Decrypt"))["KeyMetadata"]["KeyId"]
    old.create_alias(AliasName="alias/invoices", TargetKeyId=key)
    old.enable_key_rotation(KeyId=key)
    grantee = f"arn:aws:iam::{account}:user/reader"
    old.create_grant(KeyId=key, Name="reports", GranteePrincipal=grantee, Operations=["Encrypt", "Decrypt"], Constraints={"EncryptionContextSubset": CONTEXT})
    signer = old.create_key(KeySpec="ECC_NIST_P256", KeyUsage="SIGN_VERIFY", MultiRegion=True)["KeyMetadata"]["KeyId"]
    old.create_alias(AliasName="alias/signer", TargetKeyId=signer)
    old.disable_key(KeyId=old.create_key(Description="disabled")["KeyMetadata"]["KeyId"])
    old.schedule_key_deletion(KeyId=old.create_key()["KeyMetadata"]["KeyId"])
    os.mkdir("material")
    os.mkdir("wrong-material")
    imported(os.urandom(32))
    imported(os.urandom(32), os.urandom(32), KeySpec="HMAC_256", KeyUsage="GENERATE_VERIFY_MAC")
    pair = lambda: pkcs8(ec.generate_private_key(ec.SECP256R1()))
    old.create_alias(AliasName="alias/imported", TargetKeyId=imported(pair(), pair(), KeySpec="ECC_NIST_P256", KeyUsage="SIGN_VERIFY"))


def settings(kms):
    key = key_of(kms)
    return {
        "key": [key[name] for name in ("Description", "KeySpec", "KeyUsage", "KeyState")],
        "policy": json.loads(kms.get_key_policy(KeyId=key["KeyId"], PolicyName="default")["Policy"]),
        "tags": {tag["TagKey"]: tag["TagValue"] for tag in kms.list_resource_tags(KeyId=key["KeyId"])["Tags"] if tag["TagKey"] != "migrated-from"},
        "rotates": kms.get_key_rotation_status(KeyId=key["KeyId"])["KeyRotationEnabled"],
        "signer": [key_of(kms, "alias/signer")[name] for name in ("KeySpec", "MultiRegion", "Description")],
    }


def compare():
    assert settings(old) == settings(new), (settings(old), settings(new))
    keys = [key for key in all_keys(new) if key["KeyState"] != "PendingDeletion"]
    assert len(keys) == 6 and [key["Description"] for key in keys if not key["Enabled"]] == ["disabled"], keys
    [grant] = new.list_grants(KeyId=key_of(new)["KeyId"])["Grants"]
    assert (grant["Name"], sorted(grant["Operations"]), grant["Constraints"]) == ("reports", ["Decrypt", "Encrypt"], {"EncryptionContextSubset": CONTEXT})
    message = {"KeyId": "alias/imported", "Message": b"of before", "SigningAlgorithm": "ECDSA_SHA_256"}
    assert new.verify(Signature=old.sign(**message)["Signature"], **message)["SignatureValid"]


def restrict():
    key = key_of(new)["KeyId"]
    stricter = json.loads(new.get_key_policy(KeyId=key, PolicyName="default")["Policy"])
    stricter["Statement"].append({"Sid": "Incident", "Effect": "Deny", "Principal": "*", "Action": "kms:Decrypt", "Resource": "*"})
    new.put_key_policy(KeyId=key, PolicyName="default", Policy=json.dumps(stricter))
    new.untag_resource(KeyId=key, TagKeys=["team"])
    new.revoke_grant(KeyId=key, GrantId=new.list_grants(KeyId=key)["Grants"][0]["GrantId"])
    new.disable_key(KeyId=key)
    new.delete_imported_key_material(KeyId=of_spec(new, "HMAC_256", "EXTERNAL")["KeyId"])
    new.schedule_key_deletion(KeyId=key_of(new, "alias/signer")["KeyId"])


def check_restricted():
    key = key_of(new)["KeyId"]
    assert "Incident" in new.get_key_policy(KeyId=key, PolicyName="default")["Policy"]
    assert "team" not in [tag["TagKey"] for tag in new.list_resource_tags(KeyId=key)["Tags"]]
    assert new.list_grants(KeyId=key)["Grants"] == []
    assert sorted(key["KeyState"] for key in all_keys(new)) == ["Disabled", "Disabled", "Enabled", "Enabled", "PendingDeletion", "PendingImport"]


def change():
    key = key_of(old)
    account, key = key["AWSAccountId"], key["KeyId"]
    old.update_key_description(KeyId=key, Description="changed")
    old.untag_resource(KeyId=key, TagKeys=["stage"])
    old.tag_resource(KeyId=key, Tags=[{"TagKey": "team", "TagValue": "blue"}])
    old.put_key_policy(KeyId=key, PolicyName="default", Policy=policy(account, "kms:DescribeKey"))
    old.disable_key_rotation(KeyId=key)
    old.revoke_grant(KeyId=key, GrantId=old.list_grants(KeyId=key)["Grants"][0]["GrantId"])
    mac = of_spec(old, "HMAC_256", "EXTERNAL")["KeyId"]
    stricter = json.loads(old.get_key_policy(KeyId=mac, PolicyName="default")["Policy"])
    stricter["Statement"].append({"Effect": "Deny", "Principal": "*", "Action": "kms:VerifyMac", "Resource": "*"})
    old.put_key_policy(KeyId=mac, PolicyName="default", Policy=json.dumps(stricter))
    old.disable_key(KeyId=mac)
    old.schedule_key_deletion(KeyId=of_spec(old, "ECC_NIST_P256", "AWS_KMS")["KeyId"])
    old.update_alias(AliasName="alias/signer", TargetKeyId=key_of(old, "alias/imported")["KeyId"])


def compare_changed():
    assert settings(old) == settings(new), (settings(old), settings(new))
    assert len(new.list_keys()["Keys"]) == 7  # with the copy whose deletion is scheduled
    assert not of_spec(new, "HMAC_256", "EXTERNAL")["Enabled"]


def import_each_kind():
    kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"], region_name="ap-south-1")
    for spec, generate in {
        "HMAC_224": lambda: os.urandom(28),
        "HMAC_512": lambda: os.urandom(64),
        "RSA_2048": lambda: pkcs8(rsa.generate_private_key(65537, 2048)),
        "ECC_SECG_P256K1": lambda: pkcs8(ec.generate_private_key(ec.SECP256K1())),
        "ECC_NIST_EDWARDS25519": lambda: pkcs8(ed25519.Ed25519PrivateKey.generate()),
        "ML_DSA_44": lambda: bytes.fromhex("3034020100300B060960864801650304031104228020") + os.urandom(32),
    }.items():
        imported(generate(), generate(), kms, KeySpec=spec, KeyUsage="GENERATE_VERIFY_MAC" if spec.startswith("HMAC") else "SIGN_VERIFY")


def strict_policy():
    document = json.loads(policy(key_of(old)["AWSAccountId"], "kms:*"))
    document["Statement"][0]["Action"] = ["kms:Describe*", "kms:Get*", "kms:List*"]
    return {"Policy": json.dumps(document), "BypassPolicyLockoutSafetyCheck": True}


def create_strict():
    strict.create_key(**strict_policy())
    strict.create_key(Description="locked later")
    strict.create_key(Tags=[{"TagKey": f"tag{number}", "TagValue": ""} for number in range(50)])


def lock_out():
    [key] = (key["KeyId"] for key in all_keys(strict) if key["Description"])
    strict.put_key_policy(KeyId=key, PolicyName="default", **strict_policy())


def claim():
    """Creates a key of another kind that claims to be the counterpart of a key, in the regions with and without the real counterpart."""
    tags = [{"TagKey": "migrated-from", "TagValue": key_of(old)["Arn"]}]
    for kms in new, boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"], region_name="eu-south-1"):
        kms.create_key(Origin="EXTERNAL", Tags=tags)


def store_ciphertexts():
    encrypt = lambda number: old.encrypt(KeyId="alias/invoices", Plaintext=b"data key %d" % number, EncryptionContext=CONTEXT)["CiphertextBlob"]
    os.makedirs("ciphertexts/deeper")
    for number, name in (0, "a"), (2, "deeper/c"):
        pathlib.Path("ciphertexts", name).write_bytes(encrypt(number))
    pathlib.Path("ciphertexts/b").write_bytes(base64.encodebytes(encrypt(1)))
    os.chmod("ciphertexts/a", 0o640)
    pathlib.Path("ciphertexts/damaged").write_bytes(encrypt(9)[:-1])
    os.mkdir("elsewhere")
    for name in "de":
        pathlib.Path("elsewhere", name).write_bytes(encrypt(3))
    with psycopg2.connect("") as database, database.cursor() as cursor:
        cursor.execute('CREATE TABLE "data keys" (id integer PRIMARY KEY, encrypted bytea)')
        cursor.executemany('INSERT INTO "data keys" VALUES (%s, %s)', [(number, encrypt(number)) for number in range(6)] + [(6, None)])
        cursor.execute('CREATE ROLE tenant LOGIN; GRANT ALL ON "data keys" TO tenant')
        cursor.execute('ALTER TABLE "data keys" ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON "data keys" USING (id = 0)')


def open_ciphertexts():
    decrypt = lambda data: new.decrypt(KeyId="alias/invoices", CiphertextBlob=bytes(data), EncryptionContext=CONTEXT)["Plaintext"]
    for number, name in (0, "a"), (2, "deeper/c"):
        assert decrypt(pathlib.Path("ciphertexts", name).read_bytes()) == b"data key %d" % number
    assert decrypt(base64.b64decode(pathlib.Path("ciphertexts/b").read_text().removesuffix("\n"), validate=True)) == b"data key 1"
    assert os.stat("ciphertexts/a").st_mode & 0o777 == 0o640
    with psycopg2.connect("") as database, database.cursor() as cursor:
        cursor.execute('SELECT encrypted FROM "data keys" WHERE encrypted IS NOT NULL ORDER BY id')
        assert [decrypt(data) for [data] in cursor] == [b"data key %d" % number for number in range(6)]


for line in sys.stdin:
    globals()[line.strip()]()
    print("done", flush=True)
