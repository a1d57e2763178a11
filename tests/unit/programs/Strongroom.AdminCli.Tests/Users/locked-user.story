# An HSM answers each wrong password from an address later than the one before. So this story has its own deployment.
$ cp -r $KIT/. .
$ machine a
$ strongroom init --answers answers.json
$ strongroom user create leaver --password-file $PASSWORD $ADMINS
$ generate-key leaver:password1 key-of-leaver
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
$ strongroom user delete leaver --new-owner shop $ADMINS
ok deleted the crypto-user leaver; shop has got 1 key or other object
