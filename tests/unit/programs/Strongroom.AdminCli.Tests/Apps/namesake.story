# Approvals for an application don't count for a later one of the same name.
$ strongroom app create reborn --out first.bundle $ADMINS
$ strongroom app rotate reborn --out rotated.bundle $ADMIN
2> code {CODE})
[exit 1]
$ strongroom approve --key $SAFE/alice.key --request $CODE
$ strongroom approve --key $SAFE/admin.key --request $CODE
$ strongroom app delete reborn --yes $ADMINS
$ strongroom app create reborn --out second.bundle $ADMINS
$ strongroom app rotate reborn --out rotated.bundle $ADMIN
2> code $CODE)
[exit 1]
$ test ! -e rotated.bundle

# The admins can approve it for the new application.
$ strongroom approve --key $SAFE/alice.key --request $CODE
$ strongroom approve --key $SAFE/admin.key --request $CODE
$ strongroom app rotate reborn --out rotated.bundle $ADMIN
$ strongroom app delete reborn --yes $ADMINS
