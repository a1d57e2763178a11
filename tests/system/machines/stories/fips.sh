#!/usr/bin/env bash
# A cluster that requires the FIPS provider. Each machine names its own module.
# shellcheck source=tests/system/machines/lab.sh
. "$(dirname "$0")/../lab.sh"

step init
boot a b alice bob client
cp "$here"/../../../artifacts/fips/fips.{so,cnf} a/
install -D -t b/opt "$here"/../../../artifacts/fips/fips.{so,cnf}
write_answers
jq '. + {mode: "FIPS", fips_module: "fips.so", fips_config: "fips.cnf"}' a/answers.json >answers.json
mv answers.json a/
page a init --answers answers.json --yes | tee said
keep_token <said
hand_out_files

step join
refused 'requires a FIPS provider' page b join
[ ! -e b/strongroom/hsms ]
approved page b join --fips-module /srv/opt/fips.so --fips-config /srv/opt/fips.cnf
both_have_a_module() { [ "$(on b cloudhsm-cli cluster hsm-info | grep -c '"fips-state": "2 ')" = 2 ]; }
eventually both_have_a_module
eventually on b sh -c 'grep -q /srv/opt/fips.so "/proc/$(pgrep -f "strongroom [s]erve --dir")/maps"'
eventually sr b ready
new_kms_key b web
page client connect
new_signing_key signer
sr b doctor >findings 2>&1 || true
grep 'passes its self-tests' findings
if grep -E 'does not require|strict-fips' findings; then false; fi
