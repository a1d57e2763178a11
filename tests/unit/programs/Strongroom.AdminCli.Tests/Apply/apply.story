$ machine a
$ mkdir repository
$ cat > wanted.json
< {"endpoint": {"region": "xx-west-2", "port": 12226}, "regions": {"xx-west-2": {"store": "repository", "key": "region.key"}},
<  "prices": {"currency": "EUR", "hsm_hour": 1.5, "million_operations": 0, "backup_gib_month": 0}}
$ strongroom apply wanted.json
2> Nothing was done: there is no terminal to ask on.
[exit 1]
$ strongroom apply wanted.json
?
2> Go on?
! ok
[exit 1]
$ strongroom apply wanted.json
? ye
2> Go on?
! ok
[exit 1]
$ strongroom apply wanted.json
? maybe
2> Go on?
! ok
[exit 1]
$ strongroom apply wanted.json
? no
- serve AWS's clients at a loopback address, port 12226, region xx-west-2
- keep the backups of xx-west-2 in $PWD/repository
- take the prices, in EUR
! ok
[exit 1]
$ strongroom apply wanted.json --yes --wait --approval unused.token
2> --wait is for a request that other admins approve.
[exit 1]
$ strongroom apply wanted.json
? yes
ok take the prices
! is as wanted.json says
$ strongroom backup repository list
xx-west-2 $PWD/repository
$ strongroom usage show
backup GiB-hours EUR
$ strongroom apply wanted.json
is as wanted.json says

# Only the part that has changed is in the plan.
$ sed -i s/12226/12227/ wanted.json
$ strongroom apply wanted.json --yes
no longer at https://…:12226, region xx-west-2, but at a loopback address, port 12227
! take the prices
! keep the backups
$ grep AWS_ENDPOINT_URL= a/endpoint/env
12227

# Paths are relative to the file.
$ mkdir -p other/repository && cp wanted.json other
$ strongroom apply other/wanted.json
To do in $PWD/a:
- keep the backups of xx-west-2 in $PWD/other/repository
[exit 1]

$ echo '{"cluster": {"hsms": []}}' > wrong.json
$ strongroom apply wrong.json --yes
2> A cluster has 1 to 28 HSMs.
[exit 1]
$ echo '{"cluster": {"hsms": [{"zone": "a", "root_of_trust": "tpm2"}]}}' > wrong.json
$ strongroom apply wrong.json --yes
2> 'tpm2' can't be chosen here.
[exit 1]
$ echo '{"clusters": {}}' > wrong.json
$ strongroom apply wrong.json --yes
2> clusters
[exit 1]

# A folder without a cluster gets one, which its customer must claim.
$ machine b
$ cat > new.json
< {"cluster": {"hsms": [{"zone": "c", "address": "$MACHINE_ADDRESS"}]}}
$ strongroom apply new.json --yes
Activation code of {NEW}, shown this once: {CODE}
cluster csr show --dir $PWD/b --cluster $NEW --out cluster.csr
$ strongroom cluster list
$NEW UNINITIALIZED NON_FIPS
$NEW ACTIVE $MACHINE_ADDRESS c
! $CODE
