# The newcomer brings her own key, because encrypting a new one takes long.
$ openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out carol.key
$ echo password-of-carol > password
$ strongroom admin create carol $ADMIN
2> --as needs --from-file.
[exit 1]
$ strongroom admin create carol --password-file password --bundle $SAFE/cluster.bundle --cluster cluster-abcdefghijk
2> is for $CLUSTER, not for cluster-abcdefghijk.
[exit 1]
$ strongroom admin create carol --password-file password --bundle $SAFE/cluster.bundle --client-key client.key
2> --client-key needs --client-cert.
[exit 1]
$ strongroom admin create carol --token-file login.token
2> --token-file needs --from-file.
[exit 1]
$ strongroom admin create carol --password-file password --client-cert client.crt
2> No bundle names the cluster.
[exit 1]
$ echo '# a comment, and no secret' > comment
$ strongroom admin create carol --password-file comment
2> The new password or passphrase from comment is refused
[exit 1]
$ strongroom admin create carol --password-file password
ok wrote carol.admin
$ cp $SAFE/cluster.bundle .
$ strongroom admin create carol --password-file password --cluster cluster-abcdefghijk
2> cluster.bundle is for $CLUSTER
[exit 1]
$ rm cluster.bundle carol.admin
$ strongroom admin create carol --password-file password --dir nowhere
2> No bundle names the cluster.
[exit 1]

# --bundle wins over the bundle in this folder. A key with its own passphrase asks for it.
$ echo nonsense > cluster.bundle && mv carol.key plain.key
$ openssl pkcs8 -topk8 -v2 aes-256-cbc -iter 1000 -in plain.key -passout pass:phrase-of-carol -out carol.key
$ strongroom admin create carol --password-file password --bundle $SAFE/cluster.bundle --dir nowhere
< phrase-of-carol
ok wrote carol.admin with the fingerprint {FINGERPRINT}
Keep carol.key, your approval key.
strongroom admin create carol --from-file carol.admin --as ADMIN
$ rm cluster.bundle
$ strongroom admin create carol --from-file carol.admin --password-file password
2> --password-file is for the newcomer
[exit 1]
$ strongroom admin create carol --from-file carol.admin --bundle $SAFE/cluster.bundle
2> --bundle is for the newcomer
[exit 1]
$ strongroom admin create carol --from-file carol.admin --client-cert client.crt
2> --client-cert is for the newcomer
[exit 1]

# The approvers see the fingerprint.
$ strongroom admin create carol --from-file carol.admin $ADMIN
2> $FINGERPRINT
[exit 1]
$ strongroom admin create Carol --from-file carol.admin $ADMINS
ok carol is an admin, and can approve
$ strongroom admin list
carol admin no
! shop
$ strongroom admin list --json
"name": "carol", "role": "admin", "locked": false
$ strongroom quorum show
user 2 cluster 2 quorum 2
These admins can approve: admin, alice, carol, zoe

# The password of each named admin is checked, even if the command needs no approval.
$ strongroom quorum set 2 $ADMIN --as carol --as-password-file $PASSWORD
2> The HSM refused
! need 2 approvals
[exit 1]
$ strongroom quorum show --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]

$ strongroom quorum set 3 --service quorum $ALICE --as carol --as-password-file password
ok changes of the service quorum need 3 approvals
$ strongroom quorum show
user 2 cluster 2 quorum 3
$ strongroom quorum set 3 --service quorum $ADMIN
$ strongroom quorum set 2 $ADMIN
2> Request … in $CLUSTER, code
2> (code {CODE})
[exit 1]
$ strongroom approve --key $SAFE/alice.key --reject $CODE
$ export THREE="$ADMINS --as zoe --as-password-file $PASSWORD"
$ strongroom quorum set 3 --service user $THREE
$ strongroom quorum show --json
"user": 3, "cluster": 2, "quorum": 3, "approvers": [ "admin", "alice", "carol", "zoe" ]
$ strongroom cluster key rotate --every never $ADMINS
ok $CLUSTER has no schedule for rotations
$ strongroom quorum show
user 3 cluster 2 quorum 3
$ strongroom quorum set 3 $ADMIN
2> Request … in $CLUSTER, code
2> (code {CODE})
[exit 1]
$ strongroom approve --key $SAFE/alice.key --reject $CODE

# An application's crypto-user needs the approvals of the service user.
$ strongroom app create quorate --out quorate.bundle $ADMIN
2> 3 admins must approve this: request … (code {CODE}) waits for 3 admins.
2> strongroom approve --key NAME.key
! may already have its new password
[exit 1]
$ strongroom approve --key $SAFE/alice.key --reject $CODE

# A value that is already set needs no approvals.
$ strongroom quorum set 2 --service cluster $ADMIN
$ strongroom quorum set 3 --service user $ADMIN
$ strongroom quorum set 3 --service quorum $ADMIN
$ strongroom quorum set 2 --service quorum $THREE
2> increase 'quorum' first, and decrease it last
[exit 1]
$ strongroom quorum set 2 --service user $THREE
$ strongroom quorum show --json
"user": 2, "cluster": 2, "quorum": 3
$ strongroom quorum set 2 $ADMIN
2> Request … in $CLUSTER, code
2> (code {CODE})
[exit 1]
$ strongroom approve --key $SAFE/alice.key --reject $CODE
$ strongroom quorum set 3 --service user $THREE
$ strongroom quorum set 2 $THREE
ok all changes need 2 approvals
$ strongroom admin delete shop $ADMINS
2> There is no admin shop.
[exit 1]
$ strongroom admin delete Carol $ADMINS
ok deleted the admin carol
$ strongroom quorum show --json
"user": 2, "cluster": 2, "quorum": 2, "approvers": [ "admin", "alice", "zoe" ]
