using System.CommandLine;
using System.Text;
using Strongroom.AdminCli.Terminal;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class AdminCredentialsInputTests
{
    [Theory]
    [InlineData("", "", false)]
    [InlineData("--as ann --as bob --as-password-file 1 --as-password-file 2", "--as ann --as bob", false)]
    [InlineData("--as-password-file 1", "--as admin", false)]
    [InlineData("--as ann --as-signature-file ann=1", "--as ann", true)]
    public void Again_repeats_the_names_but_no_files(string line, string again, bool hasSignatures)
    {
        var command = new RootCommand();
        Array.ForEach(AdminCredentialsInput.Options, command.Add);
        var parsed = command.Parse(line);

        Assert.Equal(again, string.Join(' ', AdminCredentialsInput.ArgumentsToRepeat(parsed)));
        Assert.Equal(hasSignatures, AdminCredentialsInput.HasSignatures(parsed));
    }

    [Fact]
    public void Read_tells_a_typed_share_from_a_password()
    {
        Assert.Throws<RefusalException>(() => Read([], typed: "share1-0123456789abcdef-03-01234567"));
        Assert.Single(Read([], typed: "share1 with nobody, please"));
        Assert.Single(Read([], typed: "-----BEGIN CERTIFICATE-----"));
        Assert.Single(Read(["--as-password-file", "share1-0123456789abcdef-03-01234567"]));
    }

    [Theory]
    [InlineData("approval by 2 different admin(s) is needed", "--as once for each admin")]
    [InlineData("approval by 2 different admin(s) is needed: request 3 (code 1234-5678-9012) waits for 2 more admin(s)", "strongroom approve")]
    [InlineData("the cluster's quorum requires approvals from 2 different admins", "--as once for each admin")]
    [InlineData(
        "alice has a second factor: also sign the SHA-256 of 'remove hsm-abcdefghijk' with its key",
        "approve alice.signature --as alice --key alice.key --text 'remove hsm-abcdefghijk'"
    )]
    [InlineData(
        "alice has a second factor: also sign the SHA-256 of 'remove hsm-abcdefghijk' with its key",
        "Then repeat the command with --as-signature-file alice=alice.signature"
    )]
    public void NextStepAfter_says_how_to_add_missing_approvals(string cause, string advice)
    {
        var refused = new HsmRefusedException("RemoveHsm", 0x200, cause);
        var command = new RootCommand();
        Assert.Null(AdminCredentialsInput.NextStepAfter(refused, command.Parse([])));

        Array.ForEach(AdminCredentialsInput.Options, command.Add);

        Assert.Contains(advice, AdminCredentialsInput.NextStepAfter(refused, command.Parse([])), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_gives_each_admin_the_own_password_file_and_signature()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["a=b"], "signed");
        var signature = $"bob={folder["a=b"]}";
        string[] admins = ["--as", "ann", "--as", "bob", "--as-password-file", "1", "--as-password-file", "2"];

        var read = Read([.. admins, "--as-signature-file", signature]);

        WireAdminWord[] expected = [new("ann", "1"u8.ToArray(), default), new("bob", "2"u8.ToArray(), "signed"u8.ToArray())];
        Assert.Equal(expected.Select(Describe), read.Select(Describe));
        Assert.Throws<RefusalException>(() => Read(admins[..^2]));
        Assert.Throws<RefusalException>(() => Read(["--as", "ann", "--as-signature-file", signature]));
        Assert.Throws<RefusalException>(() => Read([.. admins, "--as-signature-file", signature, "--as-signature-file", signature]));
        Assert.Throws<RefusalException>(() => Read([.. admins, "--as-signature-file", folder["missing"]]));
        Assert.Throws<RefusalException>(() => Read([.. admins, "--as-signature-file", $"bob={folder["missing"]}"]));
    }

    [Fact]
    public void Read_refuses_a_key_share_in_the_input()
    {
        Assert.Single(Read([], typed: "password"));
        var refusal = Assert.Throws<RefusalException>(() => Read([], typed: "# Strongroom key share of ann"));
        Assert.Contains("shares moved to the end of the input", refusal.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Wipe_clears_every_password()
    {
        var read = Read(["--as", "ann", "--as", "bob"], typed: "pw");

        AdminCredentialsInput.Wipe(read);

        Assert.Equal("0000 0000", string.Join(' ', read.Select(word => Convert.ToHexString(word.Password.Span))));
    }

    [Fact]
    public void NextStepAfter_has_no_advice_for_other_refusals()
    {
        var command = new RootCommand();
        Array.ForEach(AdminCredentialsInput.Options, command.Add);

        Assert.Null(AdminCredentialsInput.NextStepAfter(new("RemoveHsm", 0x200, "cause"), command.Parse([])));
    }

    [Fact]
    public void Read_refuses_more_password_files_than_admins()
    {
        string[] files = ["--as-password-file", "1", "--as-password-file", "2"];

        var refusal = Assert.Throws<RefusalException>(() => Read(files));

        Assert.Equal("The command names 1 admin and 2 password files.", refusal.Message);
    }

    [Fact]
    public void Read_refuses_a_share_of_a_later_admin_and_leaves_it_to_be_wiped()
    {
        var command = new RootCommand();
        Array.ForEach(AdminCredentialsInput.Options, command.Add);
        var parsed = command.Parse("--as ann --as bob");
        List<WireAdminWord> credentials = [];

        Assert.Throws<RefusalException>(() => AdminCredentialsInput.Read(parsed, credentials, Answer));

        Assert.Equal("ann password |bob # Strongroom key share ", string.Join('|', credentials.Select(Describe)));

        static byte[] Answer(string name, string? file) => Encoding.UTF8.GetBytes(file ?? (name == "ann" ? "password" : "# Strongroom key share"));
    }

    private static string Describe(WireAdminWord word)
    {
        var (name, password, signature) = word;
        return $"{name} {Encoding.UTF8.GetString(password.Span)} {Encoding.UTF8.GetString(signature.Span)}";
    }

    // The name of a password file stands for its content.
    private static List<WireAdminWord> Read(string[] words, string typed = "")
    {
        var command = new RootCommand();
        Array.ForEach(AdminCredentialsInput.Options, command.Add);
        List<WireAdminWord> credentials = [];
        AdminCredentialsInput.Read(command.Parse(words), credentials, (_, file) => Encoding.UTF8.GetBytes(file ?? typed));
        return credentials;
    }
}
