"""The options of commands on an application's machine."""

import json
from pathlib import Path

import pytest

from folders import PROGRAMS, Folder, find, run


def test_set_default_configures_programs_without_variables(site: Folder) -> None:
    site.run("app create daemon --out daemon.bundle", *site.admin)

    def list_hsms_after_connect(*options: str) -> str:
        # The default is in /opt/cloudhsm/etc. The machine's own one must stay as it is.
        script = (
            'mount -t tmpfs none /opt && "$0/strongroom" connect "$@" >/dev/null && '
            'env -i "$0/cloudhsm-cli" cluster hsm-info'
        )
        connect = "daemon.bundle", "--dir", "client", *options
        return run("unshare", "--mount", "sh", "-c", script, PROGRAMS, *connect, code=None)

    assert "/opt/cloudhsm/etc" in list_hsms_after_connect()
    assert json.loads(list_hsms_after_connect("--set-default"))["error_code"] == 0


def test_volume_has_the_given_size(site: Folder) -> None:
    create = f"volume create --kind ext4 --kms-key {site.create_kms_key()}"
    site.run(create, "small", "--size", "64M")
    site.run(create, "large", "--size", "1G")

    assert [Path(name).stat().st_size for name in ("small", "large")] == [64 << 20, 1 << 30]


@pytest.mark.parametrize(
    ("options", "address", "account", "region"),
    [
        ([], "127.0.0.1", "000000000000", "us-east-1"),
        (
            ["--address", "127.0.0.7", "--account", "123456789012", "--region", "xx-west-2"],
            "127.0.0.7",
            "123456789012",
            "xx-west-2",
        ),
    ],
)
def test_dev_serves_the_given_account_and_region_at_the_given_address(
    options: list[str], address: str, account: str, region: str
) -> None:
    script = """curl -sS "$AWS_ENDPOINT_URL" -w ' from %{remote_ip}' -d '{}' \
        --aws-sigv4 "aws:amz:$AWS_DEFAULT_REGION:kms" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
        -H 'X-Amz-Target: TrentService.CreateKey' -H 'Content-Type: application/x-amz-json-1.1'"""

    answer = run(PROGRAMS / "strongroom", "dev", "--port", 0, *options, "--", "sh", "-c", script)

    assert find(r'"Arn": ?"arn:aws:kms:(.*?):key/', answer) == f"{region}:{account}"
    assert answer.endswith(f" from {address}")
