$ cp -r $KIT/. .
$ machine a
$ sed -i "s/\"local\"/\"$MACHINE_ADDRESS\"/g" answers.json
$ strongroom init --answers answers.json --machine a
2> --machine is for an etcd that Strongroom runs.
[exit 1]
$ strongroom init --answers answers.json --store etcd --machine a --host-name kms.test
strongroom connect shop.bundle
On each new machine
strongroom join $MACHINE_ADDRESS

# If root hands the folder over to a service afterwards, root also makes the backup and the invitation.
$ export STRONGROOM_HAND_OVER=unit
$ strongroom init
Store these now
! records up to epoch
! On each new machine
$ unset STRONGROOM_HAND_OVER

$ strongroom machine invite --valid-for 8d
2> --valid-for
[exit 1]
$ grep kms.test a/init.json
$ strongroom machine invite --valid-for 7d
On each new machine, until {DAY}
--token {WEEK}
$ test $(date -u -d $DAY +%s) -gt $(date -d '5 days' +%s)

# The token's data begins with the time of its expiry.
$ echo $WEEK | cut -d- -f3- | tr _- /+ | base64 -d | od -An -tx1 -N8 | tr -d ' '
{EXPIRY}
$ test $((0x$EXPIRY)) -gt $(date -d '6 days' +%s)
$ strongroom machine invite
strongroom join {FIRST} … --token {TOKEN}
$ echo $TOKEN | cut -d- -f3- | tr _- /+ | base64 -d | od -An -tx1 -N8 | tr -d ' '
{EXPIRY}
$ test $((0x$EXPIRY)) -gt $(date -d '30 minutes' +%s)
$ test $((0x$EXPIRY)) -lt $(date -d '61 minutes' +%s)
$ until kms CreateKey
"KeyId": "{KEY}"
$ kms Encrypt '{"KeyId": "$KEY", "Plaintext": "c2VjcmV0"}'
"CiphertextBlob": "{BLOB}"

$ machine b
$ strongroom join $FIRST --token $TOKEN --zone b --machine b --address $MACHINE_ADDRESS --no-wait
a round trip takes … to a
2> (code {CODE})
[exit 1]

# A repeated command remembers the machine's name, and refuses other choices.
$ strongroom join $FIRST --token $TOKEN --zone c --root-of-trust passphrase --no-wait
2> --zone c (earlier: b), --root-of-trust passphrase (earlier: file)
[exit 1]
$ strongroom join $FIRST --token $TOKEN --zone b --machine c --no-wait
2> has begun to join as b at $MACHINE_ADDRESS.
[exit 1]
$ strongroom join $FIRST --token $TOKEN --zone b --fips-module password --fips-config password --no-wait
2> already exists without this FIPS provider.
[exit 1]
$ strongroom approve --key safe/alice.key --request $CODE
The admin who has the identity CAs adds --ceremony FOLDER.

# The admins' bundle now has the new machine. An admin who has approved is asked again only to certify.
$ grep $MACHINE_ADDRESS:2223 safe/cluster.bundle
$ strongroom approve --key safe/alice.key
No request waits for alice
$ strongroom approve --key safe/alice.key --ceremony safe
code $CODE, approved by alice
2> Nothing was approved
[exit 1]
$ cp -r safe strangers && rm -f strangers/owner-root.crt
$ openssl req -x509 -new -key safe/zoe.key -subj /CN=strangers -out strangers/owner-root.crt
$ strongroom approve --key safe/zoe.key --request $CODE --ceremony strangers
2> $PWD/strangers has the identity CAs of another cluster.
! has approved
[exit 1]
$ strongroom approve --key safe/zoe.key --request $CODE --ceremony safe
the identity CAs have certified its HSM
$ strongroom join $FIRST --token $TOKEN --zone b --machine b --address $MACHINE_ADDRESS --no-wait
b has joined … It serves at $MACHINE_ADDRESS
! To let the service
$ until kms Decrypt '{"CiphertextBlob": "$BLOB"}'
$ until strongroom status
a a $FIRST
b b $MACHINE_ADDRESS
$ until strongroom machine list
machine zone address store HSM APIs fault a a $FIRST
b b $MACHINE_ADDRESS
$ until strongroom machine show b --json
"machine": "b", "zone": "b", "address": "$MACHINE_ADDRESS"
! "machine": "a"
$ until strongroom kms server list --json $ADMIN
"of_this_machine": false
$ until strongroom usage show
! is missing
$ strongroom config haproxy --bind $FIRST
bind $FIRST:2226
server b $MACHINE_ADDRESS:2226
$ strongroom config haproxy --bind host
2> 'host' is not an IP address.
[exit 1]
$ strongroom config prometheus
$MACHINE_ADDRESS:9223
$ strongroom machine set-address $FIRST --no-wait
2> $FIRST is the address of the machine a.
[exit 1]
$ strongroom cluster delete --yes
2> on another machine ($FIRST)
[exit 1]

$ machine a
$ strongroom machine delete b c --no-wait
2> The cluster has no machine c.
[exit 1]
$ strongroom machine delete b --no-wait
2> (code {CODE})
[exit 1]
$ strongroom machine delete b $ADMIN
2> (code $CODE) waits for 2 admins.
2> Each admin runs on their own computer
! The HSM refused
[exit 1]
$ strongroom machine delete b b --stolen $ADMINS
ok b is removed
The thief has the files of that machine.
! b and b
$ strongroom hsm list
! b
$ strongroom usage show
2> is missing if it left the cluster with its machine
[exit 2]
$ strongroom usage show --month 2999-01
! is missing
$ strongroom machine recover --off b $ADMINS
2> so there is nothing to recover.
[exit 1]

# The first of two machines is lost, so etcd has no majority.
$ power-off b
$ strongroom machine invite
--token {TOKEN}
$ machine c
$ strongroom join $FIRST --token $TOKEN --zone c --machine c --address $MACHINE_ADDRESS --no-wait
2> (code {CODE})
[exit 1]
$ strongroom approve --key safe/alice.key --request $CODE
$ echo 'the passphrase of the CAs' > phrase && cp -r safe locked
$ openssl pkcs8 -topk8 -iter 1000 -in safe/owner-root.key -passout file:phrase -out locked/owner-root.key
$ strongroom approve --key safe/zoe.key --request $CODE --ceremony locked --ceremony-passphrase-file phrase
$ strongroom join $FIRST --token $TOKEN --zone c --machine c --address $MACHINE_ADDRESS --no-wait
$ strongroom hsm list --dir a
! may be incomplete
$ power-off a
$ strongroom hsm list --dir a
2> This list may be incomplete or outdated
[exit 2]
$ strongroom cluster list --dir a --json
2> This list may be incomplete or outdated
! cut_off
[exit 2]
$ strongroom audit receiver list --dir a
2> This list may be incomplete or outdated
[exit 2]
$ strongroom iam user list --dir a
2> this one can't use their common records
[exit 1]
$ strongroom machine list
a a $FIRST unknown unknown unknown
2> The state of a is unknown
[exit 2]
$ strongroom usage show
2> The usage of the machine a is missing
! machine b
[exit 2]
$ strongroom usage show --dir a --month 2999-01
2> The usage of removed machines may be missing
[exit 2]
$ strongroom hsm show hsm-zzzzzzzzzzz --dir a
2> can't tell whether the entry exists
! There is no
[exit 1]
$ strongroom machine recover $ADMINS
2> Then confirm that with: --off a
[exit 1]

# If the backups can't be read, only the option lets the recovery go on to the passwords.
$ mkdir -p c/regions/eu-west-3 && echo damaged > c/regions/eu-west-3/region.json
$ strongroom machine recover --off a --as admin --as alice
2> To continue anyway, add --ignore-newer-backup.
[exit 1]
$ strongroom machine recover --off a --ignore-newer-backup --as admin --as alice
2> Cannot look for a newer backup
2> standard input has no line for
! To continue anyway
[exit 1]
$ rm -r c/regions/eu-west-3
$ strongroom machine recover --off a $ADMINS
serves on c, which is its only machine now
Erase the lost machines before they start again.
$ until kms Decrypt '{"CiphertextBlob": "$BLOB"}'
"Plaintext": "c2VjcmV0"

# The spare machine only provides a free address.
$ machine spare
$ export NEW_ADDRESS=$MACHINE_ADDRESS
$ machine c
$ strongroom machine set-address $NEW_ADDRESS --no-wait
2> (code {CODE})
[exit 1]

# Another address makes that request useless.
$ machine other
$ export NEW_ADDRESS=$MACHINE_ADDRESS
$ machine c
$ strongroom machine set-address $NEW_ADDRESS --no-wait
approve --key NAME.key --reject $CODE
[exit 1]
