# FILE.new is what an interrupted command leaves. The repeated command delivers the same credentials.
$ strongroom app create drafted --out first.bundle $ADMINS
$ grep -E '"pin"|access_key' first.bundle > credentials && cp first.bundle again.bundle.new
$ strongroom app create drafted --out again.bundle $ADMINS
$ grep -cFf credentials again.bundle
3
$ test -e again.bundle.new
[exit 1]

# A password that does not work is not delivered.
$ sed 's/"drafted:./"drafted:%/' first.bundle > wrong.bundle.new
$ strongroom app create drafted --out wrong.bundle $ADMINS
2> There is already a user drafted.
! may already have its new password
[exit 1]
$ test -e wrong.bundle.new
[exit 1]

# If the password works but the access key can't be added, only FILE.new has that password.
$ sed 's/"AKIA..../"AKIAZZZZ/' first.bundle > half.bundle.new
$ strongroom app create drafted --out half.bundle $ADMINS
2> drafted may already have its new password, which only $PWD/half.bundle.new contains.
[exit 1]
$ test -e half.bundle.new

# A revocation is unfinished until the admins have approved the end of the password.
$ strongroom app revoke drafted $ADMIN
2> 2 admins must approve this
[exit 1]
$ strongroom app show drafted $ADMIN
password drafted active
2> `app revoke` did not finish, so repeat it.

# Revoked credentials are never used again.
$ strongroom app revoke drafted $ADMINS
$ cp first.bundle revoked.bundle.new
$ strongroom app rotate drafted --out revoked.bundle $ADMINS
$ grep -Ff credentials revoked.bundle
[exit 1]
$ strongroom app show drafted $ADMIN
password drafted active
! app revoke

# The revocation has left no password that could stay valid during an overlap.
$ until strongroom app show drafted $ADMIN
! former password
$ strongroom app rotate drafted --out renewed.bundle $ADMINS
$ strongroom user delete drafted $ADMINS
2> The application drafted has other credentials, which still work
2> app delete --dir $STRONGROOM_DIR drafted
$ strongroom app delete drafted --yes $ADMINS

# An application without a password continues with its access key. Another application does not get that key.
$ strongroom app create drafted-job --out job.bundle
$ grep access_key job.bundle > credentials && cp job.bundle job-2.bundle.new && cp job.bundle other.bundle.new
$ strongroom app create drafted-job --out job-2.bundle
$ grep -cFf credentials job-2.bundle
2
$ strongroom app create drafted-other --out other.bundle
$ grep -Ff credentials other.bundle
[exit 1]
$ strongroom app delete drafted-job --yes
$ strongroom app delete drafted-other --yes
