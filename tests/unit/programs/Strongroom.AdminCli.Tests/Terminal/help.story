$ strongroom help hsm zeroize
Destroy an HSM's root key at once
--reason
$ strongroom help hsm zeroise
2> Did you mean: strongroom hsm zeroize
! --reason
[exit 1]
$ strongroom version --json
"version":
$ strongroom completion bash
complete
$ strongroom completion zsh
compdef
$ strongroom completion fish
complete -c strongroom
$ strongroom version
! "version"
$ strongroom help vault token
Example: strongroom vault token create db1

# The words of an @FILE are arranged like typed ones.
$ printf '%s\n' --dir $STRONGROOM_DIR quorum show > words
$ strongroom @words
These admins can approve
$ strongroom help hsm delete
Example: strongroom hsm delete
