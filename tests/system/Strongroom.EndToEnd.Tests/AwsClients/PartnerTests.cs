using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Releases;

namespace Strongroom.EndToEnd.Tests.AwsClients;

/// <summary>
/// A multi-Region key goes to another deployment, by the commands of docs/use/kms.md. An earlier release created that deployment, with a key from a third
/// deployment.
/// </summary>
[Collection(typeof(SharedDeployment))]
public sealed class PartnerTests(QuickstartDeployment deployment)
{
    private const string Script = """
        loopback() { no_proxy=${AWS_ENDPOINT_URL#https://}; export https_proxy=http://127.0.0.1:1 no_proxy=${no_proxy%:*} AWS_EC2_METADATA_DISABLED=true; }
        here() { (. "$DIR/env"; loopback; "$@"); }
        there() { (. "$OTHER/env"; loopback; export AWS_REGION=eu-west-3 AWS_DEFAULT_REGION=eu-west-3; "$@"); }
        allow="--as-password-file customer/admin.password"
        (cd "$DIR" && here strongroom kms address export --out "$FILES/here.address" $allow)
        (cd "$OTHER" && there strongroom kms address export --out "$FILES/there.address" $allow)
        (cd "$DIR" && here strongroom kms partner create there --address-file "$FILES/there.address" $allow)
        (cd "$OTHER" && there strongroom kms partner create here --address-file "$FILES/here.address" $allow)

        cd "$FILES"
        key=$(here aws kms create-key --multi-region --query KeyMetadata.KeyId --output text)
        here aws kms encrypt --key-id "$key" --plaintext aGVsbG8K --query CiphertextBlob --output text | base64 -d > encrypted
        here strongroom kms key export "$key" --address-file there.address --out key.parcel
        there strongroom kms key import key.parcel
        there aws kms decrypt --ciphertext-blob fileb://encrypted --query Plaintext --output text | base64 -d

        there aws kms decrypt --ciphertext-blob "fileb://$OTHER/made/received.encrypted" --query Plaintext --output text | base64 -d | cmp - "$OTHER/made/message"
        (cd "$OTHER" && there strongroom kms partner list $allow) | grep home

        (cd "$DIR" && here env CLOUDHSM_ROLE=admin "CLOUDHSM_PIN=admin:$(cat customer/admin.password)" cloudhsm-cli audit list --operation EnrolKeyPartner) > log
        (cd "$OTHER" && there strongroom kms partner list $allow) | sed -n 's/^(this one) */there, which signs with /p' | grep -F -f - log

        (cd "$DIR" && here strongroom kms partner delete there $allow)
        ! here strongroom kms key export "$key" --address-file there.address --out second.parcel 2>&1 || exit 1
        ! here strongroom kms key import there.address 2>&1 || exit 1
        """;

    [Fact]
    public void Partner_deployment_decrypts_ciphertexts_of_this_deployment()
    {
        using var files = new Scratch();
        using var other = ReleasedDeployment.Of(5);
        var variables = new Dictionary<string, string>
        {
            ["DIR"] = deployment.Dir,
            ["OTHER"] = other.Dir,
            ["FILES"] = Path.GetDirectoryName(files["x"])!,
            ["PATH"] = "/usr/bin:/bin",
        };
        var output = Programs.Run("bash", ["-e", "-o", "pipefail", "-c", Script], variables).MustSucceed().Output;
        Assert.Contains("\nhello\n", output, StringComparison.Ordinal);
        Assert.Contains("the other cluster is not a key partner of this one", output, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("there.address has no key parcel", output, StringComparison.Ordinal);
    }
}
