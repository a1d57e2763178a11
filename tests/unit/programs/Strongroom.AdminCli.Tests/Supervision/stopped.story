# Folders in which nothing runs.
$ mkdir empty
$ export STRONGROOM_DIR=$PWD/empty
$ strongroom up
2> There is nothing to start in $PWD/empty.
[exit 1]
$ strongroom serve extra
2> Unknown argument 'extra'.
[exit 1]
$ strongroom serve --part console extra
2> Unknown argument 'extra'.
[exit 1]
$ strongroom serve --part machine-port extra
2> The port needs an address, a certificate and a key.
[exit 1]
$ strongroom unseal
2> There is no HSM in $PWD/empty.
[exit 1]
$ strongroom trail verify
2> $PWD/empty has no deployment.
2> strongroom quickstart --dir $PWD/empty
[exit 1]
$ strongroom upgrade
2> There is no cluster in $PWD/empty.
[exit 1]
$ strongroom join host --token none --zone b
2> 'host' is not an IP address.
[exit 1]
$ strongroom quickstart --hsms 0
2> A cluster has 1 to 28 HSMs, not 0.
[exit 1]
$ strongroom quickstart --hsms 29
2> A cluster has 1 to 28 HSMs, not 29.
[exit 1]
$ strongroom init
2> The answer "organisation" is missing
[exit 1]
$ strongroom init --host-name 'not a name'
2> 'not a name' can't be the name of the KMS
[exit 1]
$ echo '{}' > empty/development.json
$ strongroom init
2> is in development mode
[exit 1]
$ strongroom quickstart
2> is in development mode
[exit 1]

$ export STRONGROOM_DIR=$PWD/here ONE=cluster-aaaaaaaaaaa TWO=cluster-bbbbbbbbbbb A=hsm-aaaaaaaaaaa B=hsm-bbbbbbbbbbb
$ mkdir -p here/hsms/$A here/hsms/$B && cat > here/strongroom.json
< {"format": 1, "clusters": [{"cluster": "$ONE", "mode": "FIPS", "created": "2020-01-02T03:04:05Z"},
<  {"cluster": "$TWO", "mode": "NON_FIPS", "created": "2021-01-02T03:04:05Z"}],
<  "hsms": [{"hsm": "$A", "cluster": "$ONE", "address": "127.0.0.2", "root_of_trust": "file", "zone": "c"},
<  {"hsm": "$B", "cluster": "$TWO", "address": "127.0.0.3", "root_of_trust": "file", "zone": "d"}]}
$ strongroom cluster list
cluster state mode created
$ONE DEGRADED FIPS 2020-01-02 03:04:05Z
$TWO DEGRADED NON_FIPS 2021-01-02 03:04:05Z
HSM cluster state address zone
$A $ONE DEGRADED 127.0.0.2 c
$B $TWO DEGRADED 127.0.0.3 d
$A:
$B:
$ strongroom cluster list --cluster $TWO
$TWO DEGRADED
! $ONE
$ strongroom hsm list --cluster $TWO
HSM zone address state
$B d 127.0.0.3 DEGRADED
$B:
! $A
$ strongroom hsm restart $A --cluster $TWO
2> $TWO has no HSM $A on this machine.
[exit 1]
$ strongroom init
2> has a cluster that `strongroom init` did not begin.
[exit 1]
$ strongroom quickstart --hsms 28 --store etcd
2> $ONE in $PWD/here has its records in SQLite, not in etcd
[exit 1]
$ test -s here/quickstart.log
$ echo '{}' > here/init.json
$ strongroom init --store etcd --machine a
2> $ONE exists already, and its records are not in etcd.
[exit 1]

$ echo first > here/hsms/$A/hsm.log && echo second > here/hsms/$B/hsm.log && echo third > here/servers.log && echo fourth > here/supervisor.log
$ strongroom logs
$A first
$B second
servers third
supervisor fourth
$ strongroom logs --hsm $B
$B second
! first
! third
! fourth
$ strongroom logs --hsm other
2> There is no HSM other in $PWD/here.
[exit 1]

$ strongroom hsm zeroize $A
? no
2> This destroys the keys of $A for good. Unless $ONE has HSMs on other machines, only a backup brings its keys back.
2> Nothing was zeroized.
[exit 1]
$ strongroom hsm zeroize $A
2> there is no terminal to confirm it on. Add --yes.
[exit 1]
$ touch here/hsms/$A/zeroized
$ strongroom unseal
2> $A was zeroized and can't be unsealed.
2> $B is down: it is not started
2> strongroom up --dir $PWD/here
[exit 1]
$ touch here/hsms/$B/zeroized
$ strongroom unseal
2> Nothing was unsealed, because every HSM on this machine was zeroized.
[exit 1]

# An incomplete identity CA ends quickstart after its check of the store, and before it starts anything.
$ export STRONGROOM_DIR=$PWD/in-etcd
$ mkdir -p in-etcd/ceremony && touch in-etcd/ceremony/owner-root.crt && cat > in-etcd/strongroom.json
< {"format": 1, "hsms": [], "clusters": [{"cluster": "$ONE", "mode": "FIPS", "created": "2020-01-02T03:04:05Z",
<  "etcd": [{"name": "etcd-a", "address": "127.0.0.2"}]}]}
$ strongroom quickstart
2> $PWD/in-etcd/ceremony already contains the owner identity CA
[exit 1]
$ strongroom quickstart --store sqlite
2> $ONE in $PWD/in-etcd has its records in etcd, not in SQLite
[exit 1]
$ export STRONGROOM_DEFAULT_STORE=sqlite
$ strongroom quickstart
2> $ONE in $PWD/in-etcd has its records in etcd, not in SQLite
[exit 1]
$ strongroom quickstart --store etcd
2> $PWD/in-etcd/ceremony already contains the owner identity CA
[exit 1]

# The logs of etcd and of the console are shown too.
$ export STRONGROOM_DIR=$PWD/logged
$ mkdir -p logged/clusters/$ONE/etcd logged/clusters/$TWO/machine logged/console && cat > logged/strongroom.json
< {"format": 1, "hsms": [], "clusters": [{"cluster": "$ONE", "mode": "FIPS", "created": "2020-01-02T03:04:05Z",
<  "etcd": [{"name": "etcd-a", "address": "127.0.0.2"}, {"name": "etcd-b", "address": "127.0.0.3"}]},
<  {"cluster": "$TWO", "mode": "FIPS", "created": "2020-01-02T03:04:05Z",
<  "member": {"name": "a", "address": "127.0.0.4", "store": "store"}}]}
$ cd logged/clusters && echo first > $ONE/etcd/etcd-a.log && echo second > $ONE/etcd/etcd-b.log
$ echo third > logged/clusters/$TWO/machine/etcd.log && echo fourth > logged/console.log
$ strongroom logs
etcd-a first
etcd-b second
etcd third
! fourth
$ touch logged/console/console.json
$ strongroom logs --hsm console
console fourth
! third
