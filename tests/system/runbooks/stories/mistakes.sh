#!/usr/bin/env bash
# A deleted user and key come back, and so do keys of a history that the cluster has given up. A drill runs beside production.
# shellcheck source=tests/system/runbooks/story.sh
. "$(dirname "$0")/../story.sh"
set_up shares
export RESCUE=$network.30 ALICE_PIN=$CLOUDHSM_PIN
back_up() { basename "$(strongroom backup --region "$AWS_REGION" --json | jq -r .file)" .backup; }
start() { strongroom up || true; typed strongroom unseal || true; }

entry "The cluster gives up a history that has one more key"
strongroom stop
cp -a srv/a/clusters older
start
eventually strongroom ready
as web key generate-symmetric aes --label forked --key-length-bytes 32 --attributes extractable=false >/dev/null
backup=$(back_up)
strongroom stop
rm -r srv/a/clusters
mv older srv/a/clusters
start
typed strongroom store accept --as alice --as bob

entry "Restore one deleted key"
for label in orders orders.pub; do as web key delete --filter "attr.label=$label"; done
typed approved strongroom user delete --name web --as alice
cat vault/admins/cluster.bundle srv/a/customer/web.bundle >bundles
BACKUP=$backup block 1 2
shows 'Admins approve this in the source cluster'
shows 'Admins approve this in the destination cluster'
keys_work
replicate=(cloudhsm-cli key replicate --filter attr.label=forked --destination-config production/client/strongroom-pkcs11.json)
(on rescue && refused 'Repeat the command without it' "${replicate[@]}" --destination-approval token)
(on rescue && approved "${replicate[@]}")
as web key list | grep '"forked"'
block 3

entry "Run a drill"
drill=$network.31
refused "serves at $drill:2223:" strongroom connect srv/a/customer/web.bundle --dir client --address "$drill"
typed strongroom restore --dir srv/drill --from backups --backup "$backup" --without-region-store --address "$drill" --ceremony vault/roots --as alice --as bob
strongroom connect srv/a/customer/web.bundle --dir client --address "$drill"
[ "$(jq -r '.clusters[].hsms[].address' client/client/strongroom-pkcs11.json)" = "$drill" ]
cat vault/admins/cluster.bundle srv/a/customer/web.bundle | cmp - bundles
strongroom stop
with client/env keys_work
