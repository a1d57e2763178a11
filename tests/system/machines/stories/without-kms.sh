#!/usr/bin/env bash
# A cluster without a KMS also shares its settings. Each machine has its own users then.
# shellcheck source=tests/system/machines/site.sh
. "$(dirname "$0")/../site.sh"

serve() { on "$1" endpoint create --address "${address[$1]}" --name kms.example.com; }
api() { admin_key_of "$1" >admin.key && cp "/srv/$1/client/endpoint-ca.crt" . && cloudhsm "$@"; } # MACHINE OPERATION JSON
has_the_settings() { # MACHINE
    on "$1" region list | grep /srv/offsite &&
        jq -e '.accounts["*"]' "/srv/$1/key-rules.json" &&
        jq -e '.audit.capacityMiB == 9000' "/srv/$1"/hsms/*/hsm.json &&
        api "$1" DescribeClusters '{}' | jq -e '.Clusters[0].BackupRetentionPolicy.Value == "365"'
}
is_kept() { api "$1" DescribeBackups '{"Filters": {"backupIds": ["'"$backup"'"]}}' | jq -e '.Backups[0].NeverExpires'; } # MACHINE

first_machine
join b
on a region store --region $region --store /srv/offsite --key /srv/site/region.key
api a ModifyCluster '{"ClusterId": "'"$(cat cluster)"'", "BackupRetentionPolicy": {"Type": "DAYS", "Value": "365"}}'
api b DescribeClusters '{}' | jq -e '.Clusters[0].BackupRetentionPolicy.Value == "365"'
echo '{"accounts": {"*": {}}}' >/srv/a/key-rules.json
lost=$(ls /srv/a/hsms)
jq '.audit.capacityMiB = 9000' "/srv/a/hsms/$lost/hsm.json" >edited
cat edited >"/srv/a/hsms/$lost/hsm.json"
on a hsm restart --hsm "$lost"
backup=$(on a backup --region $region | grep -om 1 'backup-[a-z2-7]\{11,\}')
join c
for machine in a b c; do eventually has_the_settings $machine; done

echo "== any server can keep the backup of another machine"
eventually api c ModifyBackupAttributes '{"BackupId": "'"$backup"'", "NeverExpires": true}'
is_kept a

echo "== a stopped machine changes nothing"
on b stop
mkdir /srv/elsewhere
refused "several machines" on b region store --region $region --store /srv/elsewhere --key /srv/site/region.key
on b up

echo "== a is lost, and then the site"
on a stop
rm -r /srv/a
on b hsm remove --hsm "$lost" "${admin[@]}"
on c backup --region $region | tee made
cp /srv/c/hsms/*/root.key .
stop_all
rm -r /srv/{b,c,etcd}
on restored restore --backup "$(grep -o '/srv/offsite/[^:]*' made)" --root-key root.key --ceremony /srv/site/roots --address "${address[restored]}"
on restored store accept "${admin[@]}"
serve restored
eventually has_the_settings restored
eventually is_kept restored
