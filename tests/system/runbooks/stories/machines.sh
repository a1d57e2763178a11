#!/usr/bin/env bash
# Two machines with three members of etcd. Each machine is a folder with a loopback address.
# shellcheck source=tests/system/runbooks/story.sh
. "$(dirname "$0")/../story.sh"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=ca -keyout ca.key -out ca.crt
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=etcd -keyout etcd.key -out etcd.crt -CA ca.crt -CAkey ca.key \
    -addext basicConstraints=CA:false -addext "subjectAltName=IP:$network.1,IP:$network.2,IP:$network.3"
export ETCDCTL_API=3 ETCDCTL_CACERT=$work/ca.crt ETCDCTL_CERT=$work/etcd.crt ETCDCTL_KEY=$work/etcd.key
export ETCDCTL_ENDPOINTS=$network.1:2379,$network.2:2379,$network.3:2379
touch etcd # Stands for /etc/default/etcd.

start_member() {
    local settings
    mapfile -t settings <etcd
    env "${settings[@]}" setsid etcd --name "m$1" --data-dir "member$1" --pre-vote --heartbeat-interval 200 --election-timeout 2000 \
        --{listen,advertise}-client-urls="https://$network.$1:2379" --{listen,initial-advertise}-peer-urls="http://$network.$1:2380" \
        --initial-cluster "m1=http://$network.1:2380,m2=http://$network.2:2380,m3=http://$network.3:2380" \
        --client-cert-auth --trusted-ca-file ca.crt --cert-file etcd.crt --key-file etcd.key >>"member$1.log" 2>&1 </dev/null &
    echo $! >"member$1.pid"
}
stop_member() { [ ! -e "member$1.pid" ] || { kill -KILL "$(cat "member$1.pid")" && rm "member$1.pid" && flock "member$1/member/snap/db" true; }; }

# The page's commands call this function instead of the machine's systemctl.
systemctl() { [ "$*" = "restart etcd" ] && stop_member 1 && start_member 1 && ETCDCTL_ENDPOINTS=$network.1:2379 eventually etcdctl endpoint health; }
export -f systemctl start_member stop_member eventually
export network

add_machine() { # NAME
    printed_hash() { grep -oE -m 1 '[0-9a-f]{64}' out; }
    CLUSTER=$(hsm cluster) STRONGROOM_DIR=$work/srv/$1 block 1
    SHA256=$(printed_hash) block 2
    SHA256=$(printed_hash) STRONGROOM_DIR=$work/srv/$1 block 3
}

for member in 1 2 3; do start_member $member; done
eventually etcdctl endpoint health
set_up shares --store etcd
cmp vault/backups.key srv/a/regions/*/region.key

entry "Add an HSM on another machine"
add_machine b
typed strongroom hsm list
[ "$(grep -ci active out)" -eq 2 ]
on b
keys_work
eventually cmp vault/backups.key "srv/b/regions/$AWS_REGION/region.key"

entry "A KMS server is compromised"
server=$(jq -r .server srv/b/kms/kms.json)
cp "$AWS_CA_BUNDLE" stolen-ca.crt
call sts -d 'Action=GetSessionToken&Version=2011-06-15' >session
part() { grep -oP "(?<=<$1>)[^<]+" session; }
uses_session() {
    AWS_ACCESS_KEY_ID=$(part AccessKeyId) AWS_SECRET_ACCESS_KEY=$(part SecretAccessKey) \
        call sts -H "X-Amz-Security-Token: $(part SessionToken)" -d 'Action=GetCallerIdentity&Version=2011-06-15'
}
uses_session
block 1
shows "$server"
SERVER=$server block 2
eventually refused withdrawn decrypts
block 3
fingerprint=$(openssl x509 -in "$AWS_CA_BUNDLE" -noout -fingerprint -sha256 | cut -d= -f2)
shows "$fingerprint"
eventually refused InvalidClientTokenId uses_session
on a
strongroom iam user list # waits until this machine has the newest records
block 4 2>&1 | grep "CA in this file has changed"
shows "$fingerprint"
block 5
tail -n 2 out >new.keys
for machine in b a; do
    on $machine
    eventually with ./new.keys decrypts
    refused UnrecognizedClient with ./web.keys decrypts
    AWS_CA_BUNDLE=stolen-ca.crt refused certificate with ./new.keys decrypts
done
block 6
lacks "$server"

entry "Test a backup"
piped_test secrets/shares/share-[12]-*

entry "A machine is lost"
lost=$(ls srv/b/hsms) server=$(jq -r .server srv/b/kms/kms.json)
strongroom stop --dir srv/b
block 1
shows "$lost.*DEGRADED"
HSM=$lost SERVER=$server block 2
shows "kms server delete .*$server"
block 3
lacks "$lost"
keys_work

entry "Most etcd members are lost"
stop_member 1
eventually as web key generate-symmetric aes --label late --key-length-bytes 32
eventually kms CreateKey '{}'
stop_member 2
stop_member 3
eventually refused etcd strongroom status
block 1
eventually refused "is sealed" strongroom status
block 2
eventually block 3
keys_work
as web key list >out
lacks '"late"'
