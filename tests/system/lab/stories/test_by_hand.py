"""Set-ups without `init`, `join` and `connect`. They begin with empty disks, because the set-up is what they test."""

import json

from machines.lab import STATUS, Lab, copy, find
from machines.machine import Machine
from machines.waiting import wait_for
from stories.site import Site

PASSWORD = "admin-password\n"
PASSPHRASE = "correct horse battery staple\n"
CREATE_CA = "openssl req -x509 -newkey rsa:3072 -noenc -subj '/CN=Test CA' -days 30 -keyout customerCA.key -out customerCA.crt"


def next_steps(printed: str) -> list[str]:
    """Returns the commands in a program's output."""
    return [line.removeprefix("  $ ") for line in printed.splitlines() if line.startswith(("  $ ", "strongroom "))]


def next_step(printed: str) -> str:
    steps = next_steps(printed)
    assert len(steps) == 1, printed
    return steps[0]


def send(source: Machine, target: Machine, pattern: str) -> None:
    for file in source.disk.glob(pattern):
        copy(file, target.disk)


def create_cluster(machine: Machine) -> str:
    """Returns the command that lets a shell find the deployment."""
    machine.run("strongroom ceremony create --no-passphrase --out /srv/roots")
    created = machine.run(f"strongroom cluster create --store etcd --address {machine.address} --dir /srv/strongroom --ceremony /srv/roots")
    code = find(r"shown this once: (.*)", created)
    machine.run(CREATE_CA)

    sign, initialize = next_steps(machine.run(next_step(created)))
    machine.run(sign)
    activate = next_step(machine.run(initialize))
    _, source_env = next_steps(machine.run(activate, f"{code}\n{PASSWORD}"))
    return source_env


def add_hsm(new: Machine, member: Machine, env_of_member: str) -> str:
    """Returns the command that lets a shell on the new machine find its deployment, which is in another folder than the member's."""
    cluster = json.loads(member.run(f"{env_of_member} && strongroom status --json 2>/dev/null"))["hsms"][0]["cluster"]
    enroll = f"strongroom hsm enroll --cluster {cluster} --zone b --address {new.address} --dir /srv/other --root-of-trust passphrase"
    unseal, enroll_again = next_steps(new.assert_refuses(enroll, "(?i)sealed", PASSPHRASE))
    new.run(unseal, PASSPHRASE)
    admit = next_step(new.run(enroll_again))

    send(new, member, "*.application")
    join = next_step(member.run(f"{env_of_member} && {admit}", PASSWORD))
    send(member, new, "*.admission")
    return next_step(new.run(join))


def test_printed_commands_work_unchanged_on_each_machine(lab: Lab) -> None:
    site, a, b = Site(lab), lab["a"], lab["b"]
    site.prepare()
    b.boot()
    for machine in (a, b):
        # The lab's shells would otherwise find the deployment without the printed commands.
        machine.dir = "/srv/missing"
        machine.variables = site.variables
    env_of_a = create_cluster(a)
    env_of_b = add_hsm(b, a, env_of_a)

    create_kms = f"{env_of_b} && strongroom kms enable"
    b.run(next_step(b.assert_refuses(create_kms, "(?i)endpoint", PASSWORD)))
    env_of_kms, create_key = next_steps(b.run(create_kms, PASSWORD))
    b.run(f"{env_of_kms} && {create_key}")

    # The HSM of b is sealed after a restart. The machine a reports that, and the KMS of b starts with the HSM of a.
    b.run(f"{env_of_b} && strongroom stop")
    b.attempt(f"{env_of_b} && strongroom up")
    a.wait_until_shows(f"{env_of_a} && {STATUS} 2>/dev/null", "it is sealed")
    assert "does not serve" in a.attempt(f"{env_of_a} && strongroom doctor >/dev/null").text
    wait_for("a key from the HSM of a", lambda: b.succeeds(f"{env_of_kms} && {create_key}"))
    assert b.run(f"{env_of_kms} && aws cloudhsmv2 describe-clusters --query 'length(Clusters[0].Hsms)' 2>/dev/null").strip() == "2"

    [lost] = b.disk.glob("other/hsms/hsm-*/")
    withdraw = next_step(a.attempt(f"{env_of_a} && strongroom hsm delete {lost.name}", PASSWORD).text)
    a.run(withdraw, PASSWORD)
    b.assert_refuses(f"{env_of_kms} && AWS_MAX_ATTEMPTS=1 {create_key}", "(?i)KMS")


def test_client_needs_only_the_ca_and_the_address_of_one_hsm(lab: Lab) -> None:
    """The cluster's first HSM has a loopback address, which the client can't reach."""
    a, client = lab["a"], lab.client
    lab.media.mkdir()
    a.boot()
    client.boot()
    a.run("strongroom quickstart")
    a.run(f"strongroom hsm create --zone elsewhere --address {a.address} --as admin --as-password-file {a.dir}/customer/admin.password")
    pin = a.run('echo "$STRONGROOM_PIN"').strip()

    copy(a.file("customer/customerCA.crt"), client.disk)
    client.run("ln -s cloudhsm-cli .programs/configure-pkcs11")  # as in the package
    client.run(f"configure-pkcs11 -a {a.address} --hsm-ca-cert /srv/customerCA.crt --config-file /srv/client.cfg")
    client.variables = {"STRONGROOM_PKCS11_CONFIG": "/srv/client.cfg", "PIN": pin}
    tool = 'pkcs11-tool --module /srv/.programs/libstrongroom_pkcs11.so --login --pin "$PIN"'
    client.run(f"{tool} --keypairgen --key-type EC:prime256v1 --label remote --id 0e")
    (lab.media / "data").write_text("data")
    client.run(f"{tool} --sign --mechanism ECDSA-SHA256 --signature-format openssl --id 0e --input-file /media/data --output-file /media/signature")

    a.run("cloudhsm-cli key generate-file --encoding pem --path public.pem --filter attr.label=remote attr.class=public-key")
    assert a.run("openssl dgst -sha256 -verify public.pem -signature /media/signature /media/data") == "Verified OK\n"
