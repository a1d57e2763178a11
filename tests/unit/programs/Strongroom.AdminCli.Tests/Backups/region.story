# A repository must not be inside the deployment, or contain its key. Links don't hide that.
$ mkdir -p here/repository first second third && ln -s first link && ln -s here/repository inner
$ strongroom backup repository set here/repository --dir here --region-key second.key
2> $PWD/here/repository is inside the deployment's folder
[exit 1]
$ strongroom backup repository set inner --dir here --region-key second.key
2> is inside the deployment's folder
[exit 1]
$ strongroom backup repository set first --dir here --region-key first/key
2> $PWD/first would contain the region key
[exit 1]
$ strongroom backup repository set first/ --dir here --region-key link/key
2> would contain the region key
[exit 1]
$ strongroom backup repository set link --dir here --region-key third/../first/key
2> would contain the region key
[exit 1]
$ strongroom backup repository set . --dir here --region-key /missing/key
2> would contain the region key
[exit 1]
$ test ! -e first/key -a ! -e second.key

# A repository needs no cluster.
$ strongroom backup repository set first --region eu-west-3 --dir here --region-key first.key
ok eu-west-3 has its backups in $PWD/first
$PWD/first.key is new.
! Each machine copies

# Without a region, the command replaces the repository that is in use.
$ cp first.key second.key
$ strongroom backup repository set second --dir here --region-key second.key
ok eu-west-3 has its backups in $PWD/second
2> Each machine copies its backups and the logs in the background.
! is new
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
