#!/usr/bin/env bash
# `strongroom backup verify` with a file and with a TPM, and when it fails or is interrupted.
# shellcheck source=tests/system/runbooks/story.sh
. "$(dirname "$0")/../story.sh"
set_up file

entry "Test a backup"
no_process() { ! pgrep -f -- "--state $work/srv/a/backup-test/"; }
nothing_left() { no_process && [ ! -e srv/a/backup-test ]; }
fails() { refused "$@" && nothing_left; }
back_up() { newest=$(strongroom backup create --region "$AWS_REGION" --json | jq -r .file); }

strongroom backup create --out older.backup
as web key generate-symmetric aes --label data --key-length-bytes 32 --attributes encrypt=true >/dev/null
back_up
before=$(hsm epoch && hsm pid)
block 1
shows "${newest:(-25):18}.* passed"
shows "web has encrypted"
shows "KMS has used arn:"
nothing_left
[ "$(hsm epoch && hsm pid)" = "$before" ]

fails "--hsm-user NAME" strongroom backup verify
fails "unknown option --out" strongroom backup verify --out file
fails "each admin" typed strongroom backup verify --as alice --hsm-user web
fails password typed strongroom backup verify --as alice --as bob --hsm-user web --password-file secrets/bob
strongroom ceremony create --out other-roots --no-passphrase
fails "have not certified" strongroom backup verify --ceremony other-roots
truncate --size -1 "$newest"
fails "was not restored" piped_test
cp older.backup "$newest"
fails "another backup" piped_test
rm "$newest"
fails "cannot fetch" piped_test
strongroom backup create --without-kms --out "$newest"
fails "not contain the cluster's KMS" piped_test

block 2
[ "$(jq -c '[.. | objects | .restores // .tested // empty]' evidence/evidence.json)" = '[1,"cluster","kms"]' ]
[ "$(jq '[.. | objects | .failed_test // empty] | length' evidence/evidence.json)" = 6 ]
/usr/bin/python3 evidence/verify-logs.py vault/roots/owner-root.crt

mkdir tpm
swtpm socket --tpm2 --tpmstate dir=tpm --server "type=unixio,path=$work/tpm/s" --ctrl "type=unixio,path=$work/tpm/s.ctrl" --flags not-need-init,startup-clear 2>tpm.log &
echo $! >tpm.pid
eventually test -S tpm/s.ctrl
mv srv/a/backup-keys vault
typed strongroom root-of-trust set tpm2 --tpm "swtpm:path=$work/tpm/s" --share-set share-set.json 2>&1 | tee said
grep "keeps the earlier root.key" said
back_up
handles() { tpm2_getcap -T "swtpm:path=$work/tpm/s" handles-persistent && tpm2_getcap -T "swtpm:path=$work/tpm/s" handles-nv-index; }
before=$(handles)

# Each signal arrives while the command waits for the shares.
mkfifo input
exec 3<>input
for signal in INT KILL; do
    cat secrets/{roots,alice,bob,web} >&3
    env --default-signal=INT strongroom backup verify --as alice --as bob --hsm-user web <input 3>&- &
    eventually pgrep -f "restore --state $work/srv/a/backup-test/"
    [ $signal = KILL ] || refused "another backup test" piped_test
    kill -$signal $!
    if wait $!; then false; fi
    [ $signal = KILL ] || nothing_left
done
eventually test ! -e srv/a/backup-test
nothing_left
piped_test secrets/shares/share-[12]-*
nothing_left
[ "$(handles)" = "$before" ]
keys_work
