using Strongroom.AdminCli.Quickstart;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Supervision;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;

namespace Strongroom.AdminCli.Tests.Quickstart;

[Collection(typeof(AloneInProcess))]
public sealed class FirstSignatureTests
{
    private const string List = "TOOL --list-objects --type privkey --id 7175696b",
        Generate = "TOOL --keypairgen --key-type EC:prime256v1 --usage-sign --id 7175696b --label quickstart",
        Sign = "TOOL --sign --mechanism ECDSA-SHA256 --signature-format openssl --id 7175696b --input-file message.txt --output-file message.sig";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("nothing", $"{List}\n{Generate}\n{Sign}")]
    [InlineData("Private Key Object", $"{List}\n{Sign}")]
    public async Task Example_creates_only_a_missing_key_and_stops_when_signing_fails(string listed, string calls)
    {
        using var folder = new IdleFolder();
        using var programs = new ScriptedPrograms();
        using var transcript = new Transcript(folder.Layout.QuickstartLog, showsDetails: false);
        await programs.AddAsync(
            "pkcs11-tool",
            $"""
            echo {listed}
            case "$*" in *--sign*)
            read -r message <message.txt && echo "$message $STRONGROOM_PIN $CLOUDHSM_PIN $CLOUDHSM_ROLE $STRONGROOM_PKCS11_CONFIG $STRONGROOM_CLI_CONFIG"
            exit 1
            esac
            """
        );
        var example = new FirstSignature(folder.Layout, ToolEnvironment.For(folder.Layout, "label", "app:pin"));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => example.ShowAsync(transcript, Cancel));

        var tool = $"pkcs11-tool --module {InstalledPrograms.Pkcs11Module} --token-label label --login --pin env:STRONGROOM_PIN";
        var settings = ClientConfiguration.PathIn(folder.Layout);
        Assert.Equal(calls, programs.Calls.Replace(tool, "TOOL", StringComparison.Ordinal));
        Assert.EndsWith($"can't read. app:pin app:pin crypto-user {settings} {settings}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Example_is_refused_when_openssl_does_not_confirm_the_signature()
    {
        using var folder = new IdleFolder();
        using var programs = new ScriptedPrograms();
        using var transcript = new Transcript(folder.Layout.QuickstartLog, showsDetails: false);
        await programs.AddAsync("pkcs11-tool");
        await programs.AddAsync("scripted-cloudhsm-cli");
        await programs.AddAsync("openssl", "echo Verification failure");
        var example = new FirstSignature(folder.Layout, ToolEnvironment.For(folder.Layout, "label", "app:pin"));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => example.ShowAsync(transcript, Cancel));

        Assert.Equal("OpenSSL did not verify the signature: Verification failure", refusal.Message);
        Assert.EndsWith(
            """
            cli key generate-file --encoding pem --path key.pem --filter attr.id=0x7175696b attr.class=public-key
            openssl dgst -sha256 -verify key.pem -signature message.sig message.txt
            """,
            programs.Calls,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Quickstart_signs_as_its_crypto_user_and_shows_the_commands_only_on_request(bool isVerbose)
    {
        using var folder = new IdleFolder();
        using var programs = new ScriptedPrograms();
        await programs.AddAsync("pkcs11-tool", "case \"$*\" in *--sign*) echo \"$STRONGROOM_PIN\"; exit 1 ;; esac");
        var password = Path.Combine(folder.Layout.Customer, "crypto_user.password");
        await File.WriteAllTextAsync(password, "stored\n", Cancel);

        var printed = await PrintedPart.OfAsync(folder.Layout.Root, SignAsync);

        Assert.EndsWith("\n  crypto_user:stored\n", printed.Errors, StringComparison.Ordinal);
        Assert.Equal(isVerbose, printed.Results.Contains("$ pkcs11-tool", StringComparison.Ordinal));

        async Task SignAsync(CancellationToken cancel)
        {
            await using var setup = new QuickstartSetup(folder.Layout, "FIPS", 1, wantsEtcd: null, isVerbose);
            await setup.FirstSteps[0].Run(cancel);
            await setup.LastSteps.Single(step => step.Id == "sign").Run(cancel);
        }
    }
}
