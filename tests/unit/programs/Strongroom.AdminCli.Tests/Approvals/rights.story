# With approve-rights, a new credential needs the admins too.
$ strongroom iam user create guarded
$ strongroom setting set approve-rights on $ADMINS
$ until strongroom iam access-key create --user guarded $ADMIN
2> requested by the admin admin
2> code {CODE})
2> Each admin runs on their own computer
! The HSM refused
[exit 1]
$ strongroom approve --key $SAFE/alice.key --request $CODE
user/guarded to enabled, requested by the admin admin
$ strongroom approve --key $SAFE/admin.key --request $CODE
$ strongroom iam access-key create --user guarded $ADMIN
export AWS_ACCESS_KEY_ID={KEY}

$ strongroom iam access-key disable $KEY
$ strongroom iam access-key enable $KEY --approval key.token $ADMIN
2> This command takes either passwords or a token file.
[exit 1]
$ strongroom iam access-key enable $KEY $ADMINS
ok enabled $KEY
2> Request … in $CLUSTER, code
$ strongroom iam access-key list
$KEY guarded $ACCOUNT … active
$ strongroom app create guarded-job --out job.bundle $ADMINS
has the credentials of guarded-job
2> Request … in $CLUSTER, code
$ strongroom setting set approve-rights off $ADMINS
$ until strongroom iam enable
$ strongroom iam disable
$ strongroom app delete guarded-job --yes

# Without the setting, nobody logs in.
$ until strongroom iam enable --as nobody
$ strongroom iam disable
