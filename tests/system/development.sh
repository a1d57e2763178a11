#!/usr/bin/env bash
# Tests `strongroom dev` with real clients. It runs in a network of its own, because it uses the fixed port 4566.
set -u
[ -n "${IN_OWN_NETWORK:-}" ] || IN_OWN_NETWORK=1 exec unshare --net "$0"
ip link set lo up
root=$(readlink -f "$(dirname "$0")/../..")
# shellcheck source=tests/system/debian/check.sh
. "$root/tests/system/debian/check.sh"
# shellcheck source=tests/system/expect.sh
. "$root/tests/system/expect.sh"
work=$(mktemp -d) && cd "$work" || exit 1
trap 'strongroom stop --dir "$work/other" >/dev/null; rm -rf "$work"' EXIT
export PATH=$root/artifacts/strongroom:$PATH AWS_EC2_METADATA_DISABLED=true no_proxy='*' PYTHONDONTWRITEBYTECODE=1
url=http://localhost:4566
projects=$root/tests/system/development
pytest=(/usr/bin/python3 -m pytest -q -p no:cacheprovider)
exec </dev/null # No command may ask.
set -m # each job gets a process group, as in a terminal

start() { # OPTION…: sets pid and dir
    local line
    rm -f ready && mkfifo ready
    env --default-signal=INT strongroom dev "$@" >ready </dev/null &
    pid=$!
    read -r line <ready && echo "$line" && dir=${line##* } && dir=${dir%/env}
}
stop() { kill -INT -- "-$pid" && wait "$pid" && ! pgrep -f "$dir/"; } # as Ctrl-C does
as() { AWS_ACCESS_KEY_ID=$1 AWS_SECRET_ACCESS_KEY=$2 aws --endpoint-url $url --region eu-west-1 --output text "${@:3}"; }
unsigned() { curl -sS $url -H "X-Amz-Target: TrentService.$1" -H 'Content-Type: application/x-amz-json-1.1' -d '{}'; }
status_of() { curl -s -o /dev/null -w '%{http_code}' "$url/_strongroom/$1" "${@:2}"; }
manual() { commands use/tests "$1" "${2:-1}" >block && bash -eu block; }

shows_mode() {
    strongroom status --dir "$dir" | grep 'DEVELOPMENT MODE' && strongroom status --dir "$dir" --json | grep '"is_development": *true' &&
        strongroom doctor --dir "$dir" 2>&1 | grep 'DEVELOPMENT MODE' && curl -fsS "$url"/_{strongroom,localstack,floci}/health | grep '"mode":"development"'
}

# The client has a network of its own, in which another port leads to 4566. The address that the HSM announces does not exist there.
published_port() {
    socat UNIX-LISTEN:engine,fork TCP:127.0.0.1:4566 &
    local engine=$!
    commands use/tests "Reach the HSM" 1 | sed s/4566/32768/ >block &&
        STRONGROOM_PKCS11_MODULE=$root/artifacts/strongroom/libstrongroom_pkcs11.so unshare --net --pid --fork --mount-proc bash -euc '
            ip link set lo up
            socat TCP-LISTEN:32768,bind=127.0.0.1,fork UNIX-CONNECT:engine &
            curl -fs --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:32768/healthz
            . ./block
            STRONGROOM_CLI_CONFIG=$STRONGROOM_PKCS11_CONFIG cloudhsm-cli user list | grep crypto_user'
    local code=$?
    kill $engine
    return $code
}

# MongoDB's drivers always use TLS. socat passes the last client's ClientHello on in parts.
serves_https() {
    local key
    manual "Connect with HTTPS" && key=$(unsigned CreateKey | jq -r .KeyMetadata.Arn) &&
        AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test MONGOCRYPT_CA=ca.crt \
            /usr/bin/python3 "$root/tests/support/clients/mongocrypt.py" 127.0.0.1:4566 us-east-1 "$key" || return
    socat -b 100 TCP-LISTEN:4567,bind=127.0.0.1 TCP:127.0.0.1:4566,nodelay &
    curl -fsS --retry 60 --retry-delay 1 --retry-connrefused --cacert ca.crt https://localhost:4567/_strongroom/health && wait $!
}

roles() {
    local id secret token
    echo '{"Statement":{"Effect":"Allow","Principal":{"AWS":"000000000000"},"Action":"sts:AssumeRole"}}' >trust.json
    strongroom iam role create --dir "$dir" reader --trust-policy-file trust.json || return
    read -r id secret token < <(AWS_SESSION_TOKEN=testing as testing testing sts assume-role --role-arn arn:aws:iam::000000000000:role/reader \
        --role-session-name test --query 'Credentials.[AccessKeyId,SecretAccessKey,SessionToken]')
    AWS_SESSION_TOKEN=$token refused AccessDenied as "$id" "$secret" kms list-keys
}

new_cluster() {
    local cluster
    cluster=$(as test test cloudhsmv2 create-cluster --hsm-type hsm2m.medium --mode FIPS --subnet-ids subnet-0000000a --query Cluster.ClusterId) &&
        [[ $cluster == cluster-devonly* ]] && as test test cloudhsmv2 create-hsm --cluster-id "$cluster" --availability-zone eu-west-1a &&
        eventually bash -c "strongroom status --dir $dir | grep -w uninitialized"
}

wrong_requests() {
    local query
    for query in days=-1 days=NaN days=1e99 hours=1 'days=1&hours=1'; do [ "$(status_of "clock?$query" -X POST)" = 400 ] || return; done
    [ "$(status_of state/reset) $(status_of state/reset -X POST -H 'Origin: http://page.example') $(status_of 'users/a%20b' -X POST)" = "404 403 400" ]
}

killed_run_is_cleaned_up() {
    start && kill -KILL "$pid" || return
    wait "$pid"
    eventually bash -c "! pgrep -f '$dir/[h]sms'" && [ -e "$dir" ] && strongroom dev -- true && [ ! -e "$dir" ]
}

keeps_data() {
    KMS_ACCOUNT_ID=111122223333 STRONGROOM_DEV_REGION=eu-west-2 start --dir kept --pin app:another-password &&
        unsigned CreateKey && status_of 'clock?days=30000' -X POST && refused 'Another `strongroom dev`' strongroom dev --dir kept --port 0 &&
        kill -KILL "$pid" && eventually bash -c "! pgrep -f '$dir/[h]sms'" && refused 'keeps its account' strongroom dev --dir kept --account 000000000000 &&
        start --dir kept && unsigned ListKeys | grep eu-west-2:111122223333 && curl -s $url/_strongroom/health | grep '"time":"21' &&
        sh -c '. kept/env && [ "$CLOUDHSM_PIN" = app:another-password ] && cloudhsm-cli key list'
}

stays_development() {
    strongroom backup create --dir kept --out dev.backup && refused 'development mode' strongroom root-of-trust set passphrase --dir kept &&
        strongroom stop --dir kept && wait "$pid" && rm kept/development.json &&
        refused 'development mode' strongroom up --dir kept && refused 'development mode' strongroom quickstart --dir kept &&
        refused 'development mode' strongroom init --dir kept &&
        refused 'made in development mode' strongroom restore --dir restored --ceremony kept/ceremony --backup dev.backup --root-key kept/hsms/*/root.key
}

stays_production() {
    strongroom quickstart --dir other >/dev/null && refused "can't be changed" strongroom dev --dir other && cp marker other/development.json &&
        refused "can't be changed" strongroom dev --dir other &&
        refused UnrecognizedClient sh -c '. other/env && AWS_ACCESS_KEY_ID=test aws kms list-keys' &&
        refused PIN_ sh -c '. other/env && pkcs11-tool --module "$STRONGROOM_PKCS11_MODULE" --login --pin "${STRONGROOM_PIN#*:}" -O' &&
        sh -c '. other/env && curl -s --cacert "$AWS_CA_BUNDLE" -H "X-Amz-Target: TrentService.ListKeys" -d {} "$AWS_ENDPOINT_URL"' | grep MissingAuthentication
}

# The paths of the sockets in this folder don't fit into sun_path.
local_kms() {
    local data
    data=$work/$(printf %080d 0)
    PORT=8080 KMS_ACCOUNT_ID=999999999 KMS_REGION=eu-west-2 KMS_SEED_PATH=$projects/local-kms/seed.yaml KMS_DATA_PATH=$data start &&
        sh "$projects/local-kms/client.sh" && stop &&
        KMS_DATA_PATH=$data strongroom dev --port 8080 -- sh "$projects/local-kms/client.sh"
}

# Here aws only prints its arguments.
own_endpoints() {
    mkdir -p fake && ln -sf /bin/echo fake/aws && PATH=$work/fake:$PATH AWS_ENDPOINT_URL=http://127.0.0.1:9 AWS_CA_BUNDLE=mine strongroom dev --endpoints own -- bash -ec '
        [ "$AWS_CA_BUNDLE" = mine ]
        aws --region s3 --debug kms list-keys | grep -F "$AWS_ENDPOINT_URL_KMS "
        aws s3 cp kms a | grep -F "http://127.0.0.1:9 "
        yes | true; [ "${PIPESTATUS[0]}" = 141 ]'
}

kms_endpoint() {
    PATH=$work/fake:$PATH strongroom dev --endpoints kms -- bash -ec '
        [ "${!AWS_ENDPOINT_URL*}" = AWS_ENDPOINT_URL_KMS ]
        aws kms list-keys | grep -F "$AWS_ENDPOINT_URL_KMS "
        [ "$(aws iam list-roles)" = "iam list-roles" ]'
}

in_container() { STRONGROOM_DIR=$work/kept STRONGROOM_DEV_ADDRESS=127.0.0.1 sh "$root/packaging/container-start" dev "$@"; }
without_locked_memory() (ulimit -l 0 && setpriv --bounding-set -ipc_lock strongroom "$@")

check "it starts" start
check "any access key and region work" eval 'manual "Start it" 2 | grep eu-west-1:000000000000'
check "every status shows the mode" shows_mode
check "a taken port is refused" refused "Choose another --port" strongroom dev
check "a command gets another port, and its exit code is returned" eval 'strongroom dev -- sh -c "[ \$AWS_ENDPOINT_URL != http://127.0.0.1:4566 ] && exit 42"; [ $? = 42 ]'
check "the example for pytest and a project for SoftHSM pass, without locked memory" \
    without_locked_memory dev --pin 1234 --token-label tests -- "${pytest[@]}" "$root/examples/tests" "$projects"
check "a project for LocalStack works" sh "$projects/localstack/init.sh"
check "other services keep their endpoint, and commands get SIGPIPE" own_endpoints
check "IAM and STS can keep their endpoint too" kms_endpoint
check "a command keeps the machine's CAs" env -u SSL_CERT_DIR SSL_CERT_FILE=mine strongroom dev -- sh -c '[ "$SSL_CERT_FILE ${SSL_CERT_DIR-unset}" = "mine unset" ]'
check "it can't be a key partner" eval 'echo password >password && refused "development mode" strongroom kms address export --dir "$dir" --out address --as-password-file password'
check "the lines for SoftHSM's users work" manual "From SoftHSM"
check "the lines for LocalStack's users work" manual "From LocalStack"
check "the HSM works through a published port" published_port
check "the same port serves HTTPS" serves_https
check "the session of a role is checked" roles
check "the CloudHSM API creates clusters" new_cluster
check "wrong requests are refused" wrong_requests
check "a killed HSM is started again" eval 'pkill -KILL -P "$pid" && eventually bash -c "strongroom status --dir $dir | grep -w active && curl -fs $url/_strongroom/health"'
check "the paths for tests work, and a reset keeps other files" eval 'touch "$dir/mine" && manual "Control it" && unsigned ListKeys | grep -F "[]" && ls "$dir/mine"'
check "HTTPS has the certificate of the new cluster" manual "Connect with HTTPS"
check "Ctrl-C removes everything" eval 'cp "$dir/development.json" marker && stop && [ ! -e "$dir" ]'
check "SIGTERM reaches the command" eval 'strongroom dev -- sh -c "kill \$PPID; exec sleep 600"; [ $? = 143 ]'
check "the next start deletes the temporary folder of a killed run" killed_run_is_cleaned_up
check "a project for local-kms works" local_kms
check "--dir keeps keys, values and the clock, even after kill -9" keeps_data
check "a container's start without --dir leaves them" eval 'stop && cp kept/strongroom.json before && in_container -- true && cmp before kept/strongroom.json'
check "--reset deletes them" eval 'start --dir kept --reset && unsigned ListKeys | grep -F "[]"'
check "it can't become another deployment" stays_development
check "another deployment can't get the mode, and refuses unknown access keys" stays_production
finish
