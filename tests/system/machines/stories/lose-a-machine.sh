#!/usr/bin/env bash
# Every feature is set up on machine a. Then a is lost, and at last the whole site.
# shellcheck source=tests/system/machines/site.sh
. "$(dirname "$0")/../site.sh"

first_machine
join b
use_every_feature a
assume_role a
join c
[ "$(on c iam account list | wc -l)" -eq 1 ]
for machine in b c; do serve_proxy $machine; done
for machine in a b c; do eventually has_every_feature $machine; done
on a doctor >said || true
if grep "backups don't contain" said; then false; fi

echo "== a stopped machine changes nothing, and a cold start of all three loses nothing"
on b stop
refused "several machines" on b iam key delete --access-key-id "$(cut -d : -f 1 app.key)"
stop_all
start_etcd
for machine in c b a; do on $machine up; done
for machine in a b c; do eventually has_every_feature $machine; done

echo "== a is lost"
lost=$(ls /srv/a/hsms) server=$(server_of a)
on a stop
rm -r /srv/a
on b hsm remove --hsm "$lost" "${admin[@]}"
on b kms withdraw --name "$server" "${admin[@]}"
eventually has_every_feature b
on c backup --region $region | tee made

echo "== the site is lost"
cp /srv/c/hsms/*/root.key .
stop_all
rm -r /srv/{b,c,etcd}
on restored restore --backup "$(grep -o '/srv/offsite/[^:]*' made)" --root-key root.key --ceremony /srv/site/roots --address "${address[restored]}"
on restored store accept "${admin[@]}"
eventually has_every_feature restored
