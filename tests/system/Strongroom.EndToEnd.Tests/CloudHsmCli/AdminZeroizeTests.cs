using Strongroom.Audit;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>cluster zeroize, in a cluster of two HSMs whose changes need the approvals of two admins.</summary>
public sealed class AdminZeroizeTests : IDisposable
{
    private readonly Scratch _scratch = new();
    private readonly TwoHsms _deployment = new();

    [Fact]
    public void Admins_zeroize_an_hsm_with_their_quorum_but_never_the_last_one()
    {
        var cli = new CommandLine(_deployment);
        string[] hsms = [.. _deployment.Status().GetProperty("hsms").EnumerateArray().Select(hsm => hsm.GetProperty("hsm").GetString()!)];
        var (first, last) = (hsms[0], hsms[1]);
        cli.Refused(["cluster", "zeroize", "--hsm-id", first]);
        using var admin = new InteractiveShell(_deployment);
        admin.LogIn("admin", cli.AdminPin);
        Assert.Contains(last, admin.Refused("cluster", "zeroize", "--hsm-id", "hsm-anotherhsmx"), StringComparison.Ordinal);

        var signers = RequireTwoAdmins(admin);
        Assert.Contains("Several admins must approve", admin.Refused("cluster", "zeroize", "--hsm-id", first), StringComparison.Ordinal);
        Assert.Equal("Quorum Failed", admin.AskingRefused(Zeroize(first, "one"), _scratch["one"], () => Approve("one", signers[..1]), ""));
        Assert.NotEmpty(KeyFiles(first));

        var done = admin.Asking(Zeroize(first, "two"), _scratch["two"], () => Approve("two", signers), "");
        Assert.StartsWith(first, done.GetProperty("message").GetString(), StringComparison.Ordinal);
        Assert.Empty(KeyFiles(first));
        Assert.Equal([("user", false), ("admin", false), ("admin", true)], Requests(first));

        Assert.Empty(TokenServices(admin));
        admin.Data("quorum", "token-sign", "generate", "--service", "quorum", "--token", _scratch["other"]);
        var otherToken = Assert.Single(TokenServices(admin));
        var refusal = admin.AskingRefused(Zeroize(last, "three"), _scratch["three"], () => Approve("three", signers), "");
        Assert.Contains(otherToken, TokenServices(admin));
        Assert.Contains("nothing was zeroized", refusal, StringComparison.Ordinal);
        Assert.Equal([("admin", false)], Requests(last));
        cli.AsUser("key", "generate-symmetric", "aes", "--label", "afterwards", "--key-length-bytes", "32");
    }

    public void Dispose()
    {
        _deployment.Dispose();
        _scratch.Dispose();
    }

    private static string[] TokenServices(InteractiveShell admin) =>
        [.. admin.Data("quorum", "token-sign", "list").GetProperty("tokens").EnumerateArray().Select(token => token.GetProperty("service").GetString()!)];

    private string[] Zeroize(string hsm, string token) => ["cluster", "zeroize", "--hsm-id", hsm, "--token", _scratch[token]];

    private void Approve(string token, OpenSslSigner[] signers) => Array.ForEach(signers, signer => signer.Approve(_scratch[token], "admin"));

    private string[] KeyFiles(string hsm) => Directory.GetFiles(Path.Combine(_deployment.Dir, "hsms", hsm), "root.*");

    // The users who have asked this HSM to zeroize itself, and whether it has agreed.
    private (string User, bool IsOk)[] Requests(string hsm) =>
        [
            .. SegmentEntries
                .Of(Path.Combine(_deployment.Dir, "hsms", hsm, "audit"))
                .Where(entry => entry.Event.Operation == AuditOperation.EraseHsm && entry.Subject.User.Length > 0)
                .Select(entry => (entry.Subject.User == "admin" ? "admin" : "user", entry.Event.Result == 0)),
        ];

    private OpenSslSigner[] RequireTwoAdmins(InteractiveShell admin)
    {
        admin.Data("user", "create", "--username", "bob", "--role", "admin", "--password", "bob-password-1");
        using var bob = new InteractiveShell(_deployment);
        bob.LogIn("admin", "bob:bob-password-1");
        OpenSslSigner[] signers = [Register(bob, "bob"), Register(admin, "admin")];
        admin.Data("quorum", "token-sign", "set-quorum-value", "--service", "quorum", "--value", "2");
        admin.Data("quorum", "token-sign", "generate", "--service", "quorum", "--token", _scratch["quorum"]);
        Approve("quorum", signers);
        admin.Data("quorum", "token-sign", "set-quorum-value", "--service", "cluster", "--value", "2", "--approval", _scratch["quorum"]);
        return signers;
    }

    private OpenSslSigner Register(InteractiveShell shell, string name)
    {
        var signer = new OpenSslSigner(_scratch, name, OpenSslSigner.P256);
        shell.Data("quorum", "token-sign", "generate", "--service", "registration", "--token", _scratch[name]);
        signer.SignUnsigned(_scratch[name]);
        shell.Data("user", "change-quorum", "token-sign", "register", "--public-key", signer.PublicKey, "--signed-token", _scratch[name]);
        return signer;
    }

    private sealed class TwoHsms() : QuickstartDeployment("--hsms", "2");
}
