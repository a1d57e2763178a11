# A second deployment gets a multi-Region key of the shared one.
$ export FIRST=$STRONGROOM_DIR
$ cp -r $KIT/. .
$ machine paris
$ strongroom init --answers answers.json
$ until strongroom ready
$ strongroom upgrade
ok every machine of cluster-… with the code that is installed
! can be upgraded
$ strongroom machine restart
ok this machine serves with the installed programs
2> Restarting hsm-…
$ strongroom kms address export --out paris.address $ADMIN
ok paris.address is valid until 2…; it is not secret
This cluster signs with the key {PARIS_KEY}.
kms partner create NAME --address-file paris.address
$ strongroom kms address export --out paris.address $ADMIN
2> paris.address is there already.
[exit 1]
$ strongroom kms address export --out first.address --dir $FIRST $ADMIN
$ strongroom kms partner create first --address-file answers.json $ADMINS
2> answers.json has no key address
[exit 1]

# The address is found after other PEM blocks.
$ (cat $SAFE/owner-root.crt; echo; cat first.address) > mail
$ strongroom kms partner create first --address-file mail $ADMINS
$ strongroom kms partner create paris --address-file paris.address --dir $FIRST $ADMINS
ok multi-Region keys may be sent to paris and taken from it
It signs with the key $PARIS_KEY.
Run `strongroom kms partner list` in the other cluster.
$ strongroom kms partner list --dir $FIRST $ADMIN
paris $PARIS_KEY
$ strongroom kms partner show paris --dir $FIRST $ADMIN
public key $PARIS_KEY
! this one
$ strongroom kms partner list $ADMIN
(this one) $PARIS_KEY

$ . $FIRST/env
$ kms CreateKey '{"MultiRegion": true}'
"KeyId": "{KEY}"
$ kms Encrypt '{"KeyId": "$KEY", "Plaintext": "c2VjcmV0"}'
"CiphertextBlob": "{BLOB}"
$ strongroom kms key export $KEY --address-file paris.address --out key.parcel
$KEY is in key.parcel
kms key import key.parcel
$ strongroom kms key export $KEY --address-file paris.address --out key.parcel
2> key.parcel is there already.
[exit 1]
$ strongroom kms key export $KEY --address-file paris.address --out other.parcel --account 999988887777
$ strongroom kms partner delete paris $ADMINS
ok no more keys are sent to paris or taken from it
$ strongroom kms key export $KEY --address-file paris.address --out late.parcel
2> The KMS refused SendKey
[exit 1]

$ . paris/env && export AWS_REGION=eu-west-3
$ until strongroom ready
$ strongroom kms key import other.parcel
2> The KMS refused ReceiveKey
[exit 1]
$ strongroom kms key import key.parcel
ok this cluster has arn:aws:kms:eu-west-3:…:key/$KEY
$ kms Decrypt '{"CiphertextBlob": "$BLOB"}'
"Plaintext": "c2VjcmV0"

# A withdrawn server comes back with its keys.
$ strongroom kms server list $ADMIN
of this machine {SERVER}
$ strongroom kms server delete $SERVER $ADMINS
ok $SERVER may no longer use keys
This is the server of this machine.
kms enable --dir $PWD/paris --cluster
kms rotate --dir $PWD/paris
$ strongroom kms server list $ADMIN
! $SERVER
$ strongroom kms rotate $ADMINS
2> $SERVER is not enrolled
[exit 1]
$ strongroom kms enable $ADMINS
$ until kms Decrypt '{"CiphertextBlob": "$BLOB"}'
"Plaintext": "c2VjcmV0"

# A seed stays in the findings of `status`, so the shared deployment gets none.
$ cat > seed.json
< {"keys": [{"id": "11111111-2222-4333-8444-555555555555"}]}
$ strongroom kms seed seed.json
ok the KMS has all keys of seed.json: 1
2> existing keys get only the aliases
! the HSM has all users
$ cat > seed.json
< {"hsm": {"users": [{"name": "alice", "password": "password1", "role": "admin"}]}}
$ export STRONGROOM_PIN=shop:unused
$ strongroom kms seed seed.json
< password1
ok the HSM has all users and keys of seed.json

# The seed uses a stored password of the first admin.
$ cp $PASSWORD paris/customer/admin.password
$ strongroom kms seed seed.json
ok the HSM has all users and keys of seed.json
$ rm paris/customer/admin.password

# The set-up lists the secrets to store, even if its backup fails.
$ until rm -rf paris/regions/xx-central-1/backups && echo > paris/regions/xx-central-1/backups
$ strongroom init
Store these now
! records up to epoch
[exit 1]
$ rm paris/regions/xx-central-1/backups

# With two clusters, a rotation finds the cluster of the KMS, and an upgrade covers both.
$ strongroom cluster create --ceremony safe --root-of-trust file --json
"cluster": "{SECOND}"
2> This is a development cluster
$ strongroom kms rotate --every 90 $ADMINS
every 90 days
$ until strongroom upgrade --check
ok {OWN} can be upgraded
2> $SECOND
[exit 1]
$ until strongroom upgrade --check --cluster $OWN
ok $OWN can be upgraded
