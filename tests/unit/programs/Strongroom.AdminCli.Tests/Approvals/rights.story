# With approve-rights, a new credential needs the admins too.
$ strongroom iam user create guarded
$ strongroom setting set approve-rights on $ADMINS
$ until strongroom iam access-key create --user guarded $ADMIN
2> code {CODE})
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
$ strongroom iam access-key list
$KEY guarded $ACCOUNT … active
$ strongroom setting set approve-rights off $ADMINS
$ until strongroom iam enable
$ strongroom iam disable
