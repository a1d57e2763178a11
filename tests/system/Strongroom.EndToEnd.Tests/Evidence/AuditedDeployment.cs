using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Evidence;

/// <summary>A cluster of two HSMs in which operations of many kinds were performed, and its evidence in the folder <c>evidence</c>.</summary>
public sealed class AuditedDeployment : QuickstartDeployment
{
    public const string HostileLabel = "<script>alert(1)</script>";

    private const string Functions = """
        . "$DIR/env"
        admin() { CLOUDHSM_ROLE=admin CLOUDHSM_PIN="admin:$(cat "$DIR/customer/admin.password")" cloudhsm-cli "$@"; }
        evidence() { strongroom evidence create --as-password-file "$DIR/customer/admin.password" "$@"; }
        kms() {
            curl --silent --show-error --fail-with-body --noproxy '*' --cacert "$AWS_CA_BUNDLE" --aws-sigv4 "aws:amz:$AWS_REGION:kms" \
                --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" --header "X-Amz-Target: TrentService.$1" \
                --header 'Content-Type: application/x-amz-json-1.1' --data "$2" "$AWS_ENDPOINT_URL"
        }

        """;

    private const string History = $$"""
        admin user create --username carol --role admin --password carol-password-1
        CLOUDHSM_ROLE=admin CLOUDHSM_PIN=carol:wrong-password fails cloudhsm-cli audit list
        admin user delete --username carol --role admin
        aes() { cloudhsm-cli key generate-symmetric aes --key-length-bytes 32 --label "$@"; }
        aes '{{HostileLabel}}' --attributes extractable=true
        aes fixed --attributes extractable=false wrap=true
        aes gone --attributes extractable=true
        cloudhsm-cli key wrap aes-no-pad --payload-filter attr.label=gone --wrapping-filter attr.label=fixed --path gone.wrapped
        openssl genrsa 2048 | openssl pkey -pubout -out recipient.pem
        openssl pkey -pubin -in recipient.pem -outform DER | sha256sum | cut -c 1-64 >recipient.sha256
        cloudhsm-cli key export --filter attr.label=gone --recipient recipient.pem --path gone.exported
        cloudhsm-cli key delete --filter attr.label=gone
        kms CreateKey '{}' | jq -r .KeyMetadata.KeyId >rotated.id
        kms RotateKeyOnDemand "{\"KeyId\": \"$(cat rotated.id)\"}"
        kms CreateKey '{"Origin": "EXTERNAL"}' | jq -r .KeyMetadata.KeyId >imported.id
        kms CreateAlias "{\"AliasName\": \"alias/payroll\", \"TargetKeyId\": \"$(cat rotated.id)\"}"
        AWS_REGION=xx-west-1 kms CreateKey '{"Origin": "EXTERNAL"}' | jq -r .KeyMetadata.KeyId >western.id
        strongroom backup create --out cluster.backup --without-kms
        echo '{"clusters": {"*": {"rotate_within_days": 30, "non_extractable": true, "second_approver": true} },
               "accounts": {"*": {"rotate_within_days": 30, "non_extractable": true} } }' >rules.json
        cp "$DIR/ceremony/owner-root.crt" .
        evidence --out evidence --rules rules.json --kms
        """;

    public AuditedDeployment()
        : base("--hsms", "2")
    {
        try
        {
            Run(History).MustSucceed();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The folder in which scripts run. It is inside DIR, so that it is removed with it.</summary>
    public string Work => Directory.CreateDirectory(Path.Combine(Dir, "auditor")).FullName;

    /// <summary>Runs a script that can use the deployment, and the functions <c>admin</c>, <c>evidence</c> and <c>kms</c>.</summary>
    public Finished Run(string script) => RunOffline(Functions + script);

    /// <summary>Runs a script without Strongroom's programs and variables.</summary>
    public Finished RunOffline(string script) =>
        Programs.Run(
            "bash",
            ["-e", "-o", "pipefail", "-c", ShellFunctions.Fails + script],
            new Dictionary<string, string> { ["DIR"] = Dir, ["PATH"] = "/usr/bin:/bin" },
            folder: Work
        );
}
