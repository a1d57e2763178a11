#!/usr/bin/env bash
# Three machines back up to MinIO with credentials that can't delete. The newest backup is damaged, and then all machines are lost.
# shellcheck source=tests/system/machines/site.sh
. "$(dirname "$0")/../site.sh"

export MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret MINIO_UPDATE=off MINIO_BROWSER=off MC_CONFIG_DIR=/srv/mc
export MINIO_KMS_SECRET_KEY=backups:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=
trap 'stop_all; [ -z "${minio:-}" ] || kill "$minio"' EXIT
credentials() { printf '[default]\naws_access_key_id = %s\naws_secret_access_key = %s-secret\n' "$1" "$1" >"/srv/site/$1.credentials"; } # USER
in_s3() { echo "s3://$1/site --s3-endpoint https://127.0.0.9:9000 --s3-ca /srv/site/ca.crt --s3-credentials /srv/site/$2.credentials"; } # BUCKET USER
back_up() { on "$1" backup --region $region | grep -om 1 'backup-[a-z2-7]\{11,\}'; } # MACHINE
new_alias() { kms "$1" admin CreateAlias '{"AliasName": "alias/'"$2"'", "TargetKeyId": '"$(kms "$1" admin CreateKey '{}' | jq .KeyMetadata.KeyId)}"; }
has_alias() { kms "$1" admin DescribeKey '{"KeyId": "alias/'"$2"'"}'; } # MACHINE NAME
state_is() { cloudhsm "$1" DescribeBackups '{"Filters": {"backupIds": ["'"$2"'"]}}' | jq -e ".Backups[0].BackupState == \"$3\""; } # MACHINE BACKUP STATE
versions_of() { mc ls --versions s3/vault/site/ | { grep -c "$1" || true; }; }

first_machine
mkdir -p /srv/minio/{data,certs} /srv/mc/certs/CAs
cp all.crt /srv/minio/certs/public.crt && cp all.key /srv/minio/certs/private.key && cp ca.crt /srv/mc/certs/CAs
minio server --address 127.0.0.9:9000 --certs-dir /srv/minio/certs /srv/minio/data >minio.log 2>&1 &
minio=$!
eventually mc alias set s3 https://127.0.0.9:9000 root root-secret
eventually mc mb --with-versioning s3/vault
mc mb --with-lock s3/locked && mc retention set --default compliance 30d s3/locked
jq -n '{Version: "2012-10-17", Statement: [{Effect: "Allow", Action: ["s3:ListBucket", "s3:GetObject", "s3:PutObject"], Resource: ["arn:aws:s3:::*"]}]}' >writer.json
mc admin user add s3 writer writer-secret && mc admin policy create s3 writer writer.json && mc admin policy attach s3 writer --user writer
credentials root && credentials writer
read -ra locked <<<"$(in_s3 locked root)"
read -ra writer <<<"$(in_s3 vault writer)"
read -ra root <<<"$(in_s3 vault root)"

echo "== a bucket with Object Lock works, also in a shell that has sourced DIR/env"
# shellcheck source=/dev/null
(. /srv/a/env && on a region store --store "${locked[@]}" --key region.key)
first=$(back_up a)

echo "== a change of the store copies, and all machines use the new one"
on a region store --region eu-west-1 --store "${writer[@]}" --s3-kms-key backups --key region.key
on a region store --store "${writer[@]}" --s3-kms-key backups --key region.key
mc stat "s3/locked/site/$first.backup"
mc stat "s3/vault/site/$first.backup" | grep -i 'encryption.*kms'
refused "opens no backup" on a region store --store "${writer[@]}" --key missing.key
join b
join c
new_alias a early
of_b=$(back_up b)

echo "== every machine shows a scheduled deletion, and can cancel it"
eventually cloudhsm c DeleteBackup '{"BackupId": "'"$first"'"}'
cloudhsm a RestoreBackup '{"BackupId": "'"$first"'"}'
cloudhsm a DeleteBackup '{"BackupId": "'"$first"'"}'
strongroom backup list --from "${root[@]}" | grep "$first .* scheduled"
strongroom backup expire --from "${root[@]}"
refused "keeps 1 of the backups" strongroom backup expire --from "${writer[@]}" --keep-days 0
strongroom backup expire --from "${root[@]}" --keep-days 0
[ "$(versions_of "$first")" -eq 0 ]
refused "DELETED|not exist|NotFound" cloudhsm a RestoreBackup '{"BackupId": "'"$first"'"}'
refused "no backup of" strongroom backup expire --from "${root[@]}" --including-last cluster-mistypedname

echo "== the newest backup is damaged, and a thief overwrites another"
new_alias b late
eventually on b status
grep '1 key is newer than the last backup' attempt
whole=$(back_up a)
new_alias c lost
newest=$(back_up c)
mc cp "s3/vault/site/$newest.backup" damaged
truncate -s -100 damaged
mc rm --versions --force "s3/vault/site/$newest.backup"
mc cp damaged "s3/vault/site/$newest.backup"
refused "$newest of .* is damaged" on c doctor
eventually refused "$newest, the newest backup .* is damaged" on c status
mc cp damaged "s3/vault/site/$whole.backup"

echo "== the thief also forges cards that make an old backup the newest, under its own name and under a new one"
forged=backup-forgedforged
mc cp "s3/vault/site/$of_b.backup" "s3/vault/site/$forged.backup"
mc cat "s3/vault/site/$of_b.json" | jq '.backup.position += {sequence: 999999, kms_sequence: 999999}' >card
mc rm --versions --force "s3/vault/site/$of_b.json"
mc cp card "s3/vault/site/$of_b.json"
jq --arg id $forged '.backup.backup = $id' card | mc pipe "s3/vault/site/$forged.json"

echo "== all machines are lost"
stop_all
rm -r /srv/{a,b,c,etcd}
strongroom backup list --from "${root[@]}" | tee listed
grep "$newest .* its size has changed" listed
restore=(restored restore --from "${root[@]}" --key region.key --ceremony /srv/site/roots --address "${address[restored]}")
on "${restore[@]}" --dry-run
[ ! -e /srv/restored ]
on "${restore[@]}" 2>&1 | tee said
refused "already restored" on "${restore[@]}" --without-region-store
on "${restore[@]}" "${admin[@]}"
grep "Skipped $forged: its card was changed" said
grep "Skipped $of_b: .* older than its card says" said
grep "Skipped $newest" said
has_alias restored late
refused NotFound has_alias restored lost
grep -q writer.credentials "/srv/restored/regions/$region/region.json"
back_up restored

echo "== a trial writes to the store by mistake. Its epoch is above all others, and the cluster notices it"
on trial restore --from "${root[@]}" --key region.key --ceremony /srv/site/roots --address 127.0.0.22 --backup "$whole" "${admin[@]}" | grep 'epoch 3 has begun'
back_up trial
on trial stop
eventually refused "would choose .* of epoch 3" on restored status
on restored cluster rotate-key "${admin[@]}"
on restored cluster rotate-key "${admin[@]}"
back_up restored
eventually on restored status
on empty restore --from "${root[@]}" --dry-run | grep 'It has epoch 4'
