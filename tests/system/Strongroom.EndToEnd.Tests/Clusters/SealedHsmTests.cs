using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>A cluster whose HSM is unsealed by a passphrase, made by hand with <c>strongroom cluster</c>. The openssl program is the customer's CA.</summary>
public sealed class SealedHsmTests : IDisposable
{
    private const string Passphrase = "correct horse battery staple";
    private readonly TestDeployment _deployment = new();
    private readonly Scratch _scratch = new();
    private string _first = "";

    [Fact]
    public void HSM_is_sealed_after_a_crash_until_it_receives_the_passphrase_directly()
    {
        var code = Bear();
        Claim();
        var password = _scratch.Write("password", "admin-password\n");
        _deployment.StrongroomWith($"{code}\nadmin-password\n", "cluster", "activate").MustSucceed();
        _deployment.StrongroomWith("admin-password\nuser-password\n", "user", "create", "app", "--role", "crypto-user").MustSucceed();
        Assert.Equal("active", State());
        _first = StateDirectory();
        GetsNoSeededKeys(password);
        StaysUnsealedInAPlannedRestartUntilAdminsForbidIt(password);
        AnotherHsmHasAPassphraseToo(password);

        Process.GetProcessById(_deployment.HsmPid()).Kill();
        Waiting.Until(() => State() == "sealed", "the HSM is back and sealed");
        Assert.Equal(1, _deployment.WaitForText("status", $"strongroom unseal --dir {_deployment.Dir}").ExitCode);
        _deployment.Strongroom("user", "list").MustFail("seal");

        Unseal("a wrong passphrase").MustFail("passphrase");
        Assert.Equal("sealed", State());

        Unseal(Passphrase).MustSucceed();
        Waiting.Until(() => State() == "active", "the HSM is active");
        string[] restart = ["hsm", "restart", _deployment.OnlyHsm().GetProperty("hsm").GetString()!];
        _deployment.StrongroomWith("a wrong passphrase\n", restart).MustFail("is sealed");
        _deployment.StrongroomWith(Passphrase + "\n", restart).MustSucceed();
        Assert.Equal("active", State());
        Assert.Contains("app", _deployment.Strongroom("user", "list").MustSucceed().Output, StringComparison.Ordinal);
        _deployment
            .Strongroom("user", "change-password", "app", "--as-password-file", password, "--password-file", _scratch.Write("new", "other-password\n"))
            .MustSucceed();
        _deployment.Strongroom("user", "delete", "app", "--as-password-file", password).MustSucceed();
        Assert.DoesNotContain("app", _deployment.Strongroom("user", "list").MustSucceed().Output, StringComparison.Ordinal);
        UnsealsItselfAsAService();
    }

    private void StaysUnsealedInAPlannedRestartUntilAdminsForbidIt(string adminPassword)
    {
        _deployment.StrongroomWith("", "hsm", "restart", Path.GetFileName(_first)).MustSucceed();
        Assert.Equal("active", State());
        _deployment.Strongroom("setting", "set", "restart-unsealed", "off", "--as", "admin", "--as-password-file", adminPassword).MustSucceed();
    }

    // `hsm create` needs the passphrase in its pipe only once.
    private void AnotherHsmHasAPassphraseToo(string adminPassword)
    {
        _deployment.StrongroomWith(Passphrase + "\n", "hsm", "create", "--zone", "b", "--as-password-file", adminPassword).MustSucceed();
        var made = _deployment
            .Status()
            .GetProperty("hsms")
            .EnumerateArray()
            .Select(hsm => hsm.GetProperty("hsm").GetString()!)
            .Single(hsm => hsm != Path.GetFileName(_first));
        Assert.Empty(Directory.GetFiles(Path.Combine(_deployment.Dir, "hsms"), "root.key", SearchOption.AllDirectories));

        // If both restarts began at once, each would find that the other HSM serves, and both HSMs would be sealed.
        var restarts = new[] { made, Path.GetFileName(_first) }.Select(hsm => Task.Run(() => _deployment.Strongroom("hsm", "restart", hsm))).ToArray();
        Assert.Single(restarts, restart => restart.Result.Errors.Contains("No other HSM", StringComparison.Ordinal));
        _deployment.StrongroomWith(Passphrase + "\n", "unseal").MustSucceed();

        Assert.Contains(
            "has destroyed its keys",
            _deployment.Strongroom("hsm", "delete", made, "--as-password-file", adminPassword).MustSucceed().Output,
            StringComparison.Ordinal
        );
        Assert.Equal([_first], Directory.GetDirectories(Path.Combine(_deployment.Dir, "hsms")));
        Assert.Equal("active", State());
    }

    // Seed files are only for tests: anyone who can read one has its keys.
    private void GetsNoSeededKeys(string adminPassword)
    {
        _deployment.Strongroom("endpoint", "enable").MustSucceed();
        _deployment.Strongroom("kms", "enable", "--as-password-file", adminPassword).MustSucceed();
        var keys = _scratch.Write(
            "keys.json",
            """{"keys":[{"id":"bc436485-5092-42b8-92a3-0aa8b93536dc","material":"5cdaead27fe7da2de47945d73cd6d79e36494e73802f3cd3869f1d2cb0b5d7a9"}]}"""
        );
        _deployment.Strongroom("kms", "seed", keys).MustFail("is not for tests");
        Assert.False(File.Exists(Path.Combine(_deployment.Dir, "kms", "seed.json")));
    }

    // As systemd starts it, with LoadCredential=passphrase:FILE and Type=notify.
    private void UnsealsItselfAsAService()
    {
        _deployment.Strongroom("stop").MustSucceed();
        _scratch.Write("passphrase", Passphrase + "\n");
        using var notified = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 120_000 };
        notified.Bind(new UnixDomainSocketEndPoint(_scratch["notify"]));
        var start = new ProcessStartInfo(Path.Combine(_deployment.Dir, "bin", "strongroom"), ["supervise", "--dir", _deployment.Dir])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        (start.Environment["CREDENTIALS_DIRECTORY"], start.Environment["NOTIFY_SOCKET"]) = (_scratch.Folder, _scratch["notify"]);
        using var service = Process.Start(start)!;
        var said = new byte[1000];
        var ready = Encoding.UTF8.GetString(said, 0, notified.Receive(said));
        Assert.StartsWith("READY=1\n", ready, StringComparison.Ordinal);
        Assert.EndsWith("is active", ready, StringComparison.Ordinal);

        var before = _deployment.HsmPid();
        Process.GetProcessById(before).Kill();
        Waiting.Until(() => State() == "active" && _deployment.HsmPid() != before, "the HSM is back and unsealed");
    }

    public void Dispose()
    {
        _deployment.Dispose();
        _scratch.Dispose();
    }

    // Creates the cluster; returns its activation code.
    private string Bear()
    {
        _deployment.Strongroom("cluster", "create", "--root-of-trust", "passphrase").MustFail("no identity CAs");
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), ["ceremony", "create", "--no-passphrase", "--out", _scratch["roots"]]).MustSucceed();
        string[] create = ["cluster", "create", "--root-of-trust", "passphrase", "--ceremony", _scratch["roots"], "--json"];
        var waits = _deployment.StrongroomWith(Passphrase + "\n", create);
        if (waits.ExitCode != 0)
        {
            waits.MustFail("strongroom unseal --dir");
            Unseal(Passphrase).MustSucceed();
            waits = _deployment.Strongroom(create);
        }

        using var birth = System.Text.Json.JsonDocument.Parse(waits.MustSucceed().Output);
        Assert.Equal("uninitialized", State());
        return birth.RootElement.GetProperty("activation_code").GetString()!;
    }

    private void Claim()
    {
        _deployment.Strongroom("cluster", "csr", "show", "--out", _scratch["cluster.csr"]).MustSucceed();
        OpenSslCommand
            .Run(
                "req",
                "-x509",
                "-newkey",
                "rsa:3072",
                "-noenc",
                "-subj",
                "/CN=Test CA",
                "-days",
                "30",
                "-keyout",
                _scratch["ca.key"],
                "-out",
                _scratch["ca.crt"]
            )
            .MustSucceed();
        OpenSslCommand
            .Run(
                "x509",
                "-req",
                "-in",
                _scratch["cluster.csr"],
                "-CA",
                _scratch["ca.crt"],
                "-CAkey",
                _scratch["ca.key"],
                "-CAcreateserial",
                "-days",
                "30",
                "-out",
                _scratch["cluster.crt"]
            )
            .MustSucceed();

        // Initializing is refused with another CA than the one that signed the certificate.
        OpenSslCommand
            .Run(
                "req",
                "-x509",
                "-newkey",
                "rsa:3072",
                "-noenc",
                "-subj",
                "/CN=Other CA",
                "-days",
                "30",
                "-keyout",
                _scratch["other.key"],
                "-out",
                _scratch["other.crt"]
            )
            .MustSucceed();
        _deployment.Strongroom("cluster", "initialize", "--certificate", _scratch["cluster.crt"], "--trust-anchor", _scratch["other.crt"]).MustFail("refused");

        _deployment.Strongroom("cluster", "initialize", "--certificate", _scratch["cluster.crt"], "--trust-anchor", _scratch["ca.crt"]).MustSucceed();
        Assert.Equal("initialized", State());
    }

    private string State() => _deployment.OnlyHsm().GetProperty("state").GetString()!;

    private string StateDirectory() => Path.Combine(_deployment.Dir, "hsms", _deployment.OnlyHsm().GetProperty("hsm").GetString()!);

    private Finished Unseal(string passphrase) =>
        Programs.Run(
            Path.Combine(_deployment.Dir, "bin", "strongroom-hsm"),
            ["unseal", "--state", StateDirectory(), "--passphrase-stdin"],
            input: passphrase + "\n"
        );
}
