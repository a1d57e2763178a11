using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Strongroom.EndToEnd.Tests.CloudHsmCli;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.AwsClients;

/// <summary>The logs and lists as a person reads them on a terminal, and as a script reads them.</summary>
[Collection(typeof(SharedDeployment))]
public sealed partial class TrailListTests(QuickstartDeployment deployment)
{
    private const int Width = 80;

    private const string Calls = """
        import boto3, os
        kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
        key = kms.create_key()["KeyMetadata"]["KeyId"]
        kms.create_alias(AliasName="alias/listed", TargetKeyId=key)
        encrypted = kms.encrypt(KeyId="alias/listed", Plaintext=b"x")["CiphertextBlob"]
        kms.decrypt(CiphertextBlob=encrypted)
        kms.disable_key(KeyId=key)
        try:
            kms.decrypt(CiphertextBlob=encrypted)
        except kms.exceptions.DisabledException:
            print(key)
        """;

    [Fact(Explicit = true)]
    public void Trail_list_filters_calls_and_names_keys_by_alias()
    {
        var key = Programs.Run("/usr/bin/python3", ["-c", Calls], deployment.Variables).MustSucceed().Output.Trim();

        Assert.Equal(["Decrypt", "DisableKey", "Decrypt"], Operations("--kms-key", "alias/listed")[^3..]);
        Assert.Equal(["Encrypt"], Operations("--kms-key", key, "--operation", "encrypt", "--user", "admin", "--since", "1d"));
        Assert.Equal(["Decrypt"], Operations("--kms-key", key, "--result", "Disabled"));
        Assert.Equal(["Decrypt"], Operations("--kms-key", key, "--failures"));
        Assert.Empty(Operations("--kms-key", key, "--until", "1d"));
        Assert.Empty(Operations("--kms-key", key, "--user", "nobody"));
        deployment.Strongroom("trail", "list", "--since", "soon").MustFail("is not a time");
        Assert.Matches($"key/{key} .* alias/listed\n", deployment.Strongroom("trail", "list", "--kms-key", key, "--failures").MustSucceed().Output);
        Assert.Matches("admin +Decrypt +alias/listed +Disabled", OnTerminal($"strongroom trail list --kms-key {key} --failures"));
        Assert.True((bool)JsonNode.Parse(deployment.Strongroom("trail", "verify", "--json").MustSucceed().Output)!["intact"]!);
    }

    [Fact]
    public void Moved_alias_finds_the_old_key_and_an_oversized_call_is_cut()
    {
        const string Moves = """
            import boto3, os
            kms = boto3.client("kms", endpoint_url=os.environ["AWS_ENDPOINT_URL"])
            old, new = (kms.create_key()["KeyMetadata"]["KeyId"] for _ in range(2))
            kms.create_alias(AliasName="alias/moved", TargetKeyId=old)
            encrypted = kms.encrypt(KeyId="alias/moved", Plaintext=b"x")["CiphertextBlob"]
            kms.decrypt(CiphertextBlob=encrypted)
            kms.update_alias(AliasName="alias/moved", TargetKeyId=new)
            kms.decrypt(CiphertextBlob=encrypted)
            try:
                kms.encrypt(KeyId="alias/moved", Plaintext=b"x", EncryptionContext={"large": "x" * 100_000})
            except kms.exceptions.ClientError:
                pass
            """;
        Programs.Run("/usr/bin/python3", ["-c", Moves], deployment.Variables).MustSucceed();

        Assert.Equal(["Decrypt", "Decrypt"], Operations("--kms-key", "alias/moved", "--operation", "Decrypt"));
        Assert.InRange(deployment.Strongroom("trail", "list", "--json", "--kms-key", "alias/moved", "--failures").MustSucceed().Output.Length, 500, 5000);
        Assert.Empty(Operations("--kms-key", "alias/moved", "--since", "2099-01-01"));

        string[] newest = ["trail", "list", "--json", "--kms-key", "alias/moved", "--operation", "Decrypt", "--lines", "1"];
        var cut = deployment.Strongroom(newest);
        Assert.Equal(2, cut.ExitCode);
        var call = JsonNode.Parse(cut.Output)!;
        Assert.Equal(["Decrypt"], Operations("--request-id", $"{call["requestID"]}"));
    }

    [Fact]
    public void Audit_list_names_keys_by_label()
    {
        var cli = new CloudHsmCli.CommandLine(deployment);
        cli.AsUser("key", "generate-symmetric", "aes", "--label", "in-a-table", "--key-length-bytes", "32");
        var shown = OnTerminal(
            $"CLOUDHSM_ROLE=admin CLOUDHSM_PIN='{cli.AdminPin}' cloudhsm-cli audit list --key in-a-table --operation generate-key --output table"
        );
        Assert.Matches("GenerateKey .* in-a-table .* CKR_OK", shown);
    }

    [Fact]
    public void Wide_table_keeps_identifiers_whole_on_a_narrow_terminal() =>
        Assert.Contains(deployment.Variables["AWS_ACCESS_KEY_ID"], OnTerminal("strongroom iam access-key list"), StringComparison.Ordinal);

    [Fact]
    public void Logs_are_printed_as_JSON() =>
        Assert.Contains("supervisor", Lines(deployment.Strongroom("logs", "--json").MustSucceed()).Select(line => (string?)line["source"]));

    private static IEnumerable<JsonNode> Lines(Finished run) =>
        run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!);

    [GeneratedRegex(@"\e\[[0-9;?]*[a-zA-Z]|\e[=>]|\r")]
    private static partial Regex TerminalControl();

    private string[] Operations(params string[] filter) =>
        [.. Lines(deployment.Strongroom(["trail", "list", "--json", .. filter]).MustSucceed()).Select(call => (string)call["eventName"]!)];

    // Also checks that no line is wider than the terminal.
    private string OnTerminal(string command)
    {
        using var terminal = new PseudoTerminal($"stty cols {Width} rows 50; {command} && echo finished", deployment.Variables);
        terminal.Await("finished");
        var shown = TerminalControl().Replace(terminal.Text, "");
        Assert.All(shown.Split('\n'), line => Assert.True(line.Length <= Width, shown));
        return shown;
    }
}
