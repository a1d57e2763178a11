"""The page "Keep clients up to date": clients with a bundle meet planned changes, thefts and mTLS."""

import json
from contextlib import closing

from checks.events import announce_key, create_ca, install_key, replace_machine, unseal
from checks.load import Load
from machines.admins import ALICE, key_of
from machines.lab import Lab, copy, find
from machines.machine import HSM, ROOT
from probe.promises import access_key_of
from probe.signers import COMMANDS, Application
from snapshots import Scene
from stories.site import ADMIN, Site

LEARNED = "strongroom/client/learned.json"
CONNECT = "strongroom connect web.bundle"
APPROVE = f"strongroom approve {key_of('alice')}"

# A filter that allows every call stands for that of Docker or systemd.
SECCOMP = """import ctypes, os, sys
word, prctl = ctypes.c_ulong, ctypes.CDLL(None).prctl
NO_NEW_PRIVS, SET_SECCOMP, FILTER, ALLOW = 38, 22, word(2), word(0x7FFF000000000006)
assert prctl(NO_NEW_PRIVS, word(1), word(0), word(0), word(0)) == 0
assert prctl(SET_SECCOMP, FILTER, (word * 2)(1, ctypes.addressof(ALLOW))) == 0
os.execvp(sys.argv[1], sys.argv[1:])
"""

# An operator's edits of the configuration, as paths and values of jq.
EDITS = {
    ".clusters[0].label": '"mine"',
    ".clusters[0].hsms": '[{address: "hsm.example.com", port: 2223}]',
    ".clusters[0].ca_file": '"/media/next.crt"',
    ".clusters[1]": '(.clusters[0] | .cluster_id = "cluster-aaaaaaaaaaa" | .label = "other" | del(.learned_file))',
    ".log.level": '"warn"',
}


def page(name: str) -> str:
    return find(rf"^{name}\$ (.*)", (ROOT / "docs/operate/bundles.md").read_text())


def start_program(scene: Scene, kind: str) -> None:
    with closing(Application(scene.lab, kind)) as program:
        program.log_in(scene.promises.logins["web"])
        assert program.signs("old", scene.promises.hsm_keys["old"])


def test_clients_follow_planned_changes(scene: Scene) -> None:
    lab, client = scene.lab, scene.lab.client
    client.run("cp web.bundle first.bundle")
    with closing(Load(scene)) as load:
        replace_machine(scene, lab["a"])
        key = announce_key(lab)
        client.wait_until_succeeds(f"grep {key} {LEARNED} | grep -F {lab['d'].address}")
        client.run(APPROVE)
        install_key(scene)
        for name in lab.members:
            lab[name].signal("KILL", HSM)
            unseal(scene, lab[name])
            load.wait_for_calls()
    assert not [outcome.failure for kind in COMMANDS for outcome in load.outcomes[kind] if outcome.failure]

    # The bundle names none of the HSMs that still serve.
    for name in "bc":
        lab[name].signal("KILL", HSM)
    for kind in COMMANDS:
        start_program(scene, kind)
    client.run("cloudhsm-cli key list")
    client.run(APPROVE)
    client.run(CONNECT)
    client.run("cmp /media/next.crt strongroom/client/customerCA.crt")
    assert json.loads((client.disk / "web.bundle").read_text())["cluster_key"] == key
    client.run(f"strongroom connect first.bundle --address {lab['d'].address}")


def test_each_client_learns_by_itself(scene: Scene) -> None:
    key = announce_key(scene.lab)
    for kind in COMMANDS:
        start_program(scene, kind)
        scene.lab.client.run(f"grep {key} {LEARNED} && rm {LEARNED}")


def test_stale_bundle_says_so_and_is_repaired(scene: Scene) -> None:
    lab, a, client = scene.lab, scene.lab["a"], scene.lab.client
    client.run("configure-pkcs11 --enable-default-key-uses --log-level warn")
    assert "accepts the access key" in client.run(CONNECT)
    client.run("jq -e '.clusters[0].options.enable_default_key_uses' $STRONGROOM_PKCS11_CONFIG")
    client.run("""jq -e '.logging.log_level == "warn" and .log == null' $STRONGROOM_PKCS11_CONFIG""")
    a.run("strongroom endpoint certificate renew --new-ca")
    for name in "bc":
        lab[name].run("strongroom endpoint certificate renew")
    client.wait_until_refuses(CONNECT, "not from the bundle's CA")

    announce_key(lab)
    install_key(scene)
    for line in (CONNECT, APPROVE, "cloudhsm-cli key list"):
        client.assert_refuses(line, "bundle is stale")

    a.run(page("a"))
    copy(a.disk / "new.bundle", client.disk)
    assert "accepts the access key" in client.run(page("client"))
    client.run(page("alice").replace("--key alice.key", key_of("alice")))
    client.run(APPROVE)
    for kind in COMMANDS:
        start_program(scene, kind)

    a.run(f"strongroom iam access-key delete {access_key_of(client).split(':')[0]}")
    client.wait_until_refuses(CONNECT, "stale: .* refuses its access key")
    assert "is stale" in client.run(page("client") + " 2>&1")
    client.run("""jq '.pin = "web:former-password"' web.bundle >old.bundle""")
    for _ in range(6):
        client.assert_refuses("strongroom connect old.bundle", "stale: .* refuses its password")
    start_program(scene, "C")


def test_repeated_connect_keeps_the_access_to_every_file(scene: Scene) -> None:
    a, client = scene.lab["a"], scene.lab.client
    connect, files = f"{CONNECT} --dir daily", "find daily web.bundle -type f ! -name learned.json"
    rights = f"{files} -printf '%p %U %G %m\\n' | sort"
    client.run(connect)

    # Unchanged files would not be written.
    client.run(f"for file in $({files}); do echo >>$file; done; jq '.hsms |= .[:1]' web.bundle >short && mv short web.bundle")
    client.run(f"chown 1234:2345 $({files}) && chmod 640 $({files})")
    before = client.run(rights)
    client.run(connect)
    assert client.run(rights) == before

    scene.lab.admins.run(a, f"strongroom app create other --out /media/other.bundle {ALICE}")
    client.run("strongroom connect /media/other.bundle --dir daily")
    assert client.run("stat -c %u:%a daily/env daily/endpoint/env").split() == ["0:600"] * 2


def test_user_updates_a_bundle_unless_others_would_lose_access(scene: Scene) -> None:
    client = scene.lab.client
    client.run("install -d -o 1001 own")
    for owner, mode, hsms in (("1001:2000", 640, 3), ("1001:0", 600, 3), ("1001:0", 640, 1), ("0:2000", 660, 1)):
        client.run(f"jq '.hsms |= .[:1]' web.bundle >own/web.bundle && chown {owner} own/web.bundle && chmod {mode} own/web.bundle")
        client.attempt(f"setpriv --reuid 1001 --regid 2000 --clear-groups strongroom connect own/web.bundle --dir own/{owner.replace(':', '-')}-{mode}")
        assert client.run("jq '.hsms | length' own/web.bundle; stat -c %a own/web.bundle").split() == [str(hsms), str(mode)], (owner, mode)


def test_repeated_connect_keeps_edits_and_never_goes_back(scene: Scene) -> None:
    lab, a, client = scene.lab, scene.lab["a"], scene.lab.client
    configuration, cas = "daily/client/strongroom-pkcs11.json", "daily/client/endpoint-ca.crt"
    state = f"jq -S . {configuration}; cat daily/client/*.crt; grep AWS_ daily/env"

    # A pipe stays as old as a read-only file does.
    client.run(f"""jq '.endpoint = "https://{a.address}:2226"' web.bundle >fixed.bundle""")
    connect = "strongroom connect <(cat fixed.bundle) --dir daily"
    client.run("cat fixed.bundle | strongroom connect /dev/stdin --dir daily")
    stolen = client.run(f"cat {cas}").strip()
    create_ca(scene, a)
    edits = [f"jq '{path} = {value}' {configuration} >edited && cp edited {configuration}" for path, value in EDITS.items()]
    edits += [f"(echo; cat /media/next.crt) >>{file}" for file in (cas, "daily/client/customerCA.crt")]
    client.run(" && ".join(edits))
    before = client.run(state)
    assert "CN=next" in client.run(f"{connect} 2>&1")
    assert client.run(state) == before
    for file in ("env", "client/env"):
        client.run(f". daily/{file}; test $STRONGROOM_TOKEN_LABEL = mine")

    a.run("strongroom endpoint certificate renew --new-ca")
    for name in "bc":
        lab[name].run("strongroom endpoint certificate renew")
    a.run("strongroom bundle create --out /media/new.bundle")
    client.wait_until_succeeds(f"{connect} --update-from /media/new.bundle")
    trusted, repaired = client.run(f"cat {cas}"), client.run(state)
    assert stolen not in trusted and (lab.media / "next.crt").read_text().strip() in trusted
    assert f"https://{a.address}" not in repaired
    for _ in range(2):
        client.wait_until_succeeds(f"{connect} | grep 'accepts the access key'")
        assert client.run(state) == repaired

    # This client gets the new CA only from its operator.
    client.run("(echo; jq -r .endpoint_ca /media/new.bundle) >>strongroom/client/endpoint-ca.crt")
    assert "accepts the access key" in client.run(CONNECT)


def test_linked_bundle_serves_programs_of_other_users(scene: Scene) -> None:
    client, connect = scene.lab.client, "strongroom connect link.bundle --dir daily"
    (client.disk / "seccomp.py").write_text(SECCOMP)
    login = f'. daily/env; echo "login $STRONGROOM_PKCS11_CONFIG $STRONGROOM_PIN" | /usr/bin/python3 seccomp.py {" ".join(COMMANDS["C"])} | grep ^ok'

    def run_as(user: int, line: str) -> None:
        client.run(f"umask 077; setpriv --reuid {user} --regid 2000 --clear-groups env -i bash -c '{line}'")

    client.run(f"ln -s web.bundle link.bundle && {connect} && {CONNECT} --dir idle")
    client.run(f"chgrp 2000 daily/env daily/client && chmod 640 daily/env && chmod 775 daily/client && {connect}")
    run_as(1001, '. daily/env; test -n "$AWS_SECRET_ACCESS_KEY" -a -n "$AWS_ENDPOINT_URL" -a -r "$AWS_CA_BUNDLE"')
    key = announce_key(scene.lab)
    run_as(1001, login)
    client.run(f"strongroom connect link.bundle --dir idle && grep {key} idle/client/learned.json")
    client.run(f"test -L link.bundle && grep {key} web.bundle")
    install_key(scene)
    run_as(1002, login)


def test_unchanged_bundle_outlives_its_only_machine(scene: Scene) -> None:
    a, client = scene.lab["a"], scene.lab.client
    connect = f"""jq '.hsms = ["{a.address}:2223"]' web.bundle >fixed.bundle && strongroom connect fixed.bundle --dir daily"""
    client.run(connect)
    replace_machine(scene, a)
    for _ in range(3):
        assert a.address not in find("Its HSMs: (.*)", client.run(connect))


def test_bundles_work_with_mtls(lab: Lab) -> None:
    """Only the user named admin can enforce mTLS, so this uses the set-up that has one."""
    site, client, files = Site(lab), lab.client, "--client-cert /media/all.crt --client-key /media/all.key"
    site.create()
    lab["a"].run(f"strongroom app create web --out /media/web.bundle {ADMIN}")
    copy(lab.media / "web.bundle", client.disk)
    client.run(f"{CONNECT} {files}")
    for command in ("register-trust-anchor --path /media/ca.crt", "set-enforcement --level cluster"):
        client.run(f"CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:admin-password cloudhsm-cli cluster mtls {command}")

    client.assert_refuses(f"{CONNECT} --dir other", "--client-cert")
    client.assert_refuses(f"{CONNECT} --client-cert /media/all.crt", "Cannot read the certificate")
    client.run(CONNECT)
    for kind in COMMANDS:
        with closing(Application(lab, kind)) as program:
            program.log_in(client.run('echo "$STRONGROOM_PIN"').strip())
    assert "No request waits" in client.run(f"cp /media/all.key admin.key && strongroom approve --key admin.key --bundle web.bundle {files}")
