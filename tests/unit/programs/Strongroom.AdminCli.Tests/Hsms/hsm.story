$ cp -r $KIT/. . && sed -i 's/"kms": "local"/"kms": "none"/' answers.json
$ machine a
$ strongroom init --answers answers.json
A production cluster in $PWD/a
ok created cluster-… in hsm-…, which serves on
has a certificate of your CA
is active
ok created the admin alice
ok created the admin zoe
ok created the crypto-user shop; $PWD/a/customer/shop.env has its PIN
! Your answers are in
ok admin signs approvals with $PWD/safe/admin.key
ok 2 of 3 admins approve what changes users or the cluster
records up to epoch
! the KMS makes its keys
! created the IAM user
! On each new machine
It has its PIN. For another machine
! aws kms
$ strongroom hsm list --json
"hsm": "{FIRST}"

# A repeated set-up uses the stored answers, and does not bring back a deleted user.
$ strongroom user delete shop $ADMINS
$ strongroom init
Store these now
2> shop is not created, because a finished set-up has had this user. To add it, use `strongroom app create`.
! created the crypto-user

# A repeated command continues with the same HSM, but only with the same choices.
$ machine other
$ export SECOND_ADDRESS=$MACHINE_ADDRESS
$ machine a
$ echo 'the passphrase of the CAs' > phrase && cp -r safe locked
$ openssl pkcs8 -topk8 -iter 1000 -in safe/owner-root.key -passout file:phrase -out locked/owner-root.key
$ strongroom hsm create --zone d --address $SECOND_ADDRESS --ceremony locked --ceremony-passphrase-file phrase
2> The new HSM waits to be admitted
2> --as admin --ceremony $PWD/locked --ceremony-passphrase-file $PWD/phrase
[exit 1]
$ strongroom hsm create --zone b $ADMINS
2> --zone b (earlier: d)
[exit 1]
$ strongroom hsm create --zone d --wait $ADMINS
2> --wait is for a request that other admins approve.
[exit 1]
$ strongroom hsm create --zone d $ADMINS
$ strongroom hsm list
$FIRST a … ACTIVE
{SECOND} d $SECOND_ADDRESS ACTIVE
$ strongroom config prometheus
$SECOND_ADDRESS:9223
$ strongroom hsm restart $SECOND
$ until strongroom status --json
"hsm": "$SECOND"
"starts": 2

# One admin's approval also signs the new certificates.
$ strongroom certificate renew --ceremony safe
2> The CAs are not needed on this machine.
[exit 1]
$ strongroom certificate renew --ca-folder safe
2> The CAs are not needed on this machine.
[exit 1]
$ strongroom certificate renew --no-wait
2> code {CODE}:
[exit 1]
$ strongroom approve --key safe/alice.key --request $CODE
The admin who has the identity CAs adds --ceremony FOLDER and --ca-folder FOLDER.
$ strongroom approve --key safe/zoe.key --request $CODE --ceremony safe
2> This request also needs your CA
! has approved
[exit 1]
$ strongroom approve --key safe/zoe.key --request $CODE --ceremony safe --ca-folder safe
the CAs have signed the new certificates
$ strongroom certificate renew --no-wait
ok $FIRST has done its part
the cluster and the endpoints with the built-in CA have new certificates
$ strongroom certificate renew --keep-cluster-certificate --ceremony safe --approval renewal.token
2> renewal.token is for request
2> 2 admins must approve this
2> the input ended before the approvals were complete.
[exit 1]
$ strongroom certificate renew --keep-cluster-certificate --ceremony safe $ADMINS
have new certificates
! the cluster and the endpoints
$ strongroom certificate renew --ceremony safe --ca-folder safe $ADMINS
the cluster and the endpoints with the built-in CA have new certificates
$ strongroom job resume
2> has no open job.
[exit 1]
$ strongroom job resume shares
2> has no open job shares.
[exit 1]
$ strongroom job resume --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom job cancel --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom certificate renew --no-wait --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom hsm delete $SECOND --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom hsm create --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom job cancel shares
2> has no open job shares.
[exit 1]
$ strongroom backup repository move safe $ADMINS
2> has no backup repository that could be moved.
[exit 1]
$ strongroom backup repository move safe --region eu-west-3 $ADMINS
2> eu-west-3 has no backup repository that could be moved.
[exit 1]
$ strongroom audit receiver create SIEM --address nonsense $ADMINS
2> The receiver is not valid: NAME
[exit 1]
$ strongroom audit receiver create siem --address https://$ADDRESS:2226/v1/logs --ca missing.crt $ADMINS
2> The receiver is not valid: --ca: there is no file missing.crt
[exit 1]
$ strongroom audit receiver create siem --address nonsense $ADMINS
2> The receiver is not valid: --address
[exit 1]

# `apply` adds the new HSM before it removes the old one.
$ echo '{"cluster": {"hsms": [{"zone": "a"}, {"zone": "c"}]}}' > wanted.json
$ strongroom apply wanted.json
- add an HSM in zone c
- destroy the keys of $SECOND in zone d
2> Nothing was done: there is no terminal to ask on.
[exit 1]
$ strongroom apply wanted.json --yes
2> An admin must approve changes of the cluster's HSMs
2> Repeat the command with --as admin.
[exit 1]
$ strongroom apply wanted.json --yes $ADMIN
! Repeat the command with --as admin.
[exit 1]
$ strongroom apply wanted.json --yes $ADMINS
$ strongroom hsm list
$FIRST a … ACTIVE
{THIRD} c … ACTIVE
! $SECOND
$ strongroom apply wanted.json
is as wanted.json says

# The audit log of a removed HSM stays readable. Without it, a search says that it is incomplete.
$ strongroom audit list $ADMIN
$SECOND
$ mv a/audit-of-lost-hsms kept-logs
$ strongroom audit list --failures $ADMIN
2> The events of $SECOND …are missing
! {"gap":
[exit 2]
$ strongroom audit list --failures --json $ADMIN
2> {"gap":{"log":"$SECOND"
[exit 2]
$ mv kept-logs a/audit-of-lost-hsms

$ strongroom hsm zeroize hsm-abcdefghijk --yes
2> has no HSM hsm-abcdefghijk. Nothing was zeroized.
[exit 1]
$ strongroom hsm zeroize $THIRD
?
2> Nothing was zeroized.
[exit 1]
$ strongroom hsm zeroize $THIRD
? ye
2> Nothing was zeroized.
[exit 1]
$ strongroom hsm zeroize $THIRD
? maybe
2> Nothing was zeroized.
[exit 1]
$ strongroom hsm zeroize $THIRD
? no
2> Nothing was zeroized.
[exit 1]
$ ls a/hsms/$THIRD/root.key
$ strongroom hsm zeroize $THIRD --yes --reason 'a test'
hsm delete --dir $PWD/a --cluster … $THIRD
2> This destroys the keys of $THIRD for good.
! only a backup
! Run this on one of their machines
$ ls a/hsms/$THIRD/root.key
[exit 2]
$ strongroom hsm delete $THIRD $ADMINS
ok $THIRD is removed; it did not serve. Its folder is deleted
The cluster has begun epoch
$ strongroom hsm list
! $THIRD
$ strongroom hsm delete $FIRST $ADMINS
2> To delete the cluster
[exit 1]

# The second machine only provides a free address.
$ machine spare
$ export NEW_ADDRESS=$MACHINE_ADDRESS
$ machine a
$ strongroom hsm set-address --address $NEW_ADDRESS
2> Restarting $FIRST
! configure-pkcs11 -a
$ until strongroom hsm list
$FIRST a $NEW_ADDRESS ACTIVE
$ strongroom hsm set-address $FIRST --address $NEW_ADDRESS
ok $FIRST serves at $NEW_ADDRESS already
! Restarting

$ printf 'the passphrase of an HSM\n' > hsm-input
$ strongroom root-of-trust set passphrase
If the service's credential contains an earlier passphrase
ok the root key and the cluster key are replaced.
! This run has not changed
$ until strongroom status --json
"root_of_trust": "passphrase"

# The holders of the present set enter their shares first, and then those of the new set.
$ strongroom shares create --out first --holders ann,ben --threshold 2
$ strongroom shares create --out second --holders ann,ben --threshold 2
$ strongroom shares create --out third --holders ann,ben --threshold 2
$ awk 1 first/share-*.txt >> hsm-input
$ strongroom root-of-trust set shares --share-set first
$ awk 1 first/share-*.txt second/share-*.txt > hsm-input
$ strongroom shares rotate second $ADMINS
ok every HSM of … has set {SET}, and the cluster key is replaced
Earlier backups open only with the old shares.
$ grep -F $SET second/share-set.json

# Without the shares, the approved job stays open.
$ : > hsm-input
$ strongroom shares rotate first $ADMINS
2> has not accepted the shares.
[exit 1]
$ strongroom job list
job waits for failure shares
$ strongroom job show shares --json
"job": "shares", "waits_for": [ "
$ strongroom job cancel shares
ok the job shares is cancelled
$ strongroom job list --json
[]
$ strongroom shares rotate third $ADMINS
2> has not accepted the shares.
[exit 1]
$ awk 1 second/share-*.txt third/share-*.txt > hsm-input
$ strongroom job resume
ok the job shares is done
Earlier backups open only with the old shares.
$ strongroom shares rotate third
2> every HSM already has set

$ strongroom cluster key rotate $ADMINS
ok epoch … has begun

$ receive-logs &
{RECEIVER} is ready
$ strongroom audit receiver create siem --address $RECEIVER --ca receiver.crt $ADMINS
sends its audit log to siem
$ strongroom audit receiver list --json
"receiver": "siem", "kind": "otlp", "server": "https://…", "calls": false
! /v1/logs
$ strongroom audit receiver show siem
receiver siem kind otlp
calls no
$ strongroom audit receiver list --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom audit receiver create siem --address $RECEIVER --ca receiver.crt --calls $ADMINS
2> already has another receiver named siem.
[exit 1]
$ until grep -rq $FIRST received
$ strongroom audit receiver create twin --address $RECEIVER --ca receiver.crt $ADMINS
$ strongroom audit receiver delete twin $ADMINS
$ until grep -rq 'receiver twin deleted' received
$ strongroom audit receiver delete siem $ADMINS
ok deleted the receiver siem
$ until grep -rq 'receiver siem deleted' received
$ until strongroom audit receiver list --json
! siem
$ strongroom audit receiver delete siem $ADMINS
2> has no receiver named siem
[exit 1]

# Without --region, the repository in use moves, even if it belongs to another region.
$ mkdir western a/inside
$ strongroom backup repository set western --region eu-west-3 --region-key western.key $ADMINS
$ strongroom backup repository move a/inside $ADMINS
2> $PWD/a/inside is inside the deployment's folder
[exit 1]
