using System.Text;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;
using Strongroom.Faults;

namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>
/// One fsync fails and the next ones succeed, as on Linux: the writer reports the failure and acknowledges nothing that may be missing on disk.
/// </summary>
[Collection(typeof(SavedDeployments))]
public sealed class FailedSyncTests : IDisposable
{
    private static readonly Mechanism Cbc = Mechanism.WithIv(Ckm.AesCbcPad, new byte[16]);
    private readonly SavedDeployment _own;
    private readonly Scratch _scratch = new();

    public FailedSyncTests(SavedDeployment own)
    {
        _own = own;
        _own.Restore();
    }

    private string Order => _scratch["fail-once"];

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("/audit/segment-", true)]
    [InlineData("store.db-wal", false)]
    [InlineData("/anchor", false)]
    public async Task The_HSM_stops_and_acknowledges_nothing_until_it_is_started_again(string file, bool isUse)
    {
        SavedDeployment.Change(Path.Combine(Assert.Single(Directory.GetDirectories(Path.Combine(_own.Dir, "hsms"))), "hsm.json"), hsm =>
            hsm["audit"]!["mode"] = "durable"
        );
        using var hsm = new OwnHsm(_own, HostProgram.Build(_scratch["host"], "failing.c", ("FAILING_ONCE", Order)));
        hsm.WaitFor("active");
        using var token = Token.Of(_own);
        var (made, key) = Generate(token, "before");
        Assert.Equal(Ck.Ok, made);

        _scratch.Write("fail-once", file);
        var answer = Task.Run(() => isUse ? token.Encrypt(Cbc, key, [1, 2, 3]).Rv : Generate(token, "during").Rv);
        Assert.Contains("fsync", hsm.WaitFor("failed"), StringComparison.Ordinal);
        Assert.False(answer.IsCompletedSuccessfully && await answer == Ck.Ok);
        Assert.False(File.Exists(Order));

        // The library asks again until an HSM answers.
        hsm.Kill();
        hsm.Start();
        hsm.WaitFor("active");
        var rv = await answer.WaitAsync(TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);
        Assert.True(rv != Ck.Ok || isUse || token.Find(Label("during")).Length == 1, "an acknowledged key is missing");
        Assert.Equal(Ck.Ok, token.Encrypt(Cbc, key, [1, 2, 3]).Rv);
    }

    [Fact]
    public void A_backup_that_is_not_durable_is_refused_and_leaves_no_file()
    {
        using var hsm = new OwnHsm(_own, HostProgram.Build(_scratch["host"], "failing.c", ("FAILING_ONCE", Order)));
        hsm.WaitFor("active");
        var backup = _scratch["cluster.backup"];
        _scratch.Write("fail-once", "/backups/cluster-"); // where the HSM writes it first
        _own.Strongroom("backup", "create", "--out", backup).MustFail("fsync failed");
        Assert.Empty(Directory.GetFiles(_scratch.Folder, "cluster.backup*"));
        Assert.Equal("active", _own.OnlyHsm().GetProperty("state").GetString());
        _own.Strongroom("backup", "create", "--out", backup).MustSucceed();
    }

    [Fact]
    public void State_directory_is_not_created_when_its_sync_fails()
    {
        var program = HostProgram.Build(_scratch["host"], "failing.c", ("FAILING_ONCE", Order));
        _scratch.Write("fail-once", "hsm.json");
        string[] words =
        [
            .. program[1..],
            "create",
            "--state",
            _scratch["new"],
            "--hsm",
            "hsm-abcdefghijk",
            "--address",
            "127.0.0.9",
            "--root-of-trust",
            "file",
            "--store",
            _scratch["store.db"],
        ];
        Programs.Run("env", ["-i", .. OwnHsm.Clean.Select(variable => $"{variable.Key}={variable.Value}"), program[0], .. words]).MustFail("fsync failed");
        Assert.False(File.Exists(Path.Combine(_scratch["new"], "hsm.json")));
    }

    [Fact]
    public void Exports_and_deployment_files_are_refused_when_their_sync_fails()
    {
        using var hsm = new OwnHsm(_own);
        hsm.WaitFor("active");
        var library = _scratch["failing.so"];
        Programs
            .Run("cc", ["-shared", "-fPIC", "-O1", "-o", library, Path.Combine(Programs.Repository, "tests", "support", "faults", "failing.c"), "-ldl"])
            .MustSucceed();
        var cli = new CloudHsmCli.CommandLine(_own);
        var faulty = new Dictionary<string, string> { ["LD_PRELOAD"] = library, ["FAILING_ONCE"] = Order };

        _scratch.Write("fail-once", "export/segment-");
        string[] export = ["audit", "export", "--path", _scratch["export"]];
        Assert.Contains("fsync failed", cli.Refused(export, "admin", cli.AdminPin, faulty), StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(_scratch["export"], "end.json")));
        Assert.True(cli.AsAdmin(export).GetProperty("intact").GetBoolean());

        _scratch.Write("fail-once", "owner");
        Programs
            .Run(Path.Combine(Programs.Repository, "strongroom"), ["ceremony", "create", "--no-passphrase", "--out", _scratch["roots"]], faulty)
            .MustFail("fsync failed");
    }

    private static (ulong Rv, ulong Handle) Generate(Token session, string label) =>
        session.Generate(
            new(Ckm.AesKeyGen),
            Label(label),
            CkAttribute.Of(Cka.Token, true),
            CkAttribute.Of(Cka.ValueLen, 32),
            CkAttribute.Of(Cka.Encrypt, true)
        );

    private static CkAttribute Label(string label) => CkAttribute.Of(Cka.Label, Encoding.ASCII.GetBytes(label));
}
