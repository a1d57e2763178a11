# In a pipe, the admins' passwords come first, and then the new one.
$ strongroom user create bob --as admin --as alice
< password1
< password1
< password-of-bob
ok created the crypto-user bob
$ login bob:password-of-bob
$ echo password-of-eve > eve
$ strongroom user create eve --role auditor --password-file eve $ADMINS
ok created the auditor eve
$ strongroom user create heir --password-file $PASSWORD $ADMINS
$ strongroom user list
bob crypto-user no
eve auditor no
$ strongroom user list --json
"name": "bob", "role": "crypto-user"

# An auditor reads, and changes nothing.
$ strongroom setting list --as eve --as-password-file eve
wrap-with-trusted
$ strongroom user delete bob --as eve --as-password-file eve
2> eve is an auditor, and this needs an admin.
[exit 1]

$ strongroom user create carl --as admin --as alice --as-password-file $PASSWORD
2> The command names 2 admins and 1 password file.
[exit 1]
$ strongroom user create carl --password-file eve $ADMIN --as alice --as-password-file eve
2> alice
[exit 1]
$ strongroom user create carl $ADMINS
2> standard input has no line for "New password of carl"
[exit 1]
$ strongroom user create carl $ADMINS
< -----BEGIN CERTIFICATE-----
2> The new password or passphrase from standard input is refused
[exit 1]
$ echo '# a comment, and no secret' > comment
$ strongroom user change-password bob --password-file comment $ADMINS
2> The new password or passphrase from comment is refused
[exit 1]
$ strongroom user list
! carl

# Users change their own password without an admin.
$ strongroom user change-password bob --as bob --as-role crypto-user
< password-of-bob
< second-password
ok changed the password of the crypto-user bob
$ login bob:password-of-bob
[exit 1]
$ login bob:second-password
$ strongroom user change-password bob --as bob --as admin --as-role crypto-user
2> Several --as are only for admins
[exit 1]
$ strongroom user change-password bob --password-file $PASSWORD $ADMINS
! other credentials

# An IAM user belongs to the crypto-user with the same name, but not to an auditor.
$ strongroom iam user create bob
$ strongroom iam access-key create --user bob --json
"access_key_id": "{KEY_OF_BOB}"
$ strongroom iam user create eve
$ strongroom iam access-key create --user eve --json
"access_key_id": "{KEY_OF_EVE}"

$ generate-key bob:password1 key-of-bob
$ strongroom user delete bob $ADMINS
2> The HSM refused
[exit 1]
$ strongroom user delete eve --role auditor --new-owner heir $ADMINS
2> --new-owner is for crypto-users
[exit 1]
$ generate-key heir:password1 key-of-bob
$ strongroom user delete bob --new-owner heir $ADMINS
2> heir can use objects with the same label or id as these
2> Choose another new owner, or add --yes.
[exit 1]
$ strongroom user delete bob --new-owner heir --yes $ADMINS
2> heir can use objects with the same label or id as these
2> The application bob has other credentials, which still work: the access key $KEY_OF_BOB
ok deleted the crypto-user bob; heir has got 1 key or other object
! the wrong one: … heir can use objects
$ strongroom app show heir $ADMIN
key-of-bob heir 0

# The admins see a conflict before they approve. A conflict that arises while they sign is shown too.
$ strongroom user create leaver --password-file $PASSWORD $ADMINS
$ generate-key leaver:password1 key-of-bob
$ strongroom user delete leaver --new-owner heir --yes --approval leaver.token $ADMIN &
2> heir can use objects with the same label or id as these…'key-of-bob'
2> When leaver.token is signed
$ generate-key leaver:password1 late-key
$ generate-key heir:password1 late-key
$ strongroom approve leaver.token --key $SAFE/alice.key --yes
$ strongroom approve leaver.token --key $SAFE/admin.key --yes
$ wait
<
2> When leaver.token is signed
2> heir can use objects with the same label or id as these…'late-key'
ok deleted the crypto-user leaver; heir has got 2 keys and other objects

$ strongroom user change-password eve --role auditor --password-file $PASSWORD $ADMINS
ok changed the password of the auditor eve
! other credentials
$ strongroom user delete eve --role auditor $ADMINS
ok deleted the auditor eve
! other credentials
$ strongroom user list
! bob
! eve
$ strongroom iam access-key delete $KEY_OF_BOB
$ strongroom iam access-key delete $KEY_OF_EVE
$ strongroom iam user delete bob
$ strongroom iam user delete eve
