# A repository needs no cluster. It is of little use inside the deployment, or beside its key.
$ mkdir -p here/repository second third
$ strongroom backup repository set here/repository --region eu-west-3 --dir here --region-key here/repository/key
ok eu-west-3 has its backups in $PWD/here/repository
$PWD/here/repository/key is new.
2> $PWD/here/repository/key is in the repository
2> $PWD/here/repository is in the deployment's folder.
! Each machine copies

# Without a region, the command replaces the repository that is in use.
$ cp here/repository/key second.key
$ strongroom backup repository set second --dir here --region-key second.key
ok eu-west-3 has its backups in $PWD/second
2> Each machine copies its backups and the logs in the background.
! is new
! is in the repository
! is in the deployment's folder
$ strongroom backup repository set third --region us-east-2 --dir here --region-key second.key
$ strongroom backup repository list --dir here
eu-west-3 $PWD/second
us-east-2 $PWD/third
2> Keep the former repository of eu-west-3 and its key: this machine has not copied the logs yet.
2> Keep the former repository of us-east-2
$ strongroom backup repository list --dir here --json
"region": "eu-west-3", "backups": "$PWD/second"

# A refused command has created no key.
$ strongroom backup repository set second --dir here --region-key missing/key
2> There is no folder $PWD/missing for the new key.
! is new
[exit 1]

$ strongroom backup repository expire --region us-east-2 --dir here --cluster cluster-abcdefghijk --keep-days 3651
2> not for 3651.
[exit 1]
$ strongroom backup repository expire --region us-east-2 --dir here --cluster cluster-abcdefghijk
2> no backup of cluster-abcdefghijk that another deployment has put into the repository of us-east-2.
[exit 1]
$ strongroom backup repository keep --region us-east-2 --dir here --cluster cluster-abcdefghijk
2> no backup of cluster-abcdefghijk that another deployment has put into the repository of us-east-2.
[exit 1]
$ strongroom backup list --repository third
2> $PWD/third has no backups.
2> Check its name
[exit 1]
$ strongroom backup prune --repository third --keep-log-days 0
2> Logs can be kept for 1 to 36500 days, not for 0.
[exit 1]
