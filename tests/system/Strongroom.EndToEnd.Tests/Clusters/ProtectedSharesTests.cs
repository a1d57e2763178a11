using Strongroom.EndToEnd.Tests.CloudHsmCli;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>Shares under a password and on a smart card, with the commands of docs/reference/unsealing.md. A token of SoftHSM is the card.</summary>
public sealed class ProtectedSharesTests : IDisposable
{
    private const string Password = "the password of cem\n";

    private readonly Scratch _scratch = new();
    private readonly TestDeployment _deployment = new();
    private readonly Dictionary<string, string> _variables;

    public ProtectedSharesTests() =>
        _variables = new(new SoftHsmToken(_scratch).Variables)
        {
            ["PATH"] = $"{Path.Combine(Programs.Repository, "artifacts", "strongroom")}:{Environment.GetEnvironmentVariable("PATH")}",
            ["CARD"] = SoftHsmToken.Module,
            ["STRONGROOM_DIR"] = _deployment.Dir,
        };

    [Fact]
    public void Hsm_is_unsealed_by_a_share_under_a_password_and_a_share_on_a_card()
    {
        var card = ManualPage.Examples("reference/unsealing.md", "Keep a share on a smart card");
        Shell($"pkcs11-tool --module $CARD --pin {SoftHsmToken.Pin} --keypairgen --key-type rsa:2048 --id 03\n{card[0].Text}").MustSucceed();
        using (var ceremony = Terminal("strongroom shares create --out shares --threshold 2 --holders cem=password,dora=card:dora.der"))
        {
            Answer(ceremony, "Enter passphrase", Password);
            Answer(ceremony, "Confirm passphrase", Password);
            Assert.True(ceremony.AwaitEnd() == 0, ceremony.Text);
        }

        Shell("! grep -r share1- shares").MustSucceed();
        Shell("grep $(sha256sum <dora.der | cut -c 1-64) shares/transcript.txt").MustSucceed();
        CreateSealedHsm();

        const string UnsealAsCem = "age --decrypt shares/share-1-cem.age | strongroom unseal";
        Assert.NotEqual(0, Give(UnsealAsCem, "Enter passphrase", "another password\n"));
        Assert.Equal(2, Give(UnsealAsCem, "Enter passphrase", Password));
        Assert.Equal("sealed", _deployment.OnlyHsm().GetProperty("state").GetString());
        Assert.Equal(0, Give($"cd shares\n{card[1].Text}", "PIN", SoftHsmToken.Pin + "\n"));
        Assert.NotEqual("sealed", _deployment.OnlyHsm().GetProperty("state").GetString());
    }

    [Fact]
    public void Prompt_skips_the_comments_of_a_pasted_file()
    {
        Shell("strongroom shares create --out shares --threshold 2 --holders ana,ben").MustSucceed();
        CreateSealedHsm();
        var pasted = Shell("cat shares/share-?-*.txt").MustSucceed().Output;
        Assert.Contains("\n#", pasted, StringComparison.Ordinal);

        using var terminal = Terminal("strongroom unseal");
        Answer(terminal, "Share of", pasted);

        Assert.True(terminal.AwaitEnd() == 0, terminal.Text);
        Assert.DoesNotContain("not a share", terminal.Text, StringComparison.Ordinal);
        Assert.NotEqual("sealed", _deployment.OnlyHsm().GetProperty("state").GetString());
    }

    [Fact]
    public void Ceremony_refuses_a_card_key_that_is_missing_weak_ambiguous_or_used_twice()
    {
        Shell(
                """
                openssl req -x509 -newkey rsa:2048 -nodes -keyout private.pem -subj /CN=dora -out dora.crt
                openssl pkey -in private.pem -pubout -out dora.pem
                openssl genrsa 1024 | openssl pkey -pubout -out weak.pem
                cat dora.crt dora.crt >chain.crt
                """
            )
            .MustSucceed();
        Ceremony("dora=card:missing").MustFail("can't be read from 'missing'");
        Ceremony("dora=card:weak.pem").MustFail("at least 2048 bits");
        Ceremony("dora=card:private.pem").MustFail("one public RSA key");
        Ceremony("dora=card:chain.crt").MustFail("one public RSA key");
        Ceremony("dora=card:dora.crt,eli=card:dora.pem").MustFail("two holders have the same");
        Assert.Empty(Directory.GetDirectories(_scratch.Folder, "shares*"));

        Finished Ceremony(string holders) => Shell($"strongroom shares create --out shares --threshold 1 --holders {holders}");
    }

    public void Dispose()
    {
        _deployment.Dispose();
        _scratch.Dispose();
    }

    private static void Answer(PseudoTerminal terminal, string question, string answer)
    {
        terminal.Await(question);
        terminal.Type(answer);
    }

    private void CreateSealedHsm()
    {
        Shell("strongroom ceremony create --out roots --no-passphrase").MustSucceed();
        _ = _deployment.Strongroom("cluster", "create", "--root-of-trust", "shares", "--share-set", _scratch["shares"], "--ceremony", _scratch["roots"]);
        Assert.Equal("sealed", _deployment.OnlyHsm().GetProperty("state").GetString());
    }

    private int Give(string script, string question, string answer)
    {
        using var terminal = Terminal(script);
        Answer(terminal, question, answer);
        return terminal.AwaitEnd();
    }

    private PseudoTerminal Terminal(string script) => new($"cd {_scratch.Folder} && bash -eo pipefail {_scratch.Write("script", script)}", _variables);

    private Finished Shell(string script) => Programs.Run("bash", ["-eo", "pipefail", "-c", script], _variables, folder: _scratch.Folder);
}
