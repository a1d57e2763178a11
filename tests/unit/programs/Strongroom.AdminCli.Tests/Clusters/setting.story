$ strongroom setting list $ALICE
wrap-with-trusted off
$ strongroom setting set wrap-with-trusted on $ADMIN
2> wrap-with-trusted
[exit 1]
$ strongroom setting set wrap-with-trusted on $ADMINS
ok the setting wrap-with-trusted is on
$ strongroom setting list --json --as alice
< password1
"wrap-with-trusted": "on"
$ strongroom setting set no-such-setting on $ADMINS
2> no-such-setting
[exit 1]

# A value that is already set needs no approvals.
$ strongroom setting set wrap-with-trusted on $ALICE
$ strongroom setting set wrap-with-trusted off $ADMINS

$ strongroom user create keeper --password-file $PASSWORD $ADMINS
$ generate-key keeper:password1 escrow
{KEY}
$ strongroom key trust nothing $ADMINS
2> No secret or public key has this label.
[exit 1]
$ strongroom key trust escrow $ADMINS
ok the key $KEY is trusted
$ strongroom key untrust $KEY $ADMINS
ok the key $KEY is not trusted
$ strongroom audit list --hsm-key $KEY $ADMIN
CKR_OK … CKA_TRUSTED=true
CKR_OK … CKA_TRUSTED=false
