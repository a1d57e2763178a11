#!/usr/bin/env bash
# Three machines of release 0.1 start one after the other with the current programs. make-released describes their data.
# shellcheck source=tests/system/machines/site.sh
. "$(dirname "$0")/../site.sh"

tar -C /srv -xzf "$here/../../data/released/machines-0.1.tar.gz"
says() { on "$1" status >said 2>&1 || true; cat said; grep -E -- "$2" said; } # MACHINE TEXT
has_its_secret() { eventually secret "$1" "$2" && [ "$(cat attempt)" = "$(cat "$2.secret")" ]; } # MACHINE TOKEN
start_etcd

echo "== the import waits for the last machine, and users can be changed meanwhile"
for machine in a b; do on $machine up || true; done
eventually says a "waits for $(server_of c)"
on b iam user create --user meanwhile
eventually eval 'on a iam user list | grep meanwhile'
has_its_secret b other
eventually ls /srv/{a,b}/endpoint/identities.sealed.imported
ls /srv/{a,b}/backups/*-before-import.backup

echo "== the last machine starts"
on c up || true
eventually says c "different secrets"
assume_role c
for machine in b c; do serve_proxy $machine; done
for machine in a b c; do
    eventually has_every_feature $machine
    eventually refused UnrecognizedClient kms $machine unshared ListKeys '{}'
    has_its_secret $machine other
done
eventually refused "different secrets" on a status
on b vault rename-secret --mount mariadb --id 1 --new-mount billing
eventually eval '[ "$(secret a other billing)" = "$(cat other.secret)" ]'
has_its_secret a other
has_its_secret a db
eventually on a status

echo "== a backup of that release restores through the same import"
cp /srv/c/hsms/*/root.key .
stop_all
on restored restore --backup c.backup --root-key root.key --ceremony /srv/site/roots --address "${address[restored]}" --without-region-store
on restored store accept "${admin[@]}"
eventually decrypt restored app
refused UnrecognizedClient kms restored deleted ListKeys '{}'
