# A cluster with the root of trust `file` has no protections, and no warning.
$ cp -r $KIT/. .
$ machine a
$ strongroom init --answers answers.json
$ until strongroom status
! cluster protect
$ strongroom iam user create reader
$ strongroom iam access-key create --user reader

$ printf 'the passphrase of an HSM\n' > hsm-input
$ strongroom root-of-trust set passphrase
lacks these protections:
wrap-with-trusted: applications can export
named-approvals:
approve-rights:
strongroom cluster protect --dir … --as ADMIN
$ strongroom status
2> lacks protections that its admins have neither accepted nor declined: wrap-with-trusted, named-approvals, approve-rights

# Without a confirmation, the command only shows the calls.
$ strongroom cluster protect $ALICE
they would have refused:
approve-rights - 1 …:user/reader
2> Nothing was changed. To turn them on, add --yes.
[exit 1]
$ strongroom cluster protect --since 2099-01-01 $ALICE
show no call that they would have refused
[exit 1]

# One admin can neither accept nor decline.
$ strongroom cluster protect --yes $ALICE
2> change the cluster's settings: wrap-with-trusted=on approve-rights=on named-approvals=on
[exit 1]
$ strongroom cluster protect --decline $ALICE
[exit 1]
$ strongroom cluster protect wrap-with-trusted --decline $ADMINS
have declined wrap-with-trusted
$ strongroom status
2> neither accepted nor declined: named-approvals, approve-rights
$ strongroom upgrade
lacks these protections:
named-approvals:
strongroom cluster protect
! wrap-with-trusted

$ strongroom cluster protect --yes $ADMINS
now has named-approvals, approve-rights
have declined wrap-with-trusted
$ strongroom status
! cluster protect
$ strongroom cluster protect approve-rights --decline $ADMINS
2> approve-rights is on, so it can't be declined.
[exit 1]

# A repeated decision needs no approvals. A declined protection can still be accepted.
$ strongroom cluster protect --decline $ALICE
have declined wrap-with-trusted
$ strongroom cluster protect --yes $ADMINS
! now has
$ strongroom cluster protect wrap-with-trusted --yes $ADMINS
now has wrap-with-trusted
$ strongroom cluster protect $ALICE
has wrap-with-trusted, named-approvals, approve-rights
