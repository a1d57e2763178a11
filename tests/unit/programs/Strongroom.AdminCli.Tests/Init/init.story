# A folder with one cluster, in which nothing runs. A run that passes the checks stops at the first question.
$ export STRONGROOM_DIR=$PWD/here ONE=cluster-aaaaaaaaaaa
$ mkdir here && cat > here/strongroom.json
< {"format": 1, "clusters": [{"cluster": "$ONE", "mode": "FIPS", "created": "2020-01-02T03:04:05Z"}], "hsms": []}
$ strongroom init
2> has a cluster that `strongroom init` did not begin.
2> status --dir $PWD/here
[exit 1]

# Until the cluster has an HSM, its store can change.
$ echo '{}' > here/init.json
$ strongroom init --store etcd --machine a
2> The answer "organisation" is missing
[exit 1]
$ cat > here/strongroom.json
< {"format": 1, "clusters": [{"cluster": "$ONE", "mode": "FIPS", "created": "2020-01-02T03:04:05Z"}],
<  "hsms": [{"hsm": "hsm-aaaaaaaaaaa", "cluster": "$ONE", "address": "127.0.0.2", "root_of_trust": "file", "zone": "a"}]}
$ strongroom init --store etcd --machine a
2> $ONE exists already, and its records are not in etcd.
[exit 1]
$ strongroom init --store sqlite
2> The answer "organisation" is missing
[exit 1]

# Without --store, the command continues with the cluster's store.
$ mkdir -p here/hsms/hsm-aaaaaaaaaaa && echo '{"store": "etcd://127.0.0.1:1"}' > here/hsms/hsm-aaaaaaaaaaa/hsm.json
$ strongroom init --store sqlite
2> $ONE exists already, and its records are not in sqlite.
[exit 1]
$ strongroom init
2> The answer "organisation" is missing
[exit 1]
