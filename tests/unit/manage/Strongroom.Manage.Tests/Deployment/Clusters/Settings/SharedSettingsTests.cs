using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Trail;
using Strongroom.Files;
using Strongroom.WebConsole;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings;

public sealed class SharedSettingsTests(TestHsm hsm) : TwoMachines(hsm)
{
    private const string Rules = "key-rules.json",
        Kms = "kms/kms.json";

    private static readonly TimeSpan Now = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Store_and_key_of_one_machine_reach_the_other()
    {
        await SetRepositoryAsync(A, "first");
        B.Update();
        await SetRepositoryAsync(A, "second");
        File.Delete(new RegionFiles(A.Layout).RecordFile(Region));

        UpdateBoth();

        Assert.All([A, B], machine => Assert.Equal(A.Outside("second"), RepositoryOf(machine)));
        Assert.Equal(File.ReadAllText(A["second.key"]), File.ReadAllText(new RegionFiles(B.Layout).KeyFile(Region)));
        Assert.Single(Directory.GetFiles(B[$"regions/{Region}"], "former-*"));
        Assert.Equal(A.Outside("first"), Assert.Single(FormerLogFiles.ListComplete(B.Layout, Region)).Read().Record.Store);
    }

    [Theory]
    [InlineData("store", "other")]
    [InlineData("other", "store")]
    public async Task Different_stores_or_keys_of_upgraded_machines_stay_until_an_admin_chooses(string store, string key)
    {
        new RegionFiles(A.Layout).Replace(Region, new(1, A.Outside("store")), new string('a', 64));
        new RegionFiles(B.Layout).Replace(Region, new(1, A.Outside(store)), new string(key == "store" ? 'a' : 'b', 64));

        Assert.Empty(A.Update().Concat(B.Update()).Concat(A.Update()));
        Assert.True(Assert.Single(B.Findings).IsFault);
        Assert.EndsWith($"LOCATION --region {Region} --region-key FILE", Assert.Single(B.Findings).Remedy);

        await SetRepositoryAsync(B, "chosen");
        A.Update();
        Assert.Equal(B.Outside("chosen"), RepositoryOf(A));
        Assert.Empty(A.Findings.Concat(B.Findings));
    }

    [Fact]
    public async Task Cut_off_machine_refuses_a_new_store()
    {
        A.IsCutOff = true;

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => SetRepositoryAsync(A, "store"));

        Assert.Contains("several machines", refusal.Message, StringComparison.Ordinal);
        Assert.Null(RepositoryOf(A));
    }

    [Fact]
    public async Task Stopped_single_machine_commits_its_new_store_later()
    {
        await SetRepositoryAsync(A, "first");
        (A.IsAlone, A.IsCutOff) = (true, true);

        await SetRepositoryAsync(A, "second");
        A.IsCutOff = false;
        UpdateBoth();

        Assert.All([A, B], machine => Assert.Equal(A.Outside("second"), RepositoryOf(machine)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Store_that_goes_back_gets_the_newer_settings_again(bool isEmpty)
    {
        await SetRepositoryAsync(A, "first");
        A.Write(Rules, RulesOf(30));
        UpdateBoth();
        var older = isEmpty ? RecordSet.Empty : Stored;
        await SetRepositoryAsync(A, "second");
        A.Write(Rules, RulesOf(60));
        A.Update();

        Stored = older;
        B.Update();
        UpdateBoth();

        Assert.All([A, B], machine => Assert.Equal((A.Outside("second"), 60), (RepositoryOf(machine), DaysAt(machine))));
    }

    [Fact]
    public void Records_that_exceed_a_reply_are_read_in_pages()
    {
        var all = Enumerable.Range(0, 12).Aggregate(RecordSet.Empty, (set, number) => set.Apply([new($"test/{number}", new byte[59_000 + number])]));

        Stored = all;

        Assert.Empty(all.WritesTo(Stored));
        Assert.Throws<RefusalException>(() => Stored = all.Apply([new("test/large", new byte[60_001])]));
    }

    [Fact]
    public void Change_is_computed_again_if_another_machine_came_first()
    {
        var seen = new List<byte[]?>();

        new ClusterRecords(A.Layout, TestHsm.Cluster).Change(all =>
        {
            seen.Add(all.ContentOf("test/name"));
            Stored = RecordSet.Empty.Apply([new("test/name", [1])]);
            return all.Apply([new("test/name", [2])]);
        });

        Assert.Equal([null, [1]], seen);
        Assert.Equal([2], Stored.ContentOf("test/name"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restored_records_give_their_store_and_audit_settings_unless_the_restore_is_a_trial(bool isTrial)
    {
        await SetRepositoryAsync(A, "store");
        A.EditHsm(""" "audit": {"keepDays": 400} """);
        A.StartHsm(Now);
        A.Update();
        B.EditHsm(""" "audit": {} """);

        B.Settings.PrepareRestore(TestHsm.Cluster, isTrial);
        B.Update();
        B.Update();
        B.StartHsm(Now);

        Assert.Equal(isTrial ? null : A.Outside("store"), RepositoryOf(B));
        Assert.Equal(isTrial ? null : 400, (int?)SavedJson.ReadNode(B.HsmSettings)!["audit"]!["keepDays"]);
        Assert.Empty(B.Findings);
    }

    [Fact]
    public async Task Store_that_is_chosen_before_a_restored_cluster_serves_replaces_the_restored_one()
    {
        await SetRepositoryAsync(A, "lost");
        B.Settings.PrepareRestore(TestHsm.Cluster, isTrial: false);
        B.IsCutOff = true;

        await SetRepositoryAsync(B, "new");
        B.IsCutOff = false;
        B.Update();

        Assert.Equal(B.Outside("new"), RepositoryOf(B));
        Assert.Empty(B.Findings);
    }

    [Fact]
    public void Edit_and_deletion_of_the_rules_reach_the_other_machine()
    {
        A.Write(Rules, RulesOf(30));
        UpdateBoth();
        Assert.Equal(30, DaysAt(B));

        B.Write(Rules, RulesOf(60));
        UpdateBoth();
        Assert.Equal(60, DaysAt(A));

        File.Delete(A[Rules]);
        UpdateBoth();
        Assert.False(File.Exists(B[Rules]));
    }

    [Theory]
    [InlineData("{", "is not valid")]
    [InlineData("""{"cluster": {}}""", "is not valid")]
    public void Invalid_edit_is_kept_and_reported(string edit, string expected)
    {
        A.Write(Rules, RulesOf(30));
        UpdateBoth();

        A.Write(Rules, edit);

        UpdateBoth();

        Assert.Equal((edit, 30), (File.ReadAllText(A[Rules]), DaysAt(B)));
        Assert.Contains(expected, Assert.Single(A.Findings).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Simultaneous_edits_are_a_conflict_until_one_is_removed()
    {
        A.Write(Rules, RulesOf(30));
        UpdateBoth();
        A.Write(Rules, RulesOf(40));
        B.Write(Rules, RulesOf(50));

        UpdateBoth();
        Assert.Equal((40, 50), (DaysAt(A), DaysAt(B)));
        Assert.Contains("differs", Assert.Single(B.Findings).Text, StringComparison.Ordinal);

        File.Delete(B[Rules]);
        UpdateBoth();
        Assert.Equal((40, 40), (DaysAt(A), DaysAt(B)));
    }

    [Fact]
    public void Audit_settings_are_shared_after_their_HSM_has_started_with_them()
    {
        var authority = WriteAuthority(A["siem.crt"]);
        A.EditHsm($$""" "zeroizeAfterFailedUnseals": 5, "audit": {"mode": "Kernel", "forward": [{"ca": "{{A["siem.crt"]}}"}]} """);
        B.EditHsm(""" /* a comment */ "audit": {"mode": "Kernel", "forward": []}, "zone": "b" """);
        var other = B.HsmSettings;

        Assert.Empty(A.Update().Concat(B.Update()));
        Assert.All(A.Findings, finding => Assert.Contains("hsm restart", finding.Remedy, StringComparison.Ordinal));

        A.StartHsm(Now);
        UpdateBoth();
        var settings = SavedJson.ReadNode(other)!;
        Assert.Equal((5, "b"), ((int)settings["zeroizeAfterFailedUnseals"]!, (string?)settings["zone"]));
        Assert.StartsWith(B.Layout.Root, (string?)settings["audit"]!["forward"]![0]!["ca"], StringComparison.Ordinal);
        Assert.Equal(authority, File.ReadAllText((string)settings["audit"]!["forward"]![0]!["ca"]!));
        Assert.Contains("a comment", File.ReadAllText(other), StringComparison.Ordinal);
        Assert.Equal(2, B.Findings.Count(finding => finding.Text.Contains("not in effect", StringComparison.Ordinal)));

        B.StartHsm(Now);
        Assert.Empty(A.Findings.Concat(B.Findings));
    }

    [Fact]
    public void New_server_gets_quotas_and_CAs_but_no_client_certificate()
    {
        var authority = WriteAuthority(A["ca.crt"]);
        A.Write(
            Kms,
            $$"""{"format": 1, "cluster": "c", "server": "a", "quotas": {"*": 5}, "attestation_authorities": "{{A["ca.crt"]}}", "proxy_client_key": "a.key"}"""
        );
        B.Write(Kms, """{"format": 1, "cluster": "c", "server": "b", "quotas": null}""");

        UpdateBoth();

        var kms = new KmsFiles(B.Layout).Read()!;
        Assert.Equal(("b", 5, null), (kms.Server, kms.Quotas!["*"], kms.ProxyClientKey));
        Assert.Equal(authority, File.ReadAllText(kms.AttestationAuthorities!));
        Assert.Empty(A.Findings.Concat(B.Findings));
    }

    [Fact]
    public void Restored_records_count_more_than_the_restored_settings_of_a_server()
    {
        A.Write(Kms, """{"format": 1, "cluster": "c", "server": "a", "quotas": {"*": 5}}""");
        A.Update();
        B.Write(Kms, """{"format": 1, "cluster": "c", "server": "withdrawn", "quotas": {"*": 1}}""");

        B.Settings.PrepareRestoreOfKms();
        UpdateBoth();

        Assert.All([A, B], machine => Assert.Equal(5, new KmsFiles(machine.Layout).Read()!.Quotas!["*"]));
    }

    [Fact]
    public void Region_keys_that_differ_only_in_case_are_no_conflict()
    {
        new RegionFiles(A.Layout).Replace(Region, new(1, A.Outside("store")), new string('a', 64));
        new RegionFiles(B.Layout).Replace(Region, new(1, A.Outside("store")), new string('A', 64));

        UpdateBoth();

        Assert.Empty(B.Findings);
    }

    [Fact]
    public void Restore_of_a_KMS_concerns_only_its_cluster_and_ends_with_the_merge()
    {
        A.Write(Kms, """{"format": 1, "cluster": "c", "server": "a"}""");
        A.Update();

        A.Settings.PrepareRestoreOfKms();
        Assert.True(A.Settings.IsRestoring("c"));
        Assert.False(A.Settings.IsRestoring(TestHsm.Cluster));

        A.Update();
        Assert.False(A.Settings.IsRestoring("c"));
    }

    [Fact]
    public void Settings_of_a_KMS_are_committed_and_inherited_without_the_servers()
    {
        A.Write(Kms, """{"format": 1, "cluster": "c", "server": "a", "quotas": {"*": 5}}""");
        B.Write(Kms, """{"format": 1, "cluster": "c", "server": "b"}""");
        var kms = new KmsFiles(B.Layout);

        // The KMS has not imported this machine's records yet.
        Assert.Empty(A.Findings);

        A.CopyRecords();
        A.Settings.Update(withKms: false);
        B.Update();
        Assert.Null(kms.Read()!.Quotas);

        var timeout = new KmsSetting(new KmsFiles(A.Layout), "proxy_timeout_ms");
        A.Settings.CommitEdits();
        A.Settings.Set(timeout, 700, () => timeout.Write(700));
        B.CopyRecords();
        B.Settings.Inherit(new KmsSetting(kms, "proxy_timeout_ms"));
        Assert.Equal(700, kms.Read()!.ProxyTimeoutMs);
        Assert.Null(kms.Read()!.Quotas);

        B.Update();
        Assert.Equal(5, kms.Read()!.Quotas!["*"]);
    }

    [Fact]
    public void Edit_of_a_cut_off_server_is_kept_and_reported()
    {
        A.IsCutOff = true;
        A.Write(Kms, """{"format": 1, "cluster": "c", "server": "a", "quotas": {"*": 5}}""");

        A.Update();

        Assert.Contains("is not committed", Assert.Single(A.Findings).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void New_server_gets_the_console_but_not_its_address()
    {
        B.Write("endpoint/endpoint.json", """{"format": 1, "address": "192.0.2.2", "region": "xx-central-1"}""");
        var provider = new ProviderSettings("https://login.example.com", "id", "groups", "openid", [new("admins", "AROA")]) { ClientSecret = "secret" };
        new ConsoleFiles(A.Layout).Write(new(1, "192.0.2.1:443", 15, []) { Provider = provider });

        UpdateBoth();
        var console = new ConsoleFiles(B.Layout).Read()!;
        Assert.Equal(("127.0.0.1:2280", 15, "secret"), (console.Listen, console.IdleMinutes, console.Provider!.ClientSecret));

        new ConsoleFiles(B.Layout).Delete();
        UpdateBoth();
        Assert.False(new ConsoleFiles(A.Layout).Exist);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData(30, 400)]
    [InlineData(600, 600)]
    public void Repository_keeps_audit_logs_for_the_shared_days_and_at_least_as_long_as_the_trail(int? keepDays, int? kept)
    {
        A.EditHsm(keepDays is null ? "" : $$""" "audit": {"keepDays": {{keepDays}} } """);
        A.StartHsm(Now);
        UpdateBoth();
        B.EditHsm(""" "audit": {"keepDays": 1} """);

        var (trail, audit) = new TrailRetention(B.Layout).FindInRepository(TestHsm.Cluster)!.Value;

        Assert.Equal((400, kept), (trail.Days, audit?.Days));
        B.IsCutOff = true;
        Assert.Null(new TrailRetention(B.Layout).FindInRepository(TestHsm.Cluster));
    }

    private static Task SetRepositoryAsync(SharingMachine machine, string name) =>
        new RepositoryChange(machine.Layout).RunAsync(
            Region,
            new(1, Directory.CreateDirectory(machine.Outside(name)).FullName),
            machine[name + ".key"],
            TestContext.Current.CancellationToken
        );

    private static string? RepositoryOf(SharingMachine machine) => new RegionFiles(machine.Layout).Read(Region)?.Store;

    private static string RulesOf(int days) => $$"""{"accounts": {"*": {"{{KeyRule.RotationName}}": {{days}} } } }""";

    private static int DaysAt(SharingMachine machine) => KeyRuleFile.Read(machine.Layout).FindAccountRule("*")!.RotateWithinDays!.Value;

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
        A.Update();
        B.Update();
        A.Update();
    }
}
