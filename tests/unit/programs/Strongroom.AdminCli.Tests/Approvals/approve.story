# One admin's command leaves a request.
$ strongroom user create dora --password-file $PASSWORD $ADMIN
2> 2 admins must approve this
2> code {CODE})
2> --approval approval.token
[exit 1]
$ strongroom approve --key $SAFE/alice.key
code $CODE
admin may create the crypto-user dora
2> Nothing was approved: there is no terminal to ask on.
[exit 1]
$ strongroom approve --key $SAFE/alice.key --request 0000-0000
2> has no open request with the code 0000-0000
[exit 1]
$ strongroom approve --key $SAFE/alice.key --request $CODE --reject $CODE
2> --reject can't be combined with --request.
[exit 1]
$ strongroom approve --key $SAFE/alice.key --yes
2> --yes needs a FILE.
[exit 1]
$ strongroom approve --key $SAFE/alice.key --text words
2> --text needs a FILE.
[exit 1]
$ strongroom approve --key $SAFE/alice.key --reject 0000-0000
2> has no open request with the code 0000-0000
[exit 1]
$ strongroom approve --key $SAFE/alice.key --reject $CODE --ceremony $SAFE
2> --reject can't be combined with --ceremony.
[exit 1]
$ strongroom approve --key lonely.key --client-cert client.crt
2> There is no $PWD/cluster.bundle, which names the cluster.
[exit 1]
$ strongroom approve --key $SAFE/alice.key --client-key client.key
2> --client-key needs --client-cert.
[exit 1]
$ strongroom approve --key $SAFE/alice.key --bundle missing.bundle
2> missing.bundle
[exit 1]
$ strongroom approve --key $SAFE/alice.key --update-from missing.bundle
2> missing.bundle
[exit 1]
$ strongroom approve --key $SAFE/alice.key --ceremony missing
2> There are no identity CAs in missing.
[exit 1]
$ mkdir keys && echo nonsense > keys/cluster.bundle
$ strongroom approve --key keys/alice.key
2> keys/cluster.bundle
[exit 1]
$ strongroom approve --key $SAFE/alice.key --ca-folder $SAFE
2> --ca-folder also needs --ceremony
[exit 1]
$ strongroom approve --key $SAFE/alice.key --as admin --request $CODE
2> The HSM refused
[exit 1]
$ strongroom approve --key $SAFE/alice.key
? no
2> Does the requester see the same code
! has approved
[exit 1]
$ strongroom approve --key $SAFE/alice.key --request $CODE
ok alice has approved request
waits
! identity CAs
! No request waits
$ strongroom approve --key $SAFE/alice.key
No request waits for alice in $CLUSTER.
! (code $CODE) is approved
$ strongroom user create dora --password-file $PASSWORD $ADMIN
[exit 1]

# Without a bundle beside the key, the command uses this machine's deployment.
$ cp $SAFE/admin.key mine.key
$ strongroom approve --key mine.key --as admin
? no
! has approved
[exit 1]
$ strongroom approve --key mine.key --as Admin --request $CODE
code $CODE, approved by alice
ok admin has approved request
! waits
! is approved, and not used yet
$ strongroom approve --key mine.key --as admin --bundle $SAFE/cluster.bundle
(code $CODE) is approved, and not used yet.
$ sed "/\"cluster_key\"/s/[0-9a-fA-F]\{64\}/$(printf %064d 0)/" $SAFE/cluster.bundle > stale.bundle
$ grep -c '0\{64\}' stale.bundle
1
$ strongroom approve --key mine.key --as admin --bundle stale.bundle --update-from $SAFE/cluster.bundle
$ grep '0\{64\}' stale.bundle
[exit 1]
$ strongroom user create dora --password-file $PASSWORD $ADMIN
ok created the crypto-user dora

# A rejected request is gone.
$ strongroom user delete dora $ADMIN
2> code {CODE})
[exit 1]
$ strongroom approve --key $SAFE/alice.key --reject $CODE
code $CODE
delete the crypto-user dora
ok alice has rejected request
$ strongroom approve --key $SAFE/admin.key --request $CODE
2> has no open request
[exit 1]

# A command acts on all requests that it names, and on no other.
$ strongroom user create gus --password-file $PASSWORD $ADMIN
2> code {GUS})
[exit 1]
$ strongroom user create hal --password-file $PASSWORD $ADMIN
2> code {HAL})
[exit 1]
$ strongroom user create ida --password-file $PASSWORD $ADMIN
2> code {IDA})
[exit 1]
$ strongroom approve --key $SAFE/alice.key --request $GUS --request $HAL
ok alice has approved request
ok alice has approved request
! $IDA
$ strongroom approve --key $SAFE/alice.key --reject $GUS --reject $IDA
ok alice has rejected request
ok alice has rejected request
! $HAL
$ strongroom approve --key $SAFE/alice.key --reject $HAL
code $HAL, approved by alice

# On a terminal, an admin confirms the request. The identity CAs sign nothing unless the request asks for it.
$ strongroom user create jon --password-file $PASSWORD $ADMIN
2> code {CODE})
[exit 1]
$ strongroom approve --key $SAFE/alice.key --ceremony $SAFE
? yes
code $CODE
ok alice has approved request
! certified
$ strongroom approve --key $SAFE/alice.key --reject $CODE
code $CODE, approved by alice

# With --wait, the command ends when the request is approved.
$ strongroom user delete dora --wait $ADMINS
2> --wait is for a request that other admins approve.
[exit 1]
$ strongroom user delete dora --wait $ADMIN &
2> code {CODE}:
$ strongroom approve --key $SAFE/alice.key --request $CODE
$ strongroom approve --key $SAFE/admin.key --request $CODE
$ wait
ok deleted the crypto-user dora
$ strongroom user list
! dora

# A wrong name is refused before a request is opened.
$ strongroom user delete dora $ADMIN
2> There is no crypto-user dora.
[exit 1]
$ strongroom user create Alice --role admin --password-file $PASSWORD $ADMIN
2> The admin alice already exists.
[exit 1]
$ strongroom kms server delete other $ADMIN
2> There is no KMS server other.
[exit 1]
$ strongroom kms partner delete other $ADMIN
2> There is no partner other.
[exit 1]

# A computer without a deployment needs a bundle.
$ export STRONGROOM_DIR=$PWD/nowhere
$ strongroom approve --key mine.key --as admin
2> There is no $PWD/cluster.bundle, which names the cluster.
[exit 1]
