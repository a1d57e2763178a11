#!/usr/bin/env bash
# One machine with shares: thieves get its secrets, and then the machine is lost.
# shellcheck source=tests/system/runbooks/story.sh
. "$(dirname "$0")/../story.sh"
set_up shares

entry "An HSM's disk is stolen"
stolen=$(hsm hsm) epoch=$(hsm epoch)
HSM=$stolen block 1 2
strongroom bundle create --out replaced.bundle
strongroom approve --key vault/admins/alice.key --update-from replaced.bundle </dev/null
HSM=$stolen block 3 4
lacks "$stolen"
[ "$(hsm epoch)" -gt "$epoch" ]
keys_work
follow_hsm() { edit_json vault/admins/cluster.bundle ".hsms = [\"$(hsm address):2223\"]"; }
admins_can_approve() { approved strongroom iam access-key create --user "$1" >/dev/null; } # IAM-USER
admins_can_approve admin

entry "A share or a passphrase leaks"
typed strongroom shares create --out "$work/shm/shares" --threshold 2 --holders ana,ben,dora
mv shm/shares secrets/shares.new
cp secrets/shares.new/share-set.json .
typed strongroom shares rotate share-set.json
replace_secret shares
typed strongroom backup verify --ceremony "$work/vault/roots" --as alice --as bob --hsm-user web # the job's own backup
shows 'has passed the test'
refused "belongs to|another set" piped_test secrets/shares.old/share-[12]-*

entry "A backup is stolen"
tls_key() { openssl s_client -connect "$1:2223" </dev/null 2>/dev/null | openssl x509 -noout -pubkey || true; }
epoch=$(hsm epoch) address=$(hsm address)
old_hash=$(tls_key "$address" | openssl pkey -pubin -outform DER | sha256sum | cut -c 1-64)
grep -qi "$old_hash" srv/a/client/*.json
cp vault/admins/cluster.bundle idle.bundle # The admins' own bundle learns the next key when they approve.
block 1
[ "$(hsm epoch)" -gt "$epoch" ]
ca=$work/vault/ca/customerCA
typed approved cloudhsm-cli cluster certificate request --next-key --no-wait --path next.csr
new_hash=$(grep -oE -m 1 '[0-9a-f]{64}' out)
typed openssl x509 -req -in next.csr -CA "$ca.crt" -CAkey "$ca.key" -days 3652 -out next.crt
typed configure-cli --next-cluster-key "$new_hash"
typed strongroom cluster certificate renew --certificate next.crt --trust-anchor "$ca.crt" --as alice --wait
typed configure-cli -a "$address"
refused "is stale" strongroom connect idle.bundle --dir updated
strongroom bundle create --out new.bundle
strongroom connect idle.bundle --dir updated --update-from new.bundle
strongroom approve --key vault/admins/alice.key --update-from new.bundle </dev/null
diff <(tls_key "$address") <(openssl x509 -in next.crt -noout -pubkey)
cat srv/a/client/*.json >out
lacks "$old_hash"
echo bob-secret-2 >secrets/bob.new
block 2
refused password typed strongroom kms server list --as bob
replace_secret bob
sleep 1 # Backups are sorted by whole seconds, and an automatic one may still have the old password.
block 3
keys_work

entry "The whole site is lost"
strongroom stop
rm -r srv/a
hash -r
typed strongroom backup list --repository "$work/backups"
typed strongroom restore --dir "$work/srv/strongroom" --repository "$work/backups" --ceremony "$work/vault/roots" --address "$network.21"
typed strongroom store accept --dir "$work/srv/strongroom" --as alice --as bob
on strongroom
typed strongroom backup create --region "$AWS_REGION"
shows 'ok .*\.backup: .*verified'
typed strongroom status
shows 'hsm-.* cluster-.* active '
keys_work
with ./web.keys decrypts
follow_hsm
admins_can_approve web
