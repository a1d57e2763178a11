# `true` and `false` stand for a machine that answers and one that does not.
$ mkdir here
$ export STRONGROOM_DIR=$PWD/here FILES="--etcd-ca /ca --etcd-cert /cert --etcd-key /key"
$ strongroom host create host --reach true $FILES
2> 'host' is not an IP address.
[exit 1]
$ strongroom host create 127.0.0.9 --reach false $FILES
2> 127.0.0.9: false failed
[exit 1]
$ strongroom host create 127.0.0.9 --zone c --reach 'true  word' --remote-dir /there $FILES
ok HSMs in zone c are made on 127.0.0.9
$ cat here/hosts.json
"127.0.0.9"
"c"
"true"
"word"
"/there"
"/ca"
"/cert"
"/key"
! ""
$ strongroom host list --json
"address": "127.0.0.9", "zone": "c", "directory": "/there", "hsms": []
! word
$ strongroom host show 127.0.0.9
address 127.0.0.9 zone c directory /there
! word
$ strongroom host delete 127.0.0.9
ok 127.0.0.9 gets no more HSMs
$ cat here/hosts.json
! 127.0.0.9

# Each machine is listed with its own HSMs.
$ export REST='"zone": "b", "reach": ["true"], "directory": "/d", "etcd_ca": "", "etcd_certificate": "", "etcd_key": ""'
$ cat > here/hosts.json
< {"format": 1, "hosts": [{"address": "127.0.0.7", $REST}, {"address": "127.0.0.8", $REST}],
<  "hsms": [{"hsm": "hsm-ccccccccccc", "cluster": "cluster-ccccccccccc", "host": "127.0.0.8"}]}
$ strongroom host list --json
"address": "127.0.0.7", "zone": "b", "directory": "/d", "hsms": []
"address": "127.0.0.8"
"hsm-ccccccccccc"
$ rm here/hosts.json

# The API can't type the passphrase of the second cluster's HSMs.
$ export ONE=cluster-aaaaaaaaaaa TWO=cluster-bbbbbbbbbbb A=hsm-aaaaaaaaaaa B=hsm-bbbbbbbbbbb
$ mkdir -p here/hsms/$A here/hsms/$B && cat > here/strongroom.json
< {"format": 1, "clusters": [{"cluster": "$ONE", "mode": "FIPS", "created": "2020-01-02T03:04:05Z"},
<  {"cluster": "$TWO", "mode": "FIPS", "created": "2020-01-02T03:04:05Z"}],
<  "hsms": [{"hsm": "$A", "cluster": "$ONE", "address": "127.0.0.2", "root_of_trust": "file", "zone": "a"},
<  {"hsm": "$B", "cluster": "$TWO", "address": "127.0.0.3", "root_of_trust": "passphrase", "zone": "a"}]}
$ echo '{"store": "etcd://127.0.0.1:1"}' | tee here/hsms/$A/hsm.json here/hsms/$B/hsm.json
$ strongroom host create 127.0.0.9 --reach true $FILES
ok HSMs in zone b are made on 127.0.0.9
2> This does not apply to $TWO, whose HSMs wait for a passphrase.
! $ONE
$ cat here/hosts.json
"/srv/strongroom"
