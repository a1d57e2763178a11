$ until strongroom status --limits
$STRONGROOM_DIR: supervisor
KMS: … in the HSMs of $CLUSTER
$HSM $CLUSTER active $HSM_ADDRESS
HSM users keys sessions
limit of used max dropped refused
$ until strongroom status
! limit of used
$ until strongroom status --json
"hsm": "$HSM", "cluster": "$CLUSTER", "state": "active"
"root_of_trust": "file", "address": "$HSM_ADDRESS"
"is_serving": true
"findings": [
$ until strongroom ready --container
ready
! not ready
$ strongroom status --dir nowhere
[exit 1]
$ strongroom ready --dir nowhere
not ready
[exit 1]
$ strongroom upgrade --check
ok $CLUSTER can be upgraded
$ strongroom upgrade --check --cluster cluster-zzzzzzzzzzz
2> cluster-zzzzzzzzzzz
! can be upgraded
[exit 1]
$ strongroom up
ok every HSM serves
$HSM $CLUSTER active $HSM_ADDRESS
! There is no endpoint
$ strongroom usage show --month 12
2> '12' is not a month.
[exit 1]

$ strongroom evidence create --out evidence --since 2020-01-01 $ADMIN
wrote the evidence of $CLUSTER from 2020-01-01
2> The KMS's keys were not examined.
$ grep -l alice evidence/evidence.html
$ grep -c 'The health of the machines was not read' evidence/evidence.json
0
[exit 1]
$ strongroom evidence create --out early --until 2020-01-01 $ADMIN
wrote the evidence of $CLUSTER from the beginning of the logs to 2020-01-02 00:00:00 UTC to
$ strongroom evidence create --out evidence $ADMIN
2> evidence
[exit 1]
$ strongroom evidence create --out late --since 2020-01-02 --until 2020-01-01
2> 2020-01-0…
! password
[exit 1]
$ strongroom evidence create --out refused --logs earlier
2> earlier does not contain an audit log.
[exit 1]
$ strongroom evidence create --out refused --restore-test restored
2> restored does not contain an audit log.
[exit 1]

# --rules replaces the deployment's own rules.
$ echo '[]' | tee rules.json $STRONGROOM_DIR/key-rules.json
$ strongroom evidence create --out refused
2> Cannot read the key rules in $STRONGROOM_DIR/key-rules.json
[exit 1]
$ strongroom evidence create --out refused --rules rules.json
2> Cannot read the key rules in rules.json
[exit 1]
$ rm $STRONGROOM_DIR/key-rules.json

$ . $STRONGROOM_DIR/env
$ kms CreateKey
$ strongroom evidence create --out remote --bundle $SAFE/cluster.bundle --kms --dir nowhere $ADMIN
wrote the evidence of $CLUSTER
! were not examined

# Another address may be that of a restored copy, so the bundle's endpoint is not asked.
$ echo '{"accounts": {"*": {"rotate_within_days": 30}}}' > rules.json
$ strongroom evidence create --out copy --bundle $SAFE/cluster.bundle --address $HSM_ADDRESS --rules rules.json $ADMIN
incomplete: wrote the evidence of $CLUSTER
2> Give a bundle that names an endpoint, without --address.
2> The rules for accounts were not checked.
[exit 2]
$ strongroom evidence create --out refused --address $HSM_ADDRESS
2> No bundle names the cluster.
[exit 1]

$ strongroom statsu
2> Did you mean: strongroom status
[exit 1]
$ strongroom user create --help
Example: strongroom user create app
