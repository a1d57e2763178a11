using System.Text;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;
using Strongroom.Faults;

namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>
/// The disk is really full: requests that must write are refused with that reason, all others succeed, and everything works again once there is free space.
/// </summary>
[Collection(typeof(SavedDeployments))]
public sealed class FullDiskTests
{
    private const ulong DeviceMemory = 0x31;
    private static readonly Mechanism Cbc = Mechanism.WithIv(Ckm.AesCbcPad, new byte[16]);
    private readonly SavedDeployment _own;

    public FullDiskTests(SavedDeployment own)
    {
        _own = own;
        _own.Restore();
    }

    [Fact]
    public void Full_store_refuses_writes_with_the_reason_and_keys_stay_usable()
    {
        using var disk = new SmallDisk(Path.Combine(_own.Dir, "clusters"), mebibytes: 8);
        using var hsm = new OwnHsm(_own);
        hsm.WaitFor("active");
        using var token = Token.Of(_own);
        var (made, key) = Generate(token, "before");
        Assert.Equal(Ck.Ok, made);

        disk.Fill();
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(DeviceMemory, Generate(token, "while it is full").Rv);
            Assert.Equal(Ck.Ok, token.Encrypt(Cbc, key, [1, 2, 3]).Rv);
        }

        Assert.Contains("the store is full", File.ReadAllText(Path.Combine(_own.Dir, "client", "pkcs11.log")), StringComparison.Ordinal);
        Assert.Empty(token.Find(Label("while it is full")));
        Assert.Single(token.Find(Label("before")));
        var (session, temporary) = token.Generate(
            new(Ckm.AesKeyGen),
            CkAttribute.Of(Cka.Token, false),
            CkAttribute.Of(Cka.ValueLen, 16),
            CkAttribute.Of(Cka.Encrypt, true)
        );
        Assert.Equal(Ck.Ok, session);
        Assert.Equal(Ck.Ok, token.Encrypt(Cbc, temporary, [1, 2, 3]).Rv);

        // The HSM also starts while the disk is full.
        hsm.Kill();
        hsm.Start();
        hsm.WaitFor("active");
        Assert.Equal(Ck.Ok, token.Encrypt(Cbc, key, [1, 2, 3]).Rv);

        disk.MakeRoom();
        Assert.Equal(Ck.Ok, Generate(token, "after").Rv);
        Assert.Single(token.Find(Label("after")));
        Assert.Equal("active", _own.OnlyHsm().GetProperty("state").GetString());
    }

    [Fact]
    public void Keys_work_with_a_full_state_directory_while_the_log_has_reserved_space()
    {
        using var disk = new SmallDisk(Path.Combine(_own.Dir, "hsms"), mebibytes: 48);
        using var hsm = new OwnHsm(_own);
        hsm.WaitFor("active");
        using var token = Token.Of(_own);
        var (made, key) = Generate(token, "before");
        Assert.Equal(Ck.Ok, made);

        disk.Fill();
        Assert.Equal(Ck.Ok, Generate(token, "while it is full").Rv);
        Assert.Equal(Ck.Ok, token.Encrypt(Cbc, key, [1, 2, 3]).Rv);

        hsm.Kill();
        hsm.Start();
        hsm.WaitFor("active");
        Assert.Equal(Ck.Ok, token.Encrypt(Cbc, key, [1, 2, 3]).Rv);
        Assert.Equal(Ck.Ok, Generate(token, "after a restart").Rv);
        Assert.Single(token.Find(Label("while it is full")));

        disk.MakeRoom();
        Assert.Equal(Ck.Ok, Generate(token, "after").Rv);
    }

    [Fact]
    public void Full_store_allows_logins_counts_wrong_passwords_and_is_reported_to_all_users()
    {
        using var disk = new SmallDisk(Path.Combine(_own.Dir, "clusters"), mebibytes: 8);
        using var hsm = new OwnHsm(_own);
        hsm.WaitFor("active");
        var cli = new CloudHsmCli.CommandLine(_own);
        cli.AsAdmin("user", "create", "--username", "guessed", "--role", "crypto-user", "--password", "the-right-one-1");
        Assert.Equal(0, _own.Metric("strongroom_disk_full", "disk=\"store\""));

        disk.Fill();
        for (var i = 0; i < 40; i++)
        {
            using var token = Token.Of(_own);
        }

        Assert.Equal(0, cli.Run(["key", "list"], null, "guessed:the-right-one-1").ExitCode);
        for (var guess = 0; guess < 5; guess++)
        {
            Assert.Contains("the password is wrong", cli.Refused(["key", "list"], null, $"guessed:wrong-{guess}"), StringComparison.Ordinal);
        }

        Assert.Contains("locked after five wrong passwords", cli.Refused(["key", "list"], null, "guessed:the-right-one-1"), StringComparison.Ordinal);

        Waiting.Until(() => _own.Metric("strongroom_disk_full", "disk=\"store\"") == 1, "the metrics say that the disk is full");
        _own.WaitForText("status", "the disk of its store is full");
        Assert.Contains("the disk of its store is full", cli.AsUser("cluster", "health").GetProperty("warnings").ToString(), StringComparison.Ordinal);

        disk.MakeRoom();
        Waiting.Until(() => _own.Metric("strongroom_disk_full") == 0, "the metrics say that there is room");
        cli.AsAdmin("user", "change-password", "--username", "guessed", "--role", "crypto-user", "--password", "another-one-1");
    }

    [Theory]
    [InlineData("clusters")]
    [InlineData("hsms")]
    public void Exhausted_quota_refuses_only_operations_that_need_space(string tree)
    {
        using var scratch = new Scratch();
        using var hsm = new OwnHsm(
            _own,
            HostProgram.Build(scratch["host"], "quota.c", ("QUOTA", scratch["used-up"]), ("QUOTA_ROOT", Path.Combine(_own.Dir, tree)))
        );
        hsm.WaitFor("active");
        using var token = Token.Of(_own);
        var (made, key) = Generate(token, "before");
        Assert.Equal(Ck.Ok, made);

        scratch.Write("used-up", "");
        var refused = 0;
        for (var i = 0; i < 400 && refused < 3; i++)
        {
            var rv = Generate(token, "with the quota used up").Rv;
            Assert.True(rv is Ck.Ok or DeviceMemory, $"0x{rv:X}");
            refused += rv == DeviceMemory ? 1 : 0;
            Assert.Equal(Ck.Ok, token.Encrypt(Cbc, key, [1, 2, 3]).Rv);
        }

        Assert.Equal(tree == "clusters" ? 3 : 0, refused);
        new CloudHsmCli.CommandLine(_own).AsUser("key", "list"); // a new login must succeed, too
        Assert.Equal("active", _own.OnlyHsm().GetProperty("state").GetString());

        File.Delete(scratch["used-up"]);
        Assert.Equal(Ck.Ok, Generate(token, "after").Rv);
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
