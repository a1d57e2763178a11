using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>A backup restores the whole deployment: in place, at another address, and with mTLS.</summary>
[Trait("Suite", "stories")]
public sealed class WholeDeploymentTests : IDisposable
{
    // A is the deployment, B is an unrelated one, and N replaces the lost site.
    private const string Functions = """
        trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR
        a() { "$STRONGROOM" "$@" --dir "$A"; }
        b() { "$STRONGROOM" "$@" --dir "$B"; }
        n() { "$STRONGROOM" "$@" --dir "$N"; }
        . "$REPOSITORY/tests/system/expect.sh"
        kms() (
            . "$1/env"
            curl -sS --noproxy '*' --fail-with-body --cacert "$AWS_CA_BUNDLE" --aws-sigv4 "aws:amz:$AWS_REGION:kms" -u "${KEY:-$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY}" \
                -H 'Content-Type: application/x-amz-json-1.1' -H "X-Amz-Target: TrentService.$2" -d "{$3}" "$AWS_ENDPOINT_URL"
        )
        field() { grep -oP "\"$1\": ?\"\K[^\"]+" | sed 's/\\u002B/+/g'; }
        encrypt() { key=$(kms "$1" CreateKey | field KeyId) && kms "$1" Encrypt "\"KeyId\":\"$key\",\"Plaintext\":\"aGk=\"" | field CiphertextBlob >blob; }
        decrypts() { kms "$1" Decrypt "\"CiphertextBlob\":\"$(cat blob)\""; }
        start() { a quickstart && . "$A/env" && cp -r "$A"/customer/*.password "$A/ceremony" "$A"/hsms/*/root.key . && eventually kms "$A" ListKeys; }
        admin=(--as-password-file admin.password) keys=(--root-key root.key --ceremony ceremony)

        """;

    private readonly TestDeployment _a = new(),
        _b = new(),
        _n = new();
    private readonly Scratch _safe = new();

    [Fact]
    public void Restore_in_place_replaces_the_KMS_and_keeps_the_present_one_aside() =>
        Run(
            """
            start
            encrypt "$A"
            a backup create --out good.backup
            a iam user create late
            late=$(kms "$A" CreateKey | field KeyId)

            b endpoint enable
            refused --replace-endpoint b restore --backup good.backup "${keys[@]}"
            [ -z "$(ls "$B/hsms")" ]

            a cluster delete --yes
            a restore --backup good.backup "${keys[@]}" --without-kms
            refused "without its KMS" a restore --backup good.backup "${keys[@]}"
            a cluster delete --yes
            a restore --backup good.backup "${keys[@]}"
            a restore --backup good.backup "${keys[@]}"
            a store accept "${admin[@]}"
            eventually decrypts "$A"
            refused NotFound kms "$A" DescribeKey "\"KeyId\":\"$late\""
            fails a iam user delete late
            ls "$A"/before-restore-*/{kms/records/kms.db,kms-anchor,endpoint/records.sealed}
            """
        );

    [Fact]
    public void Large_deployment_with_mTLS_is_restored_at_another_address_without_a_new_user() =>
        Run(
            """
            start
            encrypt "$A"
            echo '{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}' >all.json
            a iam user create web
            a iam policy create all --user web --policy-file all.json
            a iam access-key create --user web --json >key.json
            KEY=$(field access_key_id <key.json):$(field secret_access_key <key.json)
            a iam user delete admin

            new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 365)
            "${new[@]}" -subj /CN=clients -keyout clients.key -out clients.crt
            "${new[@]}" -subj /CN=host -keyout client.key -out client.crt -CA clients.crt -CAkey clients.key -addext basicConstraints=CA:FALSE
            configure() (. "$1/env" && configure-cli --client-cert-hsm-tls-file "$PWD/client.crt" --client-key-hsm-tls-file "$PWD/client.key")
            export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:$(cat admin.password)
            cloudhsm-cli cluster mtls register-trust-anchor --path clients.crt
            configure "$A"
            cloudhsm-cli cluster mtls set-enforcement --level cluster
            eventually decrypts "$A"

            # Readers ignore the padding, as they ignore the end of an interrupted write.
            truncate --size +3M "$A/endpoint/records.sealed"
            a backup create --region "$AWS_REGION"
            a backup create --out large.backup
            [ "$(stat -c %s large.backup)" -lt 3000000 ]
            test=(backup verify "${admin[@]}" --hsm-user crypto_user --password-file crypto_user.password)
            refused "requires a client certificate" a "${test[@]}"
            refused "Cannot read the client certificate" a "${test[@]}" --client-cert client.crt
            a "${test[@]}" --client-cert client.crt --client-key client.key | grep "KMS has used"
            a stop

            n restore --backup large.backup "${keys[@]}" --address "$ADDRESS"
            [ ! -e "$N/endpoint/records.sealed" ]
            refused "requires a client certificate" n store accept "${admin[@]}"
            configure "$N"
            n store accept "${admin[@]}"
            grep "$ADDRESS" "$N/endpoint/env"
            eventually decrypts "$N"
            n iam user list >users
            fails grep -w admin users
            """
        );

    public void Dispose()
    {
        _n.Dispose();
        _b.Dispose();
        _a.Dispose();
        _safe.Dispose();
    }

    private void Run(string script) =>
        Programs
            .Run(
                "bash",
                ["-eE", "-o", "pipefail", "-c", ShellFunctions.Fails + Functions + script],
                new Dictionary<string, string>
                {
                    ["STRONGROOM"] = Path.Combine(Programs.Repository, "strongroom"),
                    ["REPOSITORY"] = Programs.Repository,
                    ["A"] = _a.Dir,
                    ["B"] = _b.Dir,
                    ["N"] = _n.Dir,
                    ["ADDRESS"] = LoopbackAddress.Draw(),
                    ["AWS_EC2_METADATA_DISABLED"] = "true",
                },
                folder: _safe.Folder
            )
            .MustSucceed();
}
