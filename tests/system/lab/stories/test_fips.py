"""A cluster that requires the FIPS provider. Each machine names its own module."""

import json

from commands.setups import FIPS
from machines.lab import Lab, copy, page, token_in
from machines.machine import SERVERS
from probe.probe import assert_kept
from probe.promises import Promises
from snapshots import STARTING


def test_machine_joins_only_with_a_module(lab: Lab) -> None:
    a, b = lab["a"], lab["b"]
    lab.prepare()
    b.boot()
    (b.disk / "opt").mkdir()
    for file in ("fips.so", "fips.cnf"):
        copy(FIPS / file, a.disk)
        copy(FIPS / file, b.disk / "opt")
    answers = a.disk / "answers.json"
    answers.write_text(json.dumps(json.loads(answers.read_text()) | {"mode": "FIPS", "fips_module": "fips.so", "fips_config": "fips.cnf"}))
    join = f"{page('b', 'join', token_in(lab.create(page('a', 'init'))))} --no-wait"

    b.assert_refuses(join, "requires a FIPS provider")
    assert not b.files("hsms")
    lab.admins.run(b, f"{join} --fips-module /srv/opt/fips.so --fips-config /srv/opt/fips.cnf", lab.shares, a)

    assert b.run("cloudhsm-cli cluster hsm-info").count('"fips-state": "2 ') == 2
    b.wait_until_succeeds(f"grep -q /srv/opt/fips.so /proc/$(pgrep -f '{SERVERS}')/maps")
    promises = Promises.after_init(lab)
    promises.add_kms_key(lab, "b", "web")
    promises.add_hsm_key(lab, "signer")
    assert_kept(lab, promises, "ab", STARTING)
    findings = b.attempt("strongroom doctor").text
    assert "passes its self-tests" in findings and "does not require" not in findings and "strict-fips" not in findings
