#!/usr/bin/env bash
# Changes reach S3 without a command. Then the site is lost, and people have only what the checklist of `init` names.
# shellcheck source=tests/system/runbooks/story.sh
. "$(dirname "$0")/../story.sh"

mkdir -p s3/{data/vault,certs} site
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=s3 -addext "subjectAltName=IP:$network.9" -keyout s3/certs/private.key -out s3/certs/public.crt
cp s3/certs/public.crt site/ca.crt
printf '[default]\naws_access_key_id = root\naws_secret_access_key = root-secret\n' >site/credentials
MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret MINIO_UPDATE=off MINIO_BROWSER=off MINIO_SITE_REGION=eu-west-3 \
    minio server --address "$network.9:9000" --certs-dir s3/certs s3/data >s3/log 2>&1 &
echo $! >s3.pid
eventually curl -fsS --cacert site/ca.crt "https://$network.9:9000/minio/health/cluster"
ANSWERS='{"backups": "s3://vault/site", "s3_endpoint": "https://'$network'.9:9000", "s3_region": "eu-west-3", "s3_credentials": "site/credentials", "s3_ca": "site/ca.crt"}' set_up shares

may_lack() { strongroom status --json | jq -e ".backups[0].may_lack_changes == $1"; }
needs_backup() { # COMMAND…
    strongroom backup create --region "$AWS_REGION"
    keys_work
    may_lack false
    "$@"
    may_lack true
}

entry "Each kind of change makes a backup due, and the use of keys does not"
needs_backup approved strongroom iam access-key create --user admin
needs_backup as web key delete --filter attr.label=orders.pub
needs_backup strongroom endpoint certificate renew
echo bob-secret-2 >secrets/bob.new
needs_backup typed approved strongroom user change-password bob --role admin --as alice
replace_secret bob
STORY_PATIENCE=900 eventually eval 'sleep 15; may_lack false'

entry "Restore with the items of the checklist"
grep -F '[ ]' checklist >items
strongroom stop
mkdir safe
keep() { grep -q "$1" items && cp -a --parents "${@:2}" safe; } # WORDS-OF-THE-ITEM FILE…
keep 'passphrase of the identity CAs' secrets/roots
keep 'The shares' secrets/shares/share-[12]-*
keep 'restore needs those of 2 admins' secrets/{alice,bob}
grep -v 'The options' items | grep -oP "(?<=$work/)(vault|site)/\S*\w" | sort -u | xargs cp -a --parents -t safe
mv secrets/web web.password
rm -r srv/a vault site secrets share-set.json answers.json
cp -a safe/. .
hash -r
typed strongroom restore --dir srv/new "$(grep -oP '(?<=finds the backups: ).*' items)" --ceremony vault/roots --as alice --as bob
on new
mv web.password secrets/web
keys_work
