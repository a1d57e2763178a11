"""The options with which admins reach a cluster, and prove who they are."""

import subprocess
from pathlib import Path

import certificates
from folders import PROGRAMS, TIMEOUT, Folder, find, run
from machines.waiting import wait_for


def sign_when_written(site: Folder, command: "subprocess.Popen[str]", token: str, *answers: str) -> None:
    """Signs the token file that a command writes, and lets the command finish."""

    def is_written() -> bool:
        return Path(token).exists() and Path(token).read_text().rstrip().endswith("}")

    with command:
        try:
            wait_for(token, lambda: is_written() or command.poll() is not None)
            if is_written():
                site.run("approve --key mona.key --yes", token)
            output, _ = command.communicate("\n".join(["", *answers, ""]), TIMEOUT)
        finally:
            command.kill()
    assert command.returncode == 0, output


def test_admin_with_a_second_factor_signs_a_token_file_or_a_text(site: Folder) -> None:
    Path("password").write_text("correct-horse")
    site.cloudhsm_cli("user create --username mona --role admin --password correct-horse")
    run(*"openssl genrsa -out mona.key 2048".split())
    run(*"openssl rsa -in mona.key -pubout -out mona.pub".split())
    change = "user change-mfa token-sign --username mona --role admin --token mfa.token".split()
    registration = site.start("cloudhsm-cli", *change, CLOUDHSM_ROLE="admin", CLOUDHSM_PIN="mona:correct-horse")
    sign_when_written(site, registration, "mfa.token", "mona.pub")
    mona = "--as mona --as-password-file password"

    create = f"app create web --out web.bundle {mona}"
    assert "has a second factor" in site.run(create, code=1)
    assert not Path("web.bundle").exists()
    sign_when_written(site, site.start("strongroom", *create.split(), "--token-file", "chosen.token"), "chosen.token")
    assert Path("web.bundle").exists()

    trust = f"cluster client-ca renew --trust-anchor {certificates.create('clients')} {mona}"
    text = find(r"--text '(.*)'", site.run(trust, code=1))
    site.run("approve wrong.signature --key mona.key --yes --text", "another change")
    site.run("approve right.signature --key mona.key --yes --text", text)
    site.run(trust, "--as-signature-file", "mona=wrong.signature", code=1)
    assert "client-ca" not in site.run("certificate list")
    site.run(trust, "--as-signature-file", "mona=right.signature")
    assert "client-ca" in site.run("certificate list")


def test_newcomer_without_a_deployment_finds_the_cluster_in_a_bundle(site: Folder, empty: Folder) -> None:
    site.run("bundle create --out site.bundle")
    Path("password").write_text("correct-horse-battery")
    certificates.create_key("carol.key")
    prepare = "admin create carol --password-file password"

    assert "No bundle names the cluster" in empty.run(prepare, code=1)
    empty.run(prepare, "--bundle", "site.bundle")

    site.run("admin create carol --from-file carol.admin", *site.admin)
    site.run("setting list --as carol --as-password-file password")
    site.run("admin delete carol", *site.admin)


def test_approver_reaches_a_cluster_with_mtls_only_with_a_certificate_and_its_key(empty: Folder) -> None:
    empty.run("quickstart")
    empty.run("bundle create --out site.bundle")
    empty.cloudhsm_cli("cluster mtls register-trust-anchor --path", certificates.create("clients"))
    files = "--client-cert-hsm-tls-file", certificates.create("bob", "clients")
    run("configure-cli", *files, "--client-key-hsm-tls-file", Path("bob.key").resolve(), env=empty.env)
    empty.cloudhsm_cli("cluster mtls set-enforcement --level cluster")
    Path("both.pem").write_text(Path("bob.crt").read_text() + Path("bob.key").read_text())
    approve = [PROGRAMS / "strongroom", *"approve --key bob.key --bundle site.bundle".split()]

    assert "certificate" in run(*approve, code=1)
    assert "No request waits" in run(*approve, "--client-cert", "both.pem")
    assert "key" in run(*approve, "--client-cert", "bob.crt", code=1)
    assert "No request waits" in run(*approve, "--client-cert", "bob.crt", "--client-key", "bob.key")
