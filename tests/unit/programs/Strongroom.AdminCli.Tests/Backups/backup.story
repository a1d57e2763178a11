$ cp -r $KIT/. . && mkdir repository
$ machine a
$ strongroom init --answers answers.json
$ export REGION_KEY=region.key
$ strongroom backup repository set repository --region-key $REGION_KEY $ADMINS
ok xx-central-1 has its backups in $PWD/repository
$PWD/region.key is new.
! is in the repository
$ strongroom cluster list
created {CLUSTER}
zone {HSM}
$ until kms CreateKey
"KeyId": "{KEY}"
$ kms Encrypt '{"KeyId": "$KEY", "Plaintext": "c2VjcmV0"}'
"CiphertextBlob": "{BLOB}"

# `store accept` names this search for the calls to repeat.
$ kms TagResource '{"KeyId": "$KEY", "Tags": [{"TagKey": "team", "TagValue": "shop"}]}'
$ strongroom trail list --operation TagResource --result ok --since 1h --json
"keyId":"$KEY"…"shop"

$ strongroom backup create --out file --region xx-central-1
2> Choose either a file or a region
[exit 1]
$ strongroom backup create --region west
2> 'west' is not a region
[exit 1]
$ strongroom backup create --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom backup create --out answers.json
2> already exists, and is not overwritten.
[exit 1]
$ strongroom backup create --out whole.backup
restore --dir $PWD/a-restored --backup $PWD/whole.backup --root-key {ROOT_KEY} --ceremony $PWD/safe --drill
For a real restore, leave out --drill.
! The shares of set
2> Only the HSM's root.key opens it.
$ strongroom backup create --out cluster.backup --without-kms --json
"file": "$PWD/cluster.backup"
! ok
! To try it
$ head -qn 1 whole.backup cluster.backup
strongroom-backup 3 $CLUSTER
strongroom-backup 2 $CLUSTER
$ find $STRONGROOM_DIR/backups -name '*Z-*'
! .backup

$ strongroom backup repository list
xx-central-1 $PWD/repository
$ until strongroom backup list
fault {BACKUP} $CLUSTER
$ strongroom backup show $BACKUP
backup $BACKUP cluster $CLUSTER
$ strongroom backup list --repository repository --dir nowhere --json
"backup": "$BACKUP", "cluster": "$CLUSTER"
"deletion": "", "fault": ""
$ strongroom backup list --dir nowhere
2> has no backup repository.
[exit 1]
$ strongroom backup list --repository nothing
2> There is no folder $PWD/nothing.
[exit 1]
$ strongroom backup list --s3-region eu-west-1
2> Option '--s3-region' needs '--repository'.
[exit 1]
$ strongroom backup repository expire --region xx-central-1 --cluster $CLUSTER --yes
2> This deployment knows no backup of $CLUSTER that another deployment has put
[exit 1]

# A test of the newest backup fails unless it has used a key of the cluster. The key of tester can only wrap.
$ strongroom user create tester --password-file $PASSWORD $ADMINS
$ generate-key tester:password1 tested
$ strongroom user create encrypter --password-file $PASSWORD $ADMINS
$ generate-key encrypter:password1 usable encrypt
$ strongroom backup create --region xx-central-1
$PWD/repository/backup-
aws cloudhsmv2 describe-backups --region xx-central-1
! To try it
$ strongroom backup verify --password-file $PASSWORD $ADMINS
2> --password-file is for a crypto user.
[exit 1]
$ strongroom backup verify --as admin --as-password-file missing
2> Only a crypto user can use the keys of $CLUSTER.
[exit 1]
$ strongroom backup verify $ADMINS
2> Only a crypto user can use the keys of $CLUSTER.
[exit 1]
$ strongroom backup verify --hsm-user tester --client-key $PASSWORD $ADMINS
2> --client-key is for a client certificate.
[exit 1]
$ strongroom backup verify --hsm-user tester --client-cert $PASSWORD $ADMINS
2> Cannot read the client certificate $PASSWORD
[exit 1]
$ strongroom backup verify --hsm-user tester --client-cert safe/customerCA.crt --client-key missing.key $ADMINS
2> missing.key
[exit 1]
$ strongroom backup verify --hsm-user tester --ceremony missing $ADMINS
2> There are no identity CAs in $PWD/missing.
[exit 1]
$ strongroom ceremony create --out other-cas --no-passphrase
$ strongroom backup verify --hsm-user tester --ceremony other-cas $ADMINS
2> $PWD/other-cas has other identity CAs than $CLUSTER.
2> have not certified the HSMs of $CLUSTER.
[exit 1]
$ strongroom backup verify --hsm-user tester --password-file $PASSWORD $ADMINS
from $PWD/repository
the admins have accepted the copy at epoch 1, sequence
the temporary HSM has opened every key
2> tester could not use a key of the backup: the user has no AES key that may encrypt
! has passed the test
! would be lost with this machine
[exit 1]
$ echo 'the passphrase of the CAs' > phrase && cp -r safe locked
$ openssl pkcs8 -topk8 -iter 1000 -in safe/owner-root.key -passout file:phrase -out locked/owner-root.key
$ export LOCKED="--ceremony locked --ceremony-passphrase-file phrase"
$ strongroom backup verify --hsm-user encrypter --password-file $PASSWORD $LOCKED $ADMINS
the admins have accepted the copy
encrypter has encrypted with the cluster's key 0x…
the KMS has used arn:…
has passed the test
includes the proof in …/tested-backups/hsm-…

# The former repository names the new one, until the backups move back.
$ mkdir next
$ strongroom backup repository move repository/ --no-wait
ok there is nothing to do: xx-central-1 already has its backups in $PWD/repository
$ strongroom backup repository move next $ADMINS
$ strongroom backup list --repository repository
2> the backups of $CLUSTER have moved to "$PWD/next"
$ strongroom backup repository move repository $ADMINS
$ ls repository
! .moved
$ strongroom restore --repository next --region-key $REGION_KEY --dry-run --dir nowhere
2> have moved to "$PWD/repository"
$ strongroom restore --repository next --region-key $REGION_KEY --ceremony safe --drill --dir nowhere
2> have moved to "$PWD/repository"
2> To go on, add --yes.
[exit 1]
$ test ! -e nowhere/hsms
$ printf 'a\033[2Jb' > next/$CLUSTER.moved
$ strongroom backup list --repository next
2> have moved to "a\u001b[2Jb"

# The machine is lost.
$ power-off a
$ machine b

# The servers may have made another backup meanwhile. Only the newest one stays.
$ strongroom backup list --repository repository
fault {BACKUP}
$ find repository -name 'backup-*' ! -name "$BACKUP*" -delete
$ strongroom restore
2> Option '--backup' is required
[exit 1]
$ strongroom restore --replace-endpoint --zone b
2> Option '--backup' is required
[exit 1]
$ strongroom restore --backup whole.backup --cluster $CLUSTER
2> Option '--cluster' needs '--repository'.
[exit 1]
$ strongroom restore --backup whole.backup --region-key $REGION_KEY
2> Option '--region-key' needs '--repository'.
[exit 1]
$ strongroom restore --backup whole.backup --dry-run
2> Option '--dry-run' needs '--repository'.
[exit 1]
$ strongroom restore --backup whole.backup --waive-fips-provider
2> Only admins can waive
[exit 1]
$ strongroom restore --backup whole.backup
? maybe
2> Is this a drill
2> Nothing was restored: the question got no answer.
[exit 1]
$ strongroom restore --backup whole.backup --root-key $ROOT_KEY --ceremony safe --without-kms --replace-endpoint
2> No KMS would be restored
[exit 1]
$ strongroom restore --backup whole.backup --ceremony safe
2> --root-key
[exit 1]
$ strongroom restore --repository repository --backup backup-abcdefghijk --dry-run
2> has no backup backup-abcdefghijk.
[exit 1]
$ strongroom restore --repository repository --backup $BACKUP --cluster cluster-abcdefghijk --dry-run
2> has no backup $BACKUP of cluster-abcdefghijk.
[exit 1]
$ strongroom restore --repository repository --ceremony missing --dry-run
2> There are no identity CAs in $PWD/missing.
[exit 1]
$ strongroom ceremony create --out strangers --no-passphrase
$ strongroom restore --repository repository --ceremony strangers --dry-run --drill
The plan: restore $CLUSTER and its KMS from $BACKUP
2> other identity CAs
! For a drill, add --drill.
$ strongroom restore --repository repository --region-key $REGION_KEY --ceremony safe --dry-run
$BACKUP
$ strongroom cluster list
! $CLUSTER

# In a drill, the copy does not get the repository. It serves when the admins have accepted it.
$ strongroom restore --backup whole.backup --root-key $ROOT_KEY --ceremony safe --zone d --drill
$CLUSTER is restored into
AWS's clients will reach its KMS at
It serves once an admin of the cluster has accepted it:
store accept
Applications keep their keys and passwords
2> Its backups stay on this machine
! identity CAs are unknown
! other identity CAs
! without a KMS server
! No KMS was restored
$ cat b/journal.json
"$PWD/whole.backup"
"--without-region-store"
$ strongroom restore --backup whole.backup --root-key $ROOT_KEY --ceremony safe --zone e
? maybe
2> --zone e (earlier: d)
! Is this a drill
[exit 1]
$ strongroom restore --backup whole.backup --root-key $ROOT_KEY --ceremony safe --zone d
2> This restore began as a drill.
2> Its backups stay on this machine
$ strongroom status
unaccepted
[exit 1]
$ strongroom store accept $ADMIN
2> later changes to tags, key policies and grants of its keys are lost.
2> --as once for each admin
! trail list
[exit 1]
$ strongroom store accept $ADMINS
2> Tags, key policies and grants of KMS keys are as they were in the accepted records.
2> trail list --operation OPERATION --result ok --since TIME --json --dir $PWD/b
accepted as it was at epoch 1, sequence … epoch 2 has begun
. $PWD/b/env
! nothing to accept
$ strongroom store accept
there is nothing to accept.
! accepted as it was
! are enrolled again
! key policies
$ strongroom restore --replace-endpoint --dir b --drill --address $MACHINE_ADDRESS
The KMS of $CLUSTER is in use. No other KMS waits.
$ strongroom hsm list
d … ACTIVE
! $HSM
$ until kms Decrypt '{"CiphertextBlob": "$BLOB"}'
"Plaintext": "c2VjcmV0"
$ strongroom backup repository list
! repository
$ power-off b

$ machine c
$ strongroom restore --repository repository --region-key $REGION_KEY --cluster $CLUSTER --ceremony safe --without-kms --address $MACHINE_ADDRESS $ADMINS
accepted as it was
. $PWD/c/env
2> Its backups stay on this machine
! will reach its KMS
! It serves once
$ strongroom hsm list
a $MACHINE_ADDRESS
$ strongroom app list
shop yes no 0
$ strongroom backup create
2> makes the keys of a KMS that $PWD/c does not have
[exit 1]
$ strongroom backup create --without-kms
For a real restore, leave out --without-kms.
! --drill
$ power-off c

# Other identity CAs need a yes. A script can give it with an option.
$ machine f
$ strongroom restore --repository repository --region-key $REGION_KEY --ceremony strangers --drill
2> other identity CAs
2> To go on, add --yes.
[exit 1]
$ strongroom cluster list
! $CLUSTER

# A file names its CAs only when it is open.
$ strongroom restore --backup whole.backup --root-key $ROOT_KEY --ceremony strangers --drill $ADMINS
2> other identity CAs
2> To go on, add --yes.
! accepted as it was
[exit 1]
$ strongroom restore --backup whole.backup --root-key $ROOT_KEY --ceremony strangers --drill $ADMINS --yes
accepted as it was
2> instead of its original ones
$ power-off f

# A restore fails if a part of the site is missing.
$ machine e
$ strongroom restore --repository repository --region-key $REGION_KEY --ceremony strangers --drill
? no
2> Restore with these other identity CAs?
2> Nothing was restored.
[exit 1]
$ strongroom restore --backup cluster.backup --root-key $ROOT_KEY $LOCKED --drill
$CLUSTER is restored into
2> The backup was made without the cluster's KMS
2> Otherwise, accept this one.
[exit 1]
$ strongroom restore --backup cluster.backup --root-key $ROOT_KEY --ceremony locked --drill
?
$CLUSTER is restored into
! Passphrase of the identity CAs
[exit 1]
$ power-off e

# A restored cluster shows itself in the repository at once, so that the lost site is warned if it returns.
$ cp -a repository kept
$ machine d
$ strongroom restore --repository repository --region-key $REGION_KEY --ceremony safe $ADMINS
its daily backups go to
accepted as it was
! If this is only a drill
! other identity CAs
$ until strongroom restore --repository repository --dry-run --dir nowhere
It has epoch 2
$ strongroom restore --repository repository --region-key $REGION_KEY --ceremony safe $ADMINS
! The plan
2> a backup is restored into a new HSM.
[exit 1]
$ until strongroom backup repository keep --region xx-central-1 --cluster $CLUSTER
ok the remaining backups of $CLUSTER by lost deployments do not expire
$ strongroom backup repository expire --region xx-central-1 --cluster $CLUSTER --yes
so it may still run. Its backups stay.
2> Nothing expires.
[exit 1]
$ power-off d
$ rm -r repository && mv kept repository

# A listing succeeds only while at least one backup is whole.
$ cp -a repository damaged && touch damaged/backup-abcdefghijk.backup
$ strongroom backup list --repository damaged
backup-abcdefghijk … it has no card
$ rm -f damaged/$BACKUP.backup
$ strongroom backup list --repository damaged
$BACKUP … its file is missing
2> No backup is whole.
[exit 1]
$ echo short > damaged/$BACKUP.backup
$ strongroom backup list --repository damaged --json
"fault": "its size has changed"
2> No backup is whole.
[exit 1]
$ mkdir no-backups
$ strongroom backup list --repository no-backups
2> has no backups, and lacks the mark
[exit 1]

# An expiry fails when its repository or its options are wrong, but not because of damaged backups.
$ strongroom backup prune --repository damaged
ok deleted 0 of 2 backups
$ strongroom backup prune --repository no-backups
2> has no backups
[exit 1]
$ strongroom backup prune --repository repository --keep-days 3651
2> Backups can be kept for 0 to 3650 days
[exit 1]
$ strongroom backup prune --repository repository --including-last-of cluster-abcdefghijk
2> has no backup of cluster-abcdefghijk.
[exit 1]

# The deletion of the only backup is announced.
$ touch repository/$BACKUP.deleting
$ strongroom backup list --repository repository
$BACKUP … scheduled
$ strongroom backup prune
2> Option '--repository' is required.
[exit 1]
$ strongroom backup prune --repository repository
ok deleted 0 of 1 backups
2> they stay until they are 90 days old
$ strongroom backup prune --repository repository --keep-days 0
$BACKUP stays, because it is the last whole backup
$ strongroom backup prune --repository repository --keep-days 0 --including-last-of $CLUSTER --dry-run
$BACKUP would be deleted.
$ strongroom backup prune --repository repository --keep-days 0 --including-last-of $CLUSTER
ok deleted 1 of 1 backups
$ strongroom backup list --repository repository
[exit 1]
