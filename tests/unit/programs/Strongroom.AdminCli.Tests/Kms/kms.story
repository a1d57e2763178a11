$ kms CreateKey
"KeyId": "{KEY}"
$ kms CreateAlias '{"AliasName": "alias/shop/orders", "TargetKeyId": "$KEY"}'
$ kms Encrypt '{"KeyId": "$KEY", "Plaintext": "c2VjcmV0"}'
"CiphertextBlob": "{BLOB}"
$ strongroom kms access show alias/shop/orders
user/shop … Decrypt
! can't be used now
$ kms DisableKey '{"KeyId": "$KEY"}'
$ strongroom kms access show $KEY
2> The key's state is Disabled
$ strongroom kms access show $KEY --json
"key": "arn:aws:kms:xx-central-1:$ACCOUNT:key/$KEY", "state": "Disabled"
"denied": []
$ kms EnableKey '{"KeyId": "$KEY"}'

# The admins replace a key's policy by a file, and then by the default one.
$ cat > locked.json
< {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": {"AWS": "$ACCOUNT"}, "Action": "kms:PutKeyPolicy", "Resource": "*"}]}
$ strongroom kms policy replace $KEY $ADMINS
2> AWS_ENDPOINT_URL is not set
[exit 1]
$ . $STRONGROOM_DIR/env
$ strongroom kms policy replace $KEY --policy-file locked.json $ADMINS
kms:PutKeyPolicy
has this policy
$ strongroom kms policy replace $KEY $ADMIN
2> --as once for each admin
[exit 1]
$ kms Decrypt '{"CiphertextBlob": "$BLOB"}'
2> AccessDeniedException
[exit 1]
$ strongroom kms policy replace $KEY $ADMINS
$ strongroom kms record set-aside $ADMINS
The KMS has found no damaged records.
$ strongroom kms record set-aside --give-up keys/xx-central-1/$KEY $ADMINS
2> is not set aside. No record is.
[exit 1]
$ strongroom kms record restore --from-dir rescue $ADMINS
No records of the KMS were set aside.
$ strongroom kms record restore --from-dir rescue --kmip-object 1 $ADMINS
2> rescue has no records of a KMS.
[exit 1]

$ strongroom kms enable $ADMINS
2> already has a KMS; its keys are made in $CLUSTER. To give its server a new identity
[exit 1]
$ strongroom kms server list $ADMIN
of this machine {SERVER} {IDENTITY} yes
$ strongroom kms server show $SERVER $ADMIN
public key $IDENTITY of this machine yes
$ strongroom kms rotate --every 0 $ADMINS
2> --every must be a number of days from 1 to 3650
[exit 1]
$ strongroom kms rotate --cluster cluster-abcdefghijk $ADMINS
2> The KMS makes its keys in $CLUSTER
[exit 1]
$ strongroom kms rotate --every 90 --cluster $CLUSTER $ADMINS
every 90 days
$ strongroom kms server list $ADMIN
$IDENTITY
$ strongroom kms rotate $ADMINS
ok $SERVER has a new identity
The schedule repeats this in 90 days.
! These servers keep their identities
$ strongroom kms server list --json $ADMIN
"server": "$SERVER"
"of_this_machine": true
! $IDENTITY
$ strongroom kms rotate --every never $ADMINS
ok the KMS has no schedule
$ strongroom kms domain-key list $ADMIN
number began ends waits for
A deleted key is unrecoverable
$ strongroom kms domain-key list --json $ADMIN
"epoch": 2
! unrecoverable
$ until strongroom kms domain-key list --json $ADMIN
"began": "2…-…-…", "ends": "", "waits_for":
! 1970-01-01
$ kms Decrypt '{"CiphertextBlob": "$BLOB"}'
"Plaintext": "c2VjcmV0"
