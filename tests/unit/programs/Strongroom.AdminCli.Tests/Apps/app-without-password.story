$ strongroom app create aws --out aws.bundle
2> Strongroom itself uses the name aws.
[exit 1]
$ strongroom app create Day-job --out day.bundle
2> can't be an application's name.
[exit 1]
$ strongroom app create day-job --out missing/day.bundle
2> There is no folder
[exit 1]

# A new application gets existing keys only with an option.
$ kms CreateKey
"KeyId": "{KEY}"
$ kms CreateAlias '{"AliasName": "alias/day-job", "TargetKeyId": "$KEY"}'
$ strongroom app create day-job --out day.bundle
2> it could use KMS keys that exist already, and decrypt their data: alias/day-job.
2> add --adopt-keys
[exit 1]
$ kms CreateAlias '{"AliasName": "alias/heirloom/old", "TargetKeyId": "$KEY"}'
$ strongroom app create heirloom --out heirloom.bundle $ADMIN
2> decrypt their data: alias/heirloom/old.
! (code
[exit 1]
$ test ! -e day.bundle.new -a ! -e heirloom.bundle.new
$ strongroom app create heir --kms-only --out heir.bundle
$ strongroom app delete heir --yes
$ strongroom app create day-job --out day.bundle --adopt-keys
$ strongroom app create day-job --out again.bundle
2> There is already a user day-job.
[exit 1]

# A second rotation would end the overlap of the first.
$ grep -o 'AKIA[A-Z0-9]*' day.bundle
{FIRST_KEY}
$ strongroom app rotate day-job --out second.bundle --overlap 30d
The former ones end at {LAST_DAY}
$ test $(date -ud $LAST_DAY +%s) -gt $(date -ud '+28 days' +%s)
$ strongroom app rotate day-job --out third.bundle
2> the former credentials of day-job are valid until $LAST_DAY
2> add --yes
[exit 1]
$ strongroom app show day-job
$FIRST_KEY
$ strongroom app rotate day-job --out third.bundle --yes
$ strongroom app show day-job
! $FIRST_KEY
$ test ! -e third.bundle.new

$ strongroom app delete day-job
These KMS keys stay
2> there is no terminal to confirm it on.
[exit 1]
$ strongroom app delete day-job --new-owner shop --yes
ok deleted the IAM user day-job
2> day-job has no crypto-user, so --new-owner gets nothing.
$ strongroom app revoke day-job
2> There is no application day-job.
[exit 1]

# An admin whom the command names must log in, although none is needed.
$ strongroom app create late-job --out late.bundle --as nobody --as-password-file $PASSWORD
[exit 1]
$ test ! -e late.bundle

$ strongroom app create zoe --kms-only --out zoe.bundle
2> An admin or an auditor is named zoe
[exit 1]
$ strongroom iam user list
! zoe

# Each command works in the cluster that --cluster names.
$ strongroom app list --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom app show no-job --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom app create no-job --out no.bundle --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom app revoke no-job --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom app delete no-job --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
$ strongroom bundle create --out no.bundle --cluster cluster-zzzzzzzzzzz
2> There is no cluster cluster-zzzzzzzzzzz
[exit 1]
