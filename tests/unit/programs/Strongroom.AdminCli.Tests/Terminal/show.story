# The stories of the other nouns try their own `show`.
$ strongroom user show shop
name shop role crypto-user locked no
! alice
$ strongroom user show shop --json
[ { "name": "shop", "role": "crypto-user", "locked": false } ]
$ strongroom admin show alice
name alice role admin
$ strongroom admin show shop
2> There is no admin shop.
2> admin list
! crypto-user
[exit 1]
$ strongroom hsm show $HSM
hsm $HSM
address $HSM_ADDRESS zone a
$ strongroom cluster show $CLUSTER
cluster $CLUSTER
mode NON_FIPS
hsms $HSM

# It needs the same rights as the list.
$ strongroom setting show wrap-with-trusted $ADMIN
setting wrap-with-trusted value off
! approve-rights
$ strongroom setting show nothing $ADMIN
2> There is no setting nothing.
2> setting list … --as admin
[exit 1]
$ echo wrong-password > wrong
$ strongroom setting show wrap-with-trusted --as nobody --as-password-file wrong
! value
[exit 1]

$ strongroom machine list
2> Strongroom runs no etcd
[exit 1]
$ strongroom job list --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
