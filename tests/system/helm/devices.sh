#!/usr/bin/env bash
# Runs the chart with a TPM, a PKCS#11 device and backups in S3, and replaces its pods one by one. Run it with: ./test helm-devices
. "$(dirname "$0")/cluster.sh"

device=$ENGINE/claims/device
mkdir -p "$device"/{tokens,tpm} minio/{data,certs}
with_device=(--set "image=$IMAGE" --set 'extraVolumes[0].name=device,extraVolumes[0].persistentVolumeClaim.claimName=device'
    --set 'extraVolumeMounts[0].name=device,extraVolumeMounts[0].mountPath=/device')

say "One pod with a TPM and a passphrase"
in_background swtpm socket --tpm2 --tpmstate "dir=$device/tpm" --server "type=unixio,path=$device/s,uid=999" --ctrl "type=unixio,path=$device/s.ctrl,uid=999" \
    --flags not-need-init,startup-clear 2>tpm.log
mkdir tpm && cd tpm
helm install strongroom2 "$CHART" "${with_device[@]}" --set replicas=1,rootOfTrust.kind=tpm2+passphrase,rootOfTrust.tpm=swtpm:path=/device/s
start_pods strongroom2-hsm-0
ceremony --name strongroom2 create
encrypt strongroom2-hsm-0
kill_pods strongroom2-hsm-0
start_pods strongroom2-hsm-0
decrypts strongroom2-hsm-0
shows tpm2 in_pod strongroom2-hsm-0 strongroom status --json
kill_pods strongroom2-hsm-0
cd ..

say "Three pods with a PKCS#11 device, and an S3 server with a private CA (after $SECONDS s)"
cp -L /usr/lib/softhsm/libsofthsm2.so "$device"
export SOFTHSM2_CONF=$device/softhsm.conf
echo "directories.tokendir = $device/tokens" >"$SOFTHSM2_CONF"
softhsm2-util --init-token --free --label root --so-pin 12345678 --pin 87654321
pkcs11-tool --module "$device/libsofthsm2.so" --login --pin 87654321 --keypairgen --key-type rsa:2048 --id 01 --usage-decrypt
echo "directories.tokendir = /device/tokens" >"$SOFTHSM2_CONF"
(umask 077 && echo SOFTHSM2_CONF=/device/softhsm.conf >"$device/key.env" && echo 87654321 >"$device/pin")
chown -R 999 "$device"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=s3 -addext "subjectAltName=IP:$DNS" \
    -keyout minio/certs/private.key -out minio/certs/public.crt
mkdir minio/data/vault
in_background env MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret MINIO_UPDATE=off MINIO_BROWSER=off \
    minio server --address "$DNS:9000" --certs-dir minio/certs minio/data >minio.log 2>&1
printf '%s\n' '[default]' 'aws_access_key_id = root' 'aws_secret_access_key = root-secret' >credentials
kubectl create secret generic s3 --from-file credentials,ca.crt=minio/certs/public.crt

helm install strongroom "$CHART" "${with_device[@]}" --set rootOfTrust.kind=pkcs11,rootOfTrust.externalKeyEnv=/device/key.env \
    --set 'rootOfTrust.externalKey=pkcs11:token=root;id=%01?module-path=/device/libsofthsm2.so&pin-source=/device/pin' \
    --set "backups.s3.location=s3://vault/site,backups.s3.endpoint=https://$DNS:9000,backups.s3.secret=s3,backups.s3.privateCa=true"
start_pods "${members[@]}" "${hsms[@]}" &
ceremony create
encrypt "${hsms[0]}"

say "New certificates for etcd, and a rolling upgrade (after $SECONDS s)"
kubectl delete secret strongroom-etcd-{member,client}
ceremony join
helm upgrade strongroom "$CHART" --reset-then-reuse-values --set 'extraEnv[0].name=UPGRADED,extraEnv[0].value=indeed'
for i in 2 1 0; do
    kill_pods "${hsms[i]}" "${members[i]}"
    decrypts "${hsms[i - 1]}"
    start_pods "${members[i]}" "${hsms[i]}"
    await_ready "${hsms[i]}"
    shows indeed in_pod "${hsms[i]}" printenv UPGRADED
done

say "A pod that joined makes the backup, and all volumes are lost (after $SECONDS s)"
encrypt "${hsms[2]}"
in_pod "${hsms[2]}" strongroom backup --region xx-central-1
kill_pods "${hsms[@]}" "${members[@]}"
rm -r "$ENGINE"/claims/data-*
start_pods "${members[@]}" "${hsms[@]}"
ceremony restore
decrypts "${hsms[@]}"
say "Done"
