#!/usr/bin/env bash
# OpenTofu sets up a role for a Kubernetes service account, and boto3 decrypts with its token. Calls of IAM and STS go to a, and those of the KMS to b.
# shellcheck source=tests/system/machines/site.sh
. "$(dirname "$0")/../site.sh"

issuer=https://127.0.0.9:6443
clients=(AWS_EC2_METADATA_DISABLED=true AWS_CA_BUNDLE=/srv/site/endpoint-ca.crt "AWS_DEFAULT_REGION=$region" AWS_STS_REGIONAL_ENDPOINTS=regional
    AWS_ENDPOINT_URL{,_STS}"=https://${address[a]}:2226" "AWS_ENDPOINT_URL_KMS=https://${address[b]}:2226")
tf() {
    env "${clients[@]}" CHECKPOINT_DISABLE=1 TF_INPUT=0 TF_CLI_ARGS=-no-color AWS_ACCESS_KEY_ID="$(cut -d : -f 1 admin.key)" AWS_SECRET_ACCESS_KEY="$(cut -d : -f 2 admin.key)" \
        TF_VAR_issuer=$issuer TF_VAR_thumbprint="$(openssl x509 -in all.crt -outform der | sha1sum | cut -c -40)" tofu "$@"
}
kube() { curl -sS --fail-with-body --cacert ca.crt --oauth2-bearer story "$issuer/$1" "${@:2}"; } # PATH [OPTION-OF-CURL…]
pod() { # SERVICE-ACCOUNT
    kube "api/v1/namespaces/default/serviceaccounts/$1/token" --json '{"spec": {"audiences": ["strongroom"]}}' | jq -er .status.token >"$1.token" &&
        env "${clients[@]}" AWS_DATA_PATH=/srv/site/data AWS_ROLE_ARN="$role" AWS_WEB_IDENTITY_TOKEN_FILE="$1.token" /usr/bin/python3 "$here/pod.py"
}

# Debian's boto3 is older than AWS_ENDPOINT_URL, so it gets the addresses from its table of endpoints.
mkdir data
jq -n --arg r $region --arg a "${address[a]}:2226" --arg b "${address[b]}:2226" '{version: 3, partitions: [{partition: "aws", dnsSuffix: "invalid", regions: {($r): {}},
    defaults: {protocols: ["https"], signatureVersions: ["v4"]}, services: {sts: {endpoints: {($r): {hostname: $a}}}, kms: {endpoints: {($r): {hostname: $b}}}}}]}' >data/endpoints.json

first_machine
join b
refused 'IAM API is off' signed a iam admin -d 'Version=2010-05-08&Action=ListRoles'
eventually on b iam api enable
on a iam api show | grep user/admin

echo "== OpenTofu creates the resources"
cp "$here/../../../examples/terraform/workloads/main.tf" .
tf init -plugin-dir="$here/../../../artifacts/conda/terraform-provider-aws/plugins"
openssl genrsa -out accounts.key 2048
echo story,story,1,system:masters >tokens.csv
kube-apiserver --etcd-servers https://127.0.0.9:2379 --etcd-cafile ca.crt --etcd-certfile all.crt --etcd-keyfile all.key \
    --{bind,advertise}-address=127.0.0.9 --endpoint-reconciler-type none --tls-cert-file all.crt --tls-private-key-file all.key \
    --token-auth-file tokens.csv --authorization-mode RBAC --service-cluster-ip-range 10.0.0.0/24 \
    --service-account-issuer $issuer --service-account-{,signing-}key-file=accounts.key >apiserver.log 2>&1 &
apiserver=$!
trap 'kill -9 $apiserver || true; stop_all' EXIT
tf apply -auto-approve
tf plan -detailed-exitcode
role=$(jq -r .outputs.role.value terraform.tfstate)
kms b admin Encrypt "$(jq '{KeyId: .outputs.key.value, Plaintext: "b3JkZXJz"}' terraform.tfstate)" >ciphertext

echo "== only the trusted service account decrypts"
eventually kube readyz
eventually kube api/v1/namespaces/default
for name in orders other; do kube api/v1/namespaces/default/serviceaccounts --json "{\"metadata\": {\"name\": \"$name\"}}"; done
kube apis/rbac.authorization.k8s.io/v1/clusterrolebindings --json '{"metadata": {"name": "discovery"},
    "roleRef": {"kind": "ClusterRole", "name": "system:service-account-issuer-discovery"}, "subjects": [{"kind": "Group", "name": "system:unauthenticated"}]}'
eventually curl -sSf --cacert ca.crt $issuer/openid/v1/jwks -o keys.json
pod orders
on a iam provider put --issuer $issuer --audience strongroom --ca ca.crt
refused AccessDenied pod other
on a iam provider put --issuer $issuer --audience strongroom --keys keys.json
on b iam provider put --issuer $issuer --audience strongroom --audience other
pod orders
on b iam provider list | grep stored
on b iam provider put --issuer $issuer --audience strongroom --system-cas
if on a iam provider list | grep stored; then false; fi

on a trail list --json --lines 999 >log
jq -es 'any(.userIdentity.userName == "system:serviceaccount:default:other" and (.errorMessage | test("requires that 127.0.0.9:6443:sub is")))
    and any(.userIdentity.type == "WebIdentityUser" and .responseElements.credentials) and any(.eventSource == "iam.amazonaws.com" and .eventName == "CreateRole")' log
if grep -F -e "$(cut -d . -f 3 other.token)" -e "$(jq -r '.resources[].instances[].attributes.secret // empty' terraform.tfstate)" log; then false; fi

echo "== OpenTofu destroys the resources"
tf destroy -auto-approve
refused InvalidIdentityToken pod orders
