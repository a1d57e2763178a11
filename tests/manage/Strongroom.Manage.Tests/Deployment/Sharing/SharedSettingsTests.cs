using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Api.Records;
using Strongroom.Deployment.KeyRules;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Regions;
using Strongroom.Files;
using Strongroom.WebConsole;

namespace Strongroom.Manage.Tests.Deployment.Sharing;

public sealed class SharedSettingsTests : IDisposable
{
    private const string Region = "xx-central-1",
        Rules = "key-rules.json",
        Kms = "kms/kms.json";

    private static readonly DeployedCluster Cluster = new(ClusterId.New().Value, "FIPS", default);
    private readonly SharingMachine _a,
        _b;

    public SharedSettingsTests()
    {
        var store = new StrongBox<RecordSet>(RecordSet.Empty);
        (_a, _b) = (new(store), new(store));
    }

    [Fact]
    public async Task Store_and_key_of_one_machine_reach_the_other()
    {
        await SetStoreAsync(_a, "first");
        _b.Update();
        await SetStoreAsync(_a, "second");
        File.Delete(new RegionFiles(_a.Layout).RecordFile(Region));

        UpdateBoth();

        Assert.All([_a, _b], machine => Assert.Equal(_a["second"], StoreOf(machine)));
        Assert.Equal(File.ReadAllText(_a["second.key"]), File.ReadAllText(new RegionFiles(_b.Layout).KeyFile(Region)));
        Assert.Single(Directory.GetFiles(_b[$"regions/{Region}"], "former-*"));
    }

    [Theory]
    [InlineData("store", "other")]
    [InlineData("other", "store")]
    public async Task Different_stores_or_keys_of_upgraded_machines_stay_until_an_admin_chooses(string store, string key)
    {
        new RegionFiles(_a.Layout).Replace(Region, new(1, _a["store"]), new string('a', 64));
        new RegionFiles(_b.Layout).Replace(Region, new(1, _a[store]), new string(key == "store" ? 'a' : 'b', 64));

        Assert.Empty(_a.Update().Concat(_b.Update()).Concat(_a.Update()));
        Assert.True(Assert.Single(_b.Findings).IsFault);

        await SetStoreAsync(_b, "chosen");
        _a.Update();
        Assert.Equal(_b["chosen"], StoreOf(_a));
        Assert.Empty(_a.Findings.Concat(_b.Findings));
    }

    [Fact]
    public async Task Cut_off_machine_refuses_a_new_store()
    {
        _a.IsCutOff = true;

        await Assert.ThrowsAsync<IdentityException>(() => SetStoreAsync(_a, "store"));

        Assert.Null(StoreOf(_a));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restored_records_give_their_store_and_audit_settings_unless_the_restore_is_a_trial(bool isTrial)
    {
        await SetStoreAsync(_a, "store");
        Start(AddHsm(_a, """ "audit": {"keepDays": 400} """));
        _a.Update();
        var restored = AddHsm(_b, """ "audit": {} """);

        _b.Settings.PrepareRestore(isTrial);
        _b.Update();
        _b.Update();

        Assert.Equal(isTrial ? null : _a["store"], StoreOf(_b));
        Assert.Equal(isTrial ? null : 400, (int?)SavedJson.ReadNode(restored)!["audit"]!["keepDays"]);
        Assert.Empty(_b.Findings);
    }

    [Fact]
    public async Task Store_that_is_chosen_before_a_restored_KMS_serves_replaces_the_restored_one()
    {
        await SetStoreAsync(_a, "lost");
        _b.Settings.PrepareRestore(isTrial: false);
        _b.IsCutOff = true;

        await SetStoreAsync(_b, "new");
        _b.IsCutOff = false;
        _b.Update();

        Assert.Equal(_b["new"], StoreOf(_b));
        Assert.Empty(_b.Findings);
    }

    [Fact]
    public void Edit_and_deletion_of_the_rules_reach_the_other_machine()
    {
        _a.Write(Rules, RulesOf(30));
        UpdateBoth();
        Assert.Equal(30, DaysAt(_b));

        _b.Write(Rules, RulesOf(60));
        UpdateBoth();
        Assert.Equal(60, DaysAt(_a));

        File.Delete(_a[Rules]);
        UpdateBoth();
        Assert.False(File.Exists(_b[Rules]));
    }

    [Theory]
    [InlineData("{", "is not valid")]
    [InlineData("""{"cluster": {}}""", "is not valid")]
    [InlineData("{}", "is not committed")]
    public void Edit_that_is_not_shared_is_kept_and_reported(string edit, string expected)
    {
        _a.Write(Rules, RulesOf(30));
        UpdateBoth();
        _a.IsCutOff = edit == "{}";
        _a.Write(Rules, edit);

        UpdateBoth();

        Assert.Equal((edit, 30), (File.ReadAllText(_a[Rules]), DaysAt(_b)));
        Assert.Contains(expected, Assert.Single(_a.Findings).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Simultaneous_edits_are_a_conflict_until_one_is_removed()
    {
        _a.Write(Rules, RulesOf(30));
        UpdateBoth();
        _a.Write(Rules, RulesOf(40));
        _b.Write(Rules, RulesOf(50));

        UpdateBoth();
        Assert.Equal((40, 50), (DaysAt(_a), DaysAt(_b)));
        Assert.Contains("differs", Assert.Single(_b.Findings).Text, StringComparison.Ordinal);

        File.Delete(_b[Rules]);
        UpdateBoth();
        Assert.Equal((40, 40), (DaysAt(_a), DaysAt(_b)));
    }

    [Fact]
    public void Audit_settings_are_shared_after_their_HSM_has_started_with_them()
    {
        var authority = WriteAuthority(_a["siem.crt"]);
        var edited = AddHsm(_a, $$""" "zeroizeAfterFailedUnseals": 5, "audit": {"mode": "Kernel", "forward": [{"ca": "{{_a["siem.crt"]}}"}]} """);
        var other = AddHsm(_b, """ /* a comment */ "audit": {"mode": "Kernel", "forward": []}, "zone": "b" """);
        Start(other);
        File.SetLastWriteTimeUtc(SocketOf(other), DateTime.UtcNow.AddMinutes(-1));

        Assert.Empty(_a.Update().Concat(_b.Update()));
        Assert.All(_a.Findings, finding => Assert.Contains("hsm restart", finding.Remedy, StringComparison.Ordinal));

        Start(edited);
        UpdateBoth();
        var settings = SavedJson.ReadNode(other)!;
        Assert.Equal((5, "b"), ((int)settings["zeroizeAfterFailedUnseals"]!, (string?)settings["zone"]));
        Assert.StartsWith(_b.Layout.Root, (string?)settings["audit"]!["forward"]![0]!["ca"], StringComparison.Ordinal);
        Assert.Equal(authority, File.ReadAllText((string)settings["audit"]!["forward"]![0]!["ca"]!));
        Assert.Contains("a comment", File.ReadAllText(other), StringComparison.Ordinal);
        Assert.Equal(2, _b.Findings.Count(finding => finding.Text.Contains("not in effect", StringComparison.Ordinal)));

        Start(other);
        Assert.Empty(_a.Findings.Concat(_b.Findings));
    }

    [Fact]
    public void New_server_gets_quotas_and_CAs_but_no_client_certificate()
    {
        var authority = WriteAuthority(_a["ca.crt"]);
        _a.Write(
            Kms,
            $$"""{"format": 1, "cluster": "c", "server": "a", "quotas": {"*": 5}, "attestation_authorities": "{{_a["ca.crt"]}}", "proxy_client_key": "a.key"}"""
        );
        _b.Write(Kms, """{"format": 1, "cluster": "c", "server": "b", "quotas": null}""");

        UpdateBoth();

        var kms = new KmsFiles(_b.Layout).Read()!;
        Assert.Equal(("b", 5, null), (kms.Server, kms.Quotas!["*"], kms.ProxyClientKey));
        Assert.Equal(authority, File.ReadAllText(kms.AttestationAuthorities!));
        Assert.Empty(_a.Findings.Concat(_b.Findings));
    }

    [Fact]
    public void New_server_gets_the_console_but_not_its_address()
    {
        _b.Write("endpoint/endpoint.json", """{"format": 1, "address": "192.0.2.2", "region": "xx-central-1"}""");
        var provider = new ProviderSettings("https://login.example.com", "id", "groups", "openid", [new("admins", "AROA")]) { ClientSecret = "secret" };
        new ConsoleFiles(_a.Layout).Write(new(1, "192.0.2.1:443", 15, []) { Provider = provider });

        UpdateBoth();
        var console = new ConsoleFiles(_b.Layout).Read()!;
        Assert.Equal(("127.0.0.1:2280", 15, "secret"), (console.Listen, console.IdleMinutes, console.Provider!.ClientSecret));

        new ConsoleFiles(_b.Layout).Delete();
        UpdateBoth();
        Assert.False(new ConsoleFiles(_a.Layout).Exist);
    }

    [Fact]
    public void Retention_and_tags_are_committed_for_all_servers()
    {
        using var first = OpenApi(_a, Adopted);
        using var second = OpenApi(_b, Adopted);

        first.ChangeSettings(record => record.With(record.Clusters[0] with { RetentionDays = 7 }));
        second.ChangeSettings(record => record.With(record.Clusters[0] with { Tags = [new("team", "pki")] }));
        _a.CopyRecords();
        first.FollowSettings();

        Assert.All([first, second], api => Assert.Equal((7, "pki"), (api.Current.Clusters[0].RetentionDays, api.Current.Clusters[0].Tags[0].Value)));
        _a.IsCutOff = true;
        Assert.Throws<IdentityException>(() => first.ChangeSettings(record => record.With(record.Clusters[0] with { RetentionDays = 8 })));
        Assert.Equal(7, ApiFile.ReadFrom(_a.Layout).Clusters[0].RetentionDays);
    }

    [Theory]
    [InlineData(30, 90)]
    [InlineData(365, 90)]
    public void Longest_retention_of_upgraded_machines_applies(int ofFirst, int ofSecond)
    {
        using var first = OpenApi(_a, Adopted with { UsesSharedSettings = false, RetentionDays = ofFirst, Tags = [new("a", "")] });
        using var second = OpenApi(_b, Adopted with { UsesSharedSettings = false, RetentionDays = ofSecond, Tags = [new("b", "")] });

        Assert.True(first.HasUnsharedSettings);
        first.ChangeSettings(record => record);
        second.ChangeSettings(record => record);
        _a.CopyRecords();
        first.FollowSettings();

        Assert.All([first, second], api =>
            Assert.Equal(
                (Math.Max(ofFirst, ofSecond), 2, false),
                (api.Current.Clusters[0].RetentionDays, api.Current.Clusters[0].Tags.Length, api.HasUnsharedSettings)
            )
        );
    }

    public void Dispose()
    {
        _a.Dispose();
        _b.Dispose();
    }

    private static ClusterEntry Adopted =>
        new(Cluster.Cluster, "000000000001", Region, "hsm2m.medium", "FIPS", default) { IsAdopted = true, UsesSharedSettings = true };

    private static ApiFile OpenApi(SharingMachine machine, ClusterEntry cluster)
    {
        var api = ApiFile.Open(machine.Layout);
        api.Change(record => record.With(cluster));
        return api;
    }

    private static Task SetStoreAsync(SharingMachine machine, string name) =>
        new RegionFiles(machine.Layout).WriteAsync(
            Region,
            new(1, Directory.CreateDirectory(machine[name]).FullName),
            machine[name + ".key"],
            TestContext.Current.CancellationToken
        );

    private static string? StoreOf(SharingMachine machine) => new RegionFiles(machine.Layout).Read(Region)?.Store;

    private static string RulesOf(int days) => $$"""{"accounts": {"*": {"{{KeyRule.RotationName}}": {{days}} } } }""";

    private static int DaysAt(SharingMachine machine) => KeyRuleFile.Read(machine.Layout).OfAccount("*")!.RotateWithinDays!.Value;

    // Returns the path of its hsm.json.
    private static string AddHsm(SharingMachine machine, string members)
    {
        var hsm = HsmId.New();
        machine.Write($"hsms/{hsm.Value}/cluster.sealed", "");
        machine.Write($"hsms/{hsm.Value}/hsm.json", $"{{{members}}}");
        DeploymentFile.Change(machine.Layout, deployment =>
            deployment with
            {
                Clusters = [Cluster],
                Hsms = [new HsmRecord(hsm.Value, Cluster.Cluster, "127.0.0.1", "file", "a")],
            }
        );
        return machine.Layout.HsmSettings(hsm);
    }

    private static string SocketOf(string settings) => Path.Combine(Path.GetDirectoryName(settings)!, "control.sock");

    private static void Start(string settings)
    {
        File.WriteAllText(SocketOf(settings), "");
        File.SetLastWriteTimeUtc(SocketOf(settings), DateTime.UtcNow.AddSeconds(1));
    }

    private static string WriteAuthority(string file)
    {
        using var key = ECDsa.Create();
        using var certificate = new CertificateRequest("CN=ca", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UtcNow
        );
        File.WriteAllText(file, certificate.ExportCertificatePem() + "\n");
        return File.ReadAllText(file);
    }

    private void UpdateBoth()
    {
        _a.Update();
        _b.Update();
        _a.Update();
    }
}
