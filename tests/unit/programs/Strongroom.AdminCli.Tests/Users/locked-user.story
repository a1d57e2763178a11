# An HSM doubles its delay after each wrong password from an address. This story has its own deployment, so that the others don't add to that delay.
$ cp -r $KIT/. .
$ machine a
$ strongroom init --answers answers.json
$ strongroom user create leaver --password-file $PASSWORD $ADMINS
$ generate-key leaver:password1 key-of-leaver

# The user is locked while the admins sign. Their approval stays valid, and a new conflict is still shown.
$ strongroom user create heir --password-file $PASSWORD $ADMINS
$ strongroom user delete leaver --new-owner heir --yes --approval leaver.token $ADMIN &
2> When leaver.token is signed
$ generate-key heir:password1 key-of-leaver
$ login leaver:wrong-password
[exit 1]
$ login leaver:wrong-password
[exit 1]
$ login leaver:wrong-password
[exit 1]
$ login leaver:wrong-password
[exit 1]
$ login leaver:wrong-password
[exit 1]
$ strongroom user list
leaver crypto-user yes
$ strongroom approve leaver.token --key safe/alice.key --yes
$ strongroom approve leaver.token --key safe/admin.key --yes
$ wait
<
2> heir can use objects with the same label or id as these…'key-of-leaver'
ok deleted the crypto-user leaver; heir has got 1 key or other object
