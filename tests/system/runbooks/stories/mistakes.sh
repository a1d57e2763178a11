#!/usr/bin/env bash
# A deleted user and key come back, and so do keys of a history that the cluster has given up. A drill runs beside production.
# shellcheck source=tests/system/runbooks/story.sh
. "$(dirname "$0")/../story.sh"
set_up shares
export RESCUE=$network.30 ALICE_PIN=$CLOUDHSM_PIN
back_up() { basename "$(strongroom backup create --region "$AWS_REGION" --json | jq -r .file)" .backup; }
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
typed approved strongroom user delete web --as alice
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
restore=(strongroom restore --repository backups --backup "$backup" --ceremony vault/roots)
question='Is this a drill'
has_repository() { strongroom backup repository list --dir "srv/$1" | grep -F "$work/backups"; } # MACHINE
is_drill() { strongroom backup repository list --dir "srv/$1" && ! has_repository "$1" && grep -F '"is_of_drill": true' "srv/$1/endpoint/endpoint.json"; } # MACHINE
typed "${restore[@]}" --dir srv/drill --drill --address "$drill" --as alice --as bob 2>&1 | tee said
refused '^0$' grep -c "$question" said
is_drill drill
strongroom connect srv/a/customer/web.bundle --dir client --address "$drill"
[ "$(jq -r '.clusters[].hsms[].address' client/client/strongroom-pkcs11.json)" = "$drill" ]
cat vault/admins/cluster.bundle srv/a/customer/web.bundle | cmp - bundles
strongroom stop
with client/env keys_work
strongroom stop --dir srv/drill

entry "On a terminal, the answer yes makes a restore a drill"
IS_DRILL=yes typed "${restore[@]}" --dir srv/asked --address "$network.32" --as alice --as bob 2>&1 | tee said
grep "$question" said
is_drill asked
strongroom stop --dir srv/asked

entry "A script is not asked, even if it runs on a terminal"
typed cat secrets/roots secrets/shares/share-[12]-* '|' "${restore[@]}" --dir srv/script --address "$network.33" 2>&1 | tee said
refused '^0$' grep -c "$question" said
has_repository script
