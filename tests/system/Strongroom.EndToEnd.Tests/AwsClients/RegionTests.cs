using System.Text;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.AwsClients;

/// <summary>A cluster is restored on another machine by the commands of docs/use/cloudhsm-api.md, using only a shared folder and the region's key.</summary>
[Trait("Suite", "stories")]
public sealed class RegionTests(QuickstartDeployment lost) : IClassFixture<QuickstartDeployment>, IDisposable
{
    // The user and the key are newer than the backup, so the script copies them: first the user, then the key.
    private const string Replicate = """
        clone=$STRONGROOM_CLI_CONFIG
        . "$LOST/env"
        export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:$(cat admin.password)
        cloudhsm-cli user create --username late --role crypto-user --password late-password-1
        CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=late:late-password-1 cloudhsm-cli key generate-symmetric aes --label "made afterwards" --key-length-bytes 32 --attributes encrypt=true
        if cloudhsm-cli key replicate --filter attr.label="made afterwards" --destination-config "$clone"; then exit 1; fi
        cloudhsm-cli user replicate --username late --role crypto-user --destination-config "$clone"
        cloudhsm-cli key replicate --filter attr.label="made afterwards" --destination-config "$clone"
        echo "== in the clone =="
        CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=late:late-password-1 STRONGROOM_CLI_CONFIG=$clone cloudhsm-cli key list --filter attr.label="made afterwards"
        cloudhsm-cli key delete --filter attr.label="made afterwards" >/dev/null || CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=late:late-password-1 cloudhsm-cli key delete --filter attr.label="made afterwards"
        cloudhsm-cli user delete --username late --role crypto-user
        """;

    private readonly TestDeployment _spare = new();
    private readonly Scratch _scratch = new();

    [Fact]
    public void Commands_of_the_manual_restore_a_cluster_on_another_machine()
    {
        var commands = ManualPage
            .Examples("use/cloudhsm-api.md", "Restore a cluster after the loss")
            .Select(example =>
                example
                    .Text.Replace("/srv/strongroom", lost.Dir, StringComparison.Ordinal)
                    .Replace("/srv/spare", _spare.Dir, StringComparison.Ordinal)
                    .Replace("/mnt/backups", _scratch["backups"], StringComparison.Ordinal)
            )
            .ToArray();
        Directory.CreateDirectory(_scratch["backups"]);
        var label = $"kept {Guid.NewGuid()}";
        lost.Pkcs11LoggedIn("--keygen", "--key-type", "AES:32", "--label", label).MustSucceed();

        var run = Programs
            .Run(
                "bash",
                ["-e", "-o", "pipefail", "-c", Script(commands)],
                new Dictionary<string, string>
                {
                    ["PATH"] = "/usr/bin:/bin",
                    ["LOST"] = lost.Dir,
                    ["AWS_EC2_METADATA_DISABLED"] = "true",
                },
                folder: _scratch.Folder
            )
            .MustSucceed();
        Assert.Contains("is restored without its KMS", run.Errors, StringComparison.Ordinal);

        _spare.WaitForKms();
        Waiting.Until(() => !_spare.Status().GetProperty("backups")[0].GetProperty("is_failing").GetBoolean(), "the backups are in order");
        FirstMessage.MustOpen(_spare.Dir, lost.Dir);
        Assert.Contains(label, run.Output, StringComparison.Ordinal);
        Assert.Contains("Successfully replicated key", run.Output, StringComparison.Ordinal);
        Assert.Contains("made afterwards", run.Output.Split("== in the clone ==")[1], StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _spare.Dispose();
        _scratch.Dispose();
    }

    private string Script(string[] commands) =>
        new StringBuilder()
            .AppendLine($"source '{lost.Dir}/env'; cp '{lost.Dir}'/customer/*.password .")
            .AppendLine(commands[0])
            .AppendLine($"strongroom backup create --dir '{lost.Dir}' --region xx-central-1")
            .AppendLine(commands[1])
            .AppendLine(
                "until ls backups/*.json && [ \"$(. "
                    + _spare.Dir
                    + "/env && aws cloudhsmv2 describe-backups --query 'length(Backups)')\" = \"$(ls backups/*.json | wc -l)\" ]; do sleep 0.5; done"
            ) // an automatic one may be there too
            .AppendLine(commands[2].Replace("--as admin", "--as-password-file admin.password", StringComparison.Ordinal))
            .AppendLine($"if strongroom status --dir '{_spare.Dir}'; then exit 1; fi")
            .AppendLine(commands[3])
            .AppendLine($". '{_spare.Dir}/env'")
            .AppendLine("until aws cloudhsmv2 describe-clusters --region xx-west-1 --query 'Clusters[0].State' | grep ACTIVE; do sleep 0.5; done")
            .AppendLine(
                "pkcs11-tool --module \"$STRONGROOM_PKCS11_MODULE\" --login --pin \"crypto_user:$(cat crypto_user.password)\" --list-objects --type secrkey"
            )
            .AppendLine(Replicate)
            .ToString();
}
