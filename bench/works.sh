# shellcheck shell=bash disable=SC2154
# The loads of `against` and `call-counts`, which set $root, $work and $seconds. Call the functions through `at`.
around=() # a command that runs the load generator

at() { (cd "$work/$1" && . ./env && "${@:2}"); } # at QUICKSTART COMMAND…

pkcs11() { "${around[@]}" "$root/bench/load/load" --module "$STRONGROOM_PKCS11_MODULE" --token "$STRONGROOM_TOKEN_LABEL" --pin "$STRONGROOM_PIN" --seconds "$seconds" "$@"; }
kms() { "${around[@]}" "$root/bench/load/kms" --ca "$AWS_CA_BUNDLE" "$@"; }
kms_host() { local url=${AWS_ENDPOINT_URL_KMS#https://}; echo "${url%/}"; }

prepare_servers() {
    echo '{}' >create
    kms --host "$(kms_host)" --operation CreateKey --bodies create --connections 1 | jq -c '{KeyId: .KeyMetadata.KeyId, Plaintext: ("a" * 32 | @base64)}' >kms.requests
    cloudhsm-cli key generate-symmetric aes --label measured --key-length-bytes 32 --attributes encrypt=true decrypt=true
    strongroom xks enable --listen "$(kms_host | cut -d : -f 1):8443" --certificate endpoint/server.crt --certificate-key endpoint/server.key \
        --hsm-user crypto_user --password-file customer/crypto_user.password
    strongroom xks key-store create --hsm-key measured >xks.json
    jq -cn '{requestMetadata: {awsPrincipalArn: "arn:aws:iam::123456789012:user/alice", kmsOperation: "Encrypt", kmsRequestId: "1",
        kmsKeyArn: "arn:aws:kms:xx-central-1:123456789012:key/1"}, encryptionAlgorithm: "AES_GCM", plaintext: ("a" * 300 | @base64)}' >xks.requests
}

prepare_tls() { jq '.clusters[0].options.disable_local_socket = true' "$STRONGROOM_PKCS11_CONFIG" >tls.json; }

measure() { # measure WORK CALLERS TLS|local
    [ "$3" = local ] || export STRONGROOM_PKCS11_CONFIG=$PWD/tls.json
    case $1 in
        p256-sign) pkcs11 --work "$1" --threads "$2" ;;
        aes-gcm-*) pkcs11 --work aes-gcm --size "${1##*-}" --threads "$2" ;;
        kms-encrypt) kms --host "$(kms_host)" --operation Encrypt --bodies kms.requests --connections "$2" --seconds "$seconds" ;;
        xks-encrypt)
            AWS_ACCESS_KEY_ID=$(jq -r '.[].AccessKeyId?' xks.json) AWS_SECRET_ACCESS_KEY=$(jq -r '.[].RawSecretAccessKey?' xks.json) \
                kms --host "$(kms_host | cut -d : -f 1):8443" --service kms-xks-proxy --path /kms/xks/v1/keys/measured/encrypt \
                --operation encrypt --bodies xks.requests --connections "$2" --seconds "$seconds"
            ;;
    esac
}
