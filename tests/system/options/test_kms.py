"""The options of `kms`."""

import json
from pathlib import Path
from typing import Any

from folders import Folder


def test_replaced_policy_is_the_given_one(site: Folder) -> None:
    key = site.create_kms_key()

    def read_policy() -> Any:
        return json.loads(site.aws("kms").get_key_policy(KeyId=key, PolicyName="default")["Policy"])

    chosen = {**read_policy(), "Id": "chosen"}
    Path("policy.json").write_text(json.dumps(chosen))

    site.run("kms policy replace", key, "--policy-file", "policy.json", *site.admin)
    assert read_policy() == chosen
    site.run("kms policy replace", key, *site.admin)
    assert read_policy() != chosen


def test_only_the_given_account_receives_a_key(site: Folder, partner: Folder) -> None:
    for name, here, there in (("site", site, partner), ("partner", partner, site)):
        here.run(f"kms address export --out {name}.address", *here.admin)
        there.run(f"kms partner create {name} --address-file {name}.address", *there.admin)
    account = partner.json("iam account create")["account"]
    Path("policy.json").write_text(json.dumps({"Statement": {"Effect": "Allow", "Action": "kms:*", "Resource": "*"}}))
    partner.run("iam user create receiver --account", account)
    partner.run("iam policy create keys --user receiver --policy-file policy.json --account", account)
    made = partner.json("iam access-key create --user receiver --account", account)
    in_first = {"AWS_REGION": "xx-west-3"}
    in_second = dict(in_first, AWS_ACCESS_KEY_ID=made["access_key_id"], AWS_SECRET_ACCESS_KEY=made["secret_access_key"])
    send = f"kms key export {site.create_kms_key(MultiRegion=True)} --address-file partner.address"

    site.run(send, "--out", "usual.parcel")
    site.run(send, "--out", "chosen.parcel", "--account", account)

    assert "AccessDenied" in partner.run("kms key import usual.parcel", code=1, variables=in_second)
    assert "AccessDenied" in partner.run("kms key import chosen.parcel", code=1, variables=in_first)
    assert f":{account}:key/" in partner.run("kms key import chosen.parcel", variables=in_second)
