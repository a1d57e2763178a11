using System.Diagnostics;
using System.Text.Json;
using Strongroom.EndToEnd.Tests.Machine;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>
/// Clusters whose records are in etcd: the one that <c>quickstart</c> runs, which these tests also use as the etcd that an administrator runs for other
/// clusters.
/// </summary>
public sealed class EtcdClusterTests(EtcdClusterTests.Own own) : IClassFixture<EtcdClusterTests.Own>
{
    private const string Passphrase = "correct horse battery staple";

    /// <summary>A cluster with an etcd of its own.</summary>
    public sealed class Own() : QuickstartDeployment("--store", "etcd")
    {
        public string Cluster => OnlyHsm().GetProperty("cluster").GetString()!;

        public JsonElement[] Members => [.. Status().GetProperty("etcd").EnumerateArray()];

        public bool IsHealthy => Members is { Length: 3 } members && members.All(member => member.GetProperty("state").GetString() == "healthy");

        private string Endpoints => field ??= string.Join(',', Members.Select(member => $"{member.GetProperty("address").GetString()}:2379"));

        /// <summary>The options by which another cluster is made in this etcd.</summary>
        public string[] Options() =>
            ["--store", "etcd", "--etcd-endpoints", Endpoints, "--etcd-ca", File("ca.crt"), "--etcd-cert", File("hsms.crt"), "--etcd-key", File("hsms.key")];

        private string File(string name) => Path.Combine(Dir, "clusters", Cluster, "etcd", name);
    }

    [Fact]
    public void Keys_stay_usable_while_killed_members_restart()
    {
        Waiting.Until(() => own.IsHealthy, "all members are healthy");
        var killed = own.Members[0];
        Process.GetProcessById(killed.GetProperty("pid").GetInt32()).Kill();
        own.Pkcs11LoggedIn("--list-objects").MustSucceed();
        Waiting.Until(
            () => own.Members[0].GetProperty("starts").GetInt32() > killed.GetProperty("starts").GetInt32() && own.IsHealthy,
            "the member was started again, and all are healthy"
        );

        var logs = own.Strongroom("logs", "--hsm", "etcd-a").MustSucceed().Output;
        Assert.All(logs.Split('\n', StringSplitOptions.RemoveEmptyEntries), line => Assert.StartsWith("etcd-a  ", line, StringComparison.Ordinal));
        Assert.Contains("etcd-a", own.WaitUntilServing().Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Cluster_serves_again_after_the_certificates_of_its_etcd_are_renewed()
    {
        var authority = Path.Combine(own.Dir, "clusters", own.Cluster, "etcd", "ca.crt");
        var before = File.ReadAllText(authority);

        own.Strongroom("etcd", "certificate", "renew").MustSucceed();

        Assert.NotEqual(before, File.ReadAllText(authority));
        Waiting.Until(() => own.IsHealthy, "all members are healthy");
        own.WaitUntilServing();
        own.Pkcs11LoggedIn("--keygen", "--key-type", "AES:32", "--label", "after-the-renewal").MustSucceed();
    }

    [Fact]
    public void Stop_also_ends_the_members_and_a_second_quickstart_keeps_everything()
    {
        var cluster = own.Cluster;
        own.Strongroom("stop").MustSucceed();
        Waiting.Until(() => RunningProcesses.With(own.Dir).Length == 0, "HSM, etcd and supervisor have ended");

        Assert.Contains("Verified OK", own.Strongroom("quickstart", "--store", "etcd").MustSucceed().Output, StringComparison.Ordinal);
        Assert.Equal(cluster, own.Cluster);
        own.Strongroom("quickstart", "--store", "sqlite").MustFail("keeps them there");
    }

    [Fact]
    public void Cluster_uses_an_external_etcd_and_an_outage_only_delays_it()
    {
        using var other = new TestDeployment();
        using var scratch = new Scratch();
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), ["ceremony", "create", "--no-passphrase", "--out", scratch["roots"]]).MustSucceed();
        string[] create = ["cluster", "create", "--ceremony", scratch["roots"]];
        string[] sealedByPassphrase = [.. create, "--root-of-trust", "passphrase", .. own.Options()];
        other.StrongroomWith(Passphrase + "\n", sealedByPassphrase).MustFail("strongroom unseal --dir");
        other.StrongroomWith(Passphrase + "\n", "unseal").MustSucceed();
        var cluster = other.OnlyHsm().GetProperty("cluster").GetString()!;

        own.Strongroom("stop").MustSucceed();
        other.Strongroom([.. create, "--cluster", cluster]).MustFail($"--cluster {cluster}").MustFail("most of its members run");
        own.Strongroom("up").MustSucceed();
        Waiting.Until(() => own.IsHealthy, "etcd is back");
        own.WaitForKms();
        Assert.Contains("Activation code", other.Strongroom([.. create, "--cluster", cluster]).MustSucceed().Output, StringComparison.Ordinal);

        Assert.Contains("still in etcd", other.Strongroom("cluster", "delete", "--yes").MustSucceed().Output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public void Init_keeps_the_etcd_when_it_is_continued_without_the_options()
    {
        using var other = new TestDeployment();
        using var scratch = new Scratch();
        var answers = scratch.Write(
            "answers.json",
            """
            { "organisation": "Example Ltd", "ceremony": "roots", "ceremony_passphrase_file": "secret", "ca": "ca", "mode": "NON_FIPS", "root_of_trust": "file",
              "hsms": ["local", "local"], "admins": ["admin", "alice", "bob"], "admin_keys": "admins", "applications": ["app"], "kms": "local",
              "password_files": { "admin": "secret", "alice": "secret", "bob": "secret" }, "backups": "none" }
            """
        );
        other.Strongroom(["init", "--answers", answers, .. own.Options()]).MustFail(scratch["secret"]);
        scratch.Write("secret", Passphrase + "\n");
        other.Strongroom("init").MustSucceed();
        other.Strongroom("init", "--store", "sqlite").MustFail("its records are not in sqlite");

        var hsms = Directory.GetDirectories(Path.Combine(other.Dir, "hsms"));
        Assert.Equal(2, hsms.Count(hsm => File.ReadAllText(Path.Combine(hsm, "hsm.json")).Contains("etcd://", StringComparison.Ordinal)));
        Programs.Run("sh", ["-euc", $". {other.Dir}/customer/app.env; cloudhsm-cli key generate-symmetric aes --label a --key-length-bytes 32"]).MustSucceed();
        other.WaitUntilServing();
    }

    [Fact]
    public void A_backup_is_not_restored_over_the_records_of_its_cluster_but_into_another_store()
    {
        using var other = new TestDeployment();
        using var restored = new TestDeployment();
        using var scratch = new Scratch();
        own.Strongroom("kms", "rotate", "--as-password-file", Path.Combine(own.Dir, "customer", "admin.password")).MustSucceed();
        own.Strongroom("backup", "create", "--out", scratch["cluster.backup"]).MustSucceed();
        var rootKey = Path.Combine(own.Dir, "hsms", own.OnlyHsm().GetProperty("hsm").GetString()!, "root.key");
        string[] restore = ["restore", "--backup", scratch["cluster.backup"], "--root-key", rootKey, "--ceremony", Path.Combine(own.Dir, "ceremony")];
        other.Strongroom([.. restore, .. own.Options()]).MustFail($"etcdctl del --prefix {own.Cluster}/");
        own.Pkcs11LoggedIn("--list-objects").MustSucceed();

        // The KMS had shared its records. After the move, only this KMS uses them.
        var address = LoopbackAddress.Draw();
        restored.Strongroom([.. restore, "--address", address]).MustSucceed();
        Assert.Contains(address, restored.Status().GetProperty("endpoint").GetProperty("url").GetString(), StringComparison.Ordinal);
        restored.Strongroom("store", "accept", "--as-password-file", Path.Combine(own.Dir, "customer", "admin.password")).MustSucceed();
        restored.WaitForKms();
        FirstMessage.MustOpen(restored.Dir, own.Dir);
    }
}
