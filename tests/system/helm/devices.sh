#!/usr/bin/env bash
# devices.sh [PART…]: runs the chart with a TPM, shares, a PKCS#11 device and backups in S3. Run it with: ./test helm-devices
# shellcheck source-path=SCRIPTDIR disable=SC2034,SC2154 # frame.sh and the manual's commands share the variables
. "$(dirname "$0")/cluster.sh"

device=$work/device
with_device=(--set "image=$IMAGE" --set 'extraVolumes[0].name=device,extraVolumes[0].persistentVolumeClaim.claimName=device'
    --set 'extraVolumeMounts[0].name=device,extraVolumeMounts[0].mountPath=/device')

create_device() {
    [ -d "$device" ] || shared_claim device
    mkdir -p "$device"/{tokens,tpm}
}

tpm() {
    create_device
    in_background swtpm socket --tpm2 --tpmstate "dir=$device/tpm" --server "type=unixio,path=$device/s,uid=999" --ctrl "type=unixio,path=$device/s.ctrl,uid=999" \
        --flags not-need-init,startup-clear 2>tpm.log
    mkdir tpm
    cd tpm || exit
    helm install strongroom2 "$CHART" "${with_device[@]}" --set replicas=1,backups.none=true,rootOfTrust.kind=tpm2+passphrase,rootOfTrust.tpm=swtpm:path=/device/s
    ceremony --name strongroom2 create
    encrypt strongroom2-hsm-0
    kill_pods strongroom2-hsm-0
    decrypts strongroom2-hsm-0
    shows tpm2 in_pod strongroom2-hsm-0 strongroom status --json
    helm uninstall strongroom2
}

offline_shares() {
    mkdir -p offline/vault/shares
    "$repository/artifacts/strongroom/strongroom" shares create --out holders --threshold 2 --holders ana,ben,cem
    cp holders/share-set.json offline/vault/shares
    cd offline || exit
    helm install strongroom3 "$CHART" --set "image=$IMAGE,backups.none=true,rootOfTrust.kind=shares"
    SHARES=$(tail --quiet --lines 1 ../holders/share-*{ana,ben}*.txt) at_terminal "$CHART/ceremony" --name strongroom3 --as alice --as bob create
    encrypt strongroom3-hsm-0
    decrypts strongroom3-hsm-{1,2}
    [ "$(ls vault/shares)" = share-set.json ] || fail "The ceremony has generated shares."
    cmp {../holders,vault/shares}/share-set.json
    helm uninstall strongroom3
}

create_pkcs11_key() {
    create_device
    cp -L /usr/lib/softhsm/libsofthsm2.so "$device"
    export SOFTHSM2_CONF=$device/softhsm.conf
    echo "directories.tokendir = $device/tokens" >"$SOFTHSM2_CONF"
    softhsm2-util --init-token --free --label root --so-pin 12345678 --pin 87654321
    pkcs11-tool --module "$device/libsofthsm2.so" --login --pin 87654321 --keypairgen --key-type rsa:2048 --id 01 --usage-decrypt
    echo "directories.tokendir = /device/tokens" >"$SOFTHSM2_CONF"
    (umask 077 && echo SOFTHSM2_CONF=/device/softhsm.conf >"$device/key.env" && echo 87654321 >"$device/pin")
    chown -R 999 "$device"
}

# The server has a private CA.
start_s3() {
    mkdir -p minio/{data,certs}
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=s3 -addext "subjectAltName=IP:10.0.0.1" \
        -keyout minio/certs/private.key -out minio/certs/public.crt
    mkdir minio/data/vault
    in_background env MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret MINIO_UPDATE=off MINIO_BROWSER=off \
        minio server --address "10.0.0.1:9000" --certs-dir minio/certs minio/data >minio.log 2>&1
    printf '%s\n' '[default]' 'aws_access_key_id = root' 'aws_secret_access_key = root-secret' >credentials
    kubectl create secret generic s3 --from-file credentials,ca.crt=minio/certs/public.crt
}

pkcs11_and_s3() {
    create_pkcs11_key
    start_s3
    helm install strongroom "$CHART" "${with_device[@]}" --set rootOfTrust.kind=pkcs11,rootOfTrust.externalKeyEnv=/device/key.env \
        --set 'rootOfTrust.externalKey=pkcs11:token=root;id=%01?module-path=/device/libsofthsm2.so&pin-source=/device/pin' \
        --set "backups.s3.location=s3://vault/site,backups.s3.endpoint=https://10.0.0.1:9000,backups.s3.secret=s3,backups.s3.privateCa=true"
    ceremony create
    encrypt "${hsms[0]}"

    say "New certificates for etcd, and a rolling upgrade (after $SECONDS s)"
    kubectl delete secret strongroom-etcd-{member,client}
    ceremony join
    change_values --set 'extraEnv[0].name=UPGRADED,extraEnv[0].value=indeed'
    follow "Restart etcd"
    kubectl rollout status --timeout 10m statefulset/strongroom-hsm
    for pod in "${hsms[@]}"; do shows indeed in_pod "$pod" printenv UPGRADED; done
    decrypts "${hsms[@]}"

    say "A pod that joined makes the backup, and all volumes are lost (after $SECONDS s)"
    encrypt "${hsms[2]}"
    in_pod "${hsms[2]}" strongroom backup create --region xx-central-1
    kubectl delete pvc --wait=false --selector app.kubernetes.io/instance=strongroom
    kill_pods "${hsms[@]}" "${members[@]}"
    ceremony restore
    decrypts "${hsms[@]}"
}

[ $# -gt 0 ] || set -- tpm offline_shares pkcs11_and_s3
run_parts "$@"
