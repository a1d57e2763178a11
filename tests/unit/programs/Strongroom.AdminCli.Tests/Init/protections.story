# The HSM turns the protections on. The answers name only one of them, to decline it.
$ cp -r $KIT/* . && echo 'the passphrase of an HSM' > hsm-input
$ sed -i 's/"root_of_trust": "file"/"root_of_trust": "passphrase", "hsm_passphrase_file": "hsm-input", "wrap_with_trusted": false/' answers.json
$ machine a
$ strongroom init --answers answers.json
ok created the IAM user shop
ok the setting approve-rights is on
ok the setting named-approvals is on
! wrap-with-trusted
! development cluster
$ strongroom setting list $ADMIN
wrap-with-trusted off
approve-rights on
named-approvals on
$ until strongroom iam access-key list
shop
$ strongroom iam access-key create --user shop
2> approve
[exit 1]

# A repeated run adds an application with the admins' approvals, and keeps what they have turned on.
$ strongroom setting set wrap-with-trusted on $ADMINS
$ sed -i 's/"applications": \["shop"\]/"applications": ["shop", "web"]/' answers.json
$ strongroom init --answers answers.json
ok created the IAM user web
ok the setting wrap-with-trusted is on. The answer "no" counts only for a new cluster.
$ strongroom iam access-key list
web
