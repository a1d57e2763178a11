using System.Text.Json.Nodes;
using Strongroom.EndToEnd.Tests.Durability;
using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.Backups;

/// <summary>Disaster recovery: the host is lost, and a new host restored from the backup serves the same applications.</summary>
[Trait("Suite", "drill")]
public sealed class DrillTests : IDisposable
{
    private readonly QuickstartDeployment _old = new();
    private readonly TestDeployment _new = new();
    private readonly Scratch _safe = new();

    [Fact]
    public void New_host_serves_the_keys_of_the_lost_host()
    {
        var hsm = _old.OnlyHsm().GetProperty("hsm").GetString()!;
        using (var token = Token.Of(_old))
        {
            var settings = Path.Combine(_old.Dir, "hsms", hsm, "hsm.json");
            File.WriteAllText(settings, File.ReadAllText(settings).Replace("\"capacityMiB\": 8192", "\"capacityMiB\": 777", StringComparison.Ordinal));
            StoreThatFailsIsReported();
            var makers = new KeyMakers(token, "before the loss");
            makers.WaitForMore(20);
            _old.Strongroom("backup", "create", "--out", _safe["while-it-is-busy"]).MustSucceed();
            makers.Stop();
            var made = _old.Strongroom("backup", "create", "--out", _safe["cluster.backup"]).MustSucceed();
            Assert.Contains("verified", made.Output, StringComparison.Ordinal);
            _old.Strongroom("backup", "create", "--out", _safe["cluster.backup"]).MustFail("already exists");

            Assert.Contains("leave out --drill", made.Output, StringComparison.Ordinal);
            Assert.Contains("leave out --without-kms", _old.Strongroom("backup", "create", "--without-kms").MustSucceed().Output, StringComparison.Ordinal);
            Assert.Contains("is without the KMS", _old.Strongroom("doctor").Errors, StringComparison.Ordinal);

            // The customer keeps copies of the root of trust, the admin's password and the ceremony's roots elsewhere. Then the host is lost.
            File.Copy(Path.Combine(_old.Dir, "hsms", hsm, "root.key"), _safe["root.key"]);
            File.Copy(Path.Combine(_old.Dir, "customer", "admin.password"), _safe["admin.password"]);
            Programs.Run("cp", ["-a", Path.Combine(_old.Dir, "ceremony"), _safe["roots"]]).MustSucceed();
            _old.Strongroom("stop").MustSucceed();
            foreach (var tree in (string[])["hsms", "clusters", "kms", "strongroom.json"])
            {
                Programs.Run("rm", ["-r", Path.Combine(_old.Dir, tree)]).MustSucceed();
            }

            string[] restore = ["restore", "--backup", _safe["cluster.backup"], "--ceremony", _safe["roots"]];
            _new.Strongroom(restore).MustFail("--root-key");
            _new.Strongroom([.. restore, "--root-key", AnotherKey()]).MustFail("can't be decrypted");
            _new.Strongroom([.. restore, "--root-key", _safe["root.key"]]).MustSucceed();
            _new.Strongroom([.. restore, "--root-key", _safe["root.key"]]).MustSucceed(); // repeated
            string[] another = ["restore", "--backup", _safe["while-it-is-busy"], "--ceremony", _safe["roots"], "--root-key", _safe["root.key"]];
            _new.Strongroom(another).MustFail("restored into a new HSM");
            Assert.Contains(_safe["store"], _new.Strongroom("backup", "repository", "list").Output, StringComparison.Ordinal);
            Assert.Equal("unaccepted", _new.OnlyHsm().GetProperty("state").GetString());
            _new.WaitForText("status", "strongroom store accept");
            string[] accept = ["store", "accept", "--as-password-file", _safe["admin.password"]];
            _new.Strongroom([.. accept, "--as", "admin", "--as", "another"]).MustFail("one --as-password-file for each --as");
            _new.Strongroom([.. accept, "--as-signature-file", "admin"]).MustFail("USER=FILE");
            string[] signature = ["--as-signature-file", $"admin={_safe["root.key"]}"];
            _new.Strongroom([.. accept, .. signature, .. signature]).MustFail("another signature");
            _new.Strongroom([.. accept, "--as", "another", .. signature]).MustFail("not one of the approving admins");
            _new.Strongroom([.. accept, "--as", "another"]).MustFail("no unlocked admin");
            _new.Strongroom(accept).MustSucceed();
            Assert.Equal("active", _new.OnlyHsm().GetProperty("state").GetString());
            Assert.Equal(777L << 20, _new.Metric("strongroom_audit_capacity_bytes"));
            _new.WaitForKms();

            // The new host has the lost one's address, so that AWS's clients need no change.
            FirstMessage.MustOpen(_old.Dir, _old.Dir);
            PointApplicationsAt(_new.Address());
        }

        // A newly started application finds the keys with the same password and the same configuration; only the address differs.
        using var again = Token.Of(_old);
        Assert.NotEmpty(again.Find(KeyMakers.MarkOf("before the loss")));
        _new.Strongroom("store", "accept", "--as-password-file", _safe["admin.password"]).MustSucceed();
    }

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
        _safe.Dispose();
    }

    private void StoreThatFailsIsReported()
    {
        string[] backup = ["backup", "create", "--region", "xx-central-1"];
        Directory.CreateDirectory(_safe["store"]);
        _old.Strongroom("backup", "repository", "set", _safe["store"], "--region", "xx-central-1", "--region-key", _safe["region.key"]).MustSucceed();
        Directory.Move(_safe["store"], _safe["unmounted"]);
        _old.Strongroom(backup).MustFail("has not reached");
        _old.Strongroom("status").MustFail("do not reach the repository");
        Directory.Move(_safe["unmounted"], _safe["store"]);
        _old.Strongroom(backup).MustSucceed();
        Assert.True(Directory.GetFiles(_safe["store"], "*.backup").Length >= 2);
        _old.WaitUntilServing();
    }

    private string AnotherKey()
    {
        var path = _safe.Write("another.key", new byte[32]);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return path;
    }

    private void PointApplicationsAt(string address)
    {
        var file = _old.Variables["STRONGROOM_PKCS11_CONFIG"];
        var configuration = JsonNode.Parse(File.ReadAllText(file))!;
        configuration["clusters"]![0]!["hsms"]![0]!["address"] = address;
        File.WriteAllText(file, configuration.ToJsonString());
    }
}
