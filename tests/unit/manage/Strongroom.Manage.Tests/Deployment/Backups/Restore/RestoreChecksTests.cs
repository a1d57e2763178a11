using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

public sealed class RestoreChecksTests : IDisposable
{
    private static readonly HsmRecord Existing = new(OtherMaker, Cluster, "127.0.0.2", "file", "a");
    private static readonly RestoreOptions Plain = new(null, null, WithoutKms: false, WithoutRegionStore: false, ReplaceEndpoint: false);

    private readonly BackupSite _site = new(hasRepository: false);
    private readonly string _file;

    public RestoreChecksTests() => _file = _site.Regions.FileOf(_site.Keep(Entry('a') with { HasKms = true }, "passphrase"));

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData("", "", null)]
    [InlineData("drill", "drill", null)]
    [InlineData("without KMS", "without KMS", null)]
    [InlineData("without KMS", "", "without its KMS")]
    [InlineData("", "drill", "with its backup repository")]
    [InlineData("", "without KMS", "can't apply --without-kms")]
    [InlineData("drill", "", "Without --drill")]
    public void Repeated_restore_must_keep_the_choices_of_the_loaded_backup(string before, string choice, string? cause)
    {
        var folder = Directory.CreateDirectory(_site.Layout.Hsm(Existing.Id)).FullName;
        File.WriteAllText(Path.Combine(folder, "cluster.sealed"), "");
        var earlier = new JournalEntry("restore", Cluster, [], "") { Backup = new("", before == "without KMS", before == "drill") };
        var checks = ChecksOf(Plain with { WithoutKms = choice == "without KMS", WithoutRegionStore = choice == "drill" }, earlier);

        AssertRefusal(cause, () => checks.RequireFittingOptions([Existing]));
    }

    [Theory]
    [InlineData("same", false, HsmRunState.Unaccepted, null)]
    [InlineData("same", true, HsmRunState.Unaccepted, null)]
    [InlineData("same", false, HsmRunState.Active, null)]
    [InlineData("same", true, HsmRunState.Active, "restored into a new HSM")]
    [InlineData("same", false, HsmRunState.Initialized, "restored into a new HSM")]
    [InlineData("other", false, HsmRunState.Unaccepted, "another backup")]
    [InlineData("other", true, HsmRunState.Unaccepted, "restored into a new HSM")]
    [InlineData(null, false, HsmRunState.Unaccepted, "waits for an admin")]
    [InlineData(null, false, HsmRunState.Active, "restored into a new HSM")]
    public void HSM_with_a_cluster_is_accepted_only_for_its_unfinished_restore(string? loaded, bool isPaused, HsmRunState state, string? cause)
    {
        var backup = new LoadedBackup(loaded == "same" ? BackupFingerprint.Of(_file) : "other", false, false);
        var earlier = loaded is null ? null : new JournalEntry("restore", Cluster, [], "") { Backup = backup, IsPaused = isPaused };

        AssertRefusal(cause, () => ChecksOf(Plain, earlier).RequireSameRestore(Existing, state));
    }

    [Fact]
    public void Root_of_trust_is_weaker_than_the_backups_only_by_choice()
    {
        var fetched = Plain with { AtLeast = new(0, 0) };

        Assert.Equal("passphrase", ChecksOf(fetched).ChooseRootOfTrust(null));
        Assert.Equal("file", ChecksOf(fetched, root: "file").ChooseRootOfTrust(null));
        Assert.Equal("file", ChecksOf(Plain).ChooseRootOfTrust(Existing));
        Assert.Equal("tpm2", ChecksOf(fetched).ChooseRootOfTrust(Existing with { RootOfTrust = "tpm2" }));
        Assert.Equal("file", ChecksOf(fetched, root: "passphrase").ChooseRootOfTrust(Existing));
        AssertRefusal("is stronger", () => ChecksOf(fetched).ChooseRootOfTrust(Existing));
    }

    [Theory]
    [InlineData("file", null, true, false, false, "root of trust is a file")]
    [InlineData("file", "root.key", true, false, true, null)]
    [InlineData("passphrase", null, false, false, false, null)]
    [InlineData("passphrase", null, false, false, true, "No KMS would be restored")]
    [InlineData("passphrase", null, true, true, true, "No KMS would be restored")]
    public void Options_must_fit_the_backup(string root, string? rootKey, bool hasKms, bool withoutKms, bool replacesEndpoint, string? cause)
    {
        var options = Plain with { RootKey = rootKey, WithoutKms = withoutKms, ReplaceEndpoint = replacesEndpoint };

        AssertRefusal(cause, () => options.Check(_file, new(Cluster, Maker, "FIPS", root) { HasKms = hasKms }));
    }

    [Theory]
    [InlineData("--without-region-store", "Without --drill")]
    [InlineData("--without-kms", "Without --without-kms")]
    [InlineData("--zone", null)]
    public void Trial_stays_a_trial_before_its_backup_is_loaded(string option, string? cause) =>
        AssertRefusal(cause, () => ChecksOf(Plain, new("restore", Cluster, [option], "")).RequireFittingOptions([Existing]));

    [Theory]
    [InlineData("b", false, false, "need an address")]
    [InlineData("b", true, false, null)]
    [InlineData("b", false, true, null)]
    [InlineData(null, false, false, null)]
    public void New_etcd_needs_an_address(string? machine, bool hasAddress, bool hasHsm, string? cause)
    {
        var hsm = new NewHsm(null, "a", _site.Layout.Ceremony, hasAddress ? IPAddress.Loopback : null);
        var checks = new RestoreChecks(_site.Layout, new(_file, BackupFile.Read(_file), hsm, Plain with { Machine = machine }), null, _site);

        AssertRefusal(cause, () => checks.RequireFittingOptions(hasHsm ? [Existing] : []));
    }

    [Theory]
    [InlineData(Cluster, HsmRunState.Unaccepted, null)]
    [InlineData(Cluster, HsmRunState.Active, null)]
    [InlineData(Cluster, HsmRunState.Initialized, "restored into a new HSM")]
    [InlineData(OtherCluster, HsmRunState.Active, "restored into a new HSM")]
    public void Restore_of_the_API_can_be_finished_while_its_KMS_waits(string waiting, HsmRunState state, string? cause)
    {
        new RestoredKmsFolder(_site.Layout).Reserve(waiting, replacesKms: false);
        Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));

        AssertRefusal(cause, () => ChecksOf(Plain).RequireSameRestore(Existing, state));
    }

    [Theory]
    [InlineData(true, false, false, null)]
    [InlineData(false, true, false, null)]
    [InlineData(false, false, true, null)]
    [InlineData(false, false, false, "Nothing was restored")]
    public void Other_identity_CAs_need_a_confirmation_for_a_new_HSM(bool areSame, bool isConfirmed, bool hasHsm, string? cause)
    {
        new CeremonyRoots(_site.Layout.Ceremony).Create("Example", [], Now);
        var options = Plain with { IdentityCa = areSame ? IdentityCaId.OfFolder(_site.Layout.Ceremony) : "00" };
        var input = new RestoreInput(_file, BackupFile.Read(_file), new(null, "a", _site.Layout.Ceremony), options) { ConfirmOtherCas = () => isConfirmed };

        AssertRefusal(cause, () => new RestoreChecks(_site.Layout, input, null, _site).CheckIdentityCas(hasHsm ? Existing : null));

        Assert.Equal(!areSame, _site.Output.Contains("has other identity CAs", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "has certified the new HSM with other")]
    public void Repeated_restore_needs_the_CAs_that_have_certified_its_HSM(bool areSame, string? cause)
    {
        new CeremonyRoots(_site.Layout.Ceremony).Create("Example", [], Now);
        byte[] issuer = areSame ? Convert.FromHexString(IdentityCaId.OfFolder(_site.Layout.Ceremony)!) : [1];
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(issuer));
        using var certificate = request.CreateSelfSigned(Now, Now.AddDays(1));
        var folder = Directory.CreateDirectory(_site.Layout.Hsm(Existing.Id)).FullName;
        File.WriteAllText(Path.Combine(folder, "owner-hardware.crt"), certificate.ExportCertificatePem());

        AssertRefusal(null, () => ChecksOf(Plain).CheckIdentityCas(Existing));
        AssertRefusal(cause, () => ChecksOf(Plain, new("restore", Cluster, [], "")).CheckIdentityCas(Existing));
    }

    [Theory]
    [InlineData(1, "One share is too few")]
    [InlineData(2, null)]
    public void Shares_become_the_root_of_trust_only_when_several_are_needed(int threshold, string? cause)
    {
        var frame = Encoding.ASCII.GetBytes($$"""{"set":{"id":"s","threshold":{{threshold}} } }""");
        var line = Encoding.ASCII.GetBytes($"strongroom-backup 1 {Cluster} {Maker} FIPS shares 2030-01-01T00:00:00Z\n");
        byte[] content = [.. line, 0, 0, 0, (byte)frame.Length, .. frame];
        File.WriteAllBytes(_file, content);

        Assert.Equal("passphrase", ChecksOf(Plain, root: "passphrase").ChooseRootOfTrust(null));
        AssertRefusal(cause, () => Assert.Equal("shares", ChecksOf(Plain).ChooseRootOfTrust(null)));
        Assert.Equal(cause is null, _site.Output.Contains("uses no TPM", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, false, false, "has its own endpoint")]
    [InlineData(true, false, false, null)]
    [InlineData(false, true, false, null)]
    [InlineData(false, false, true, null)]
    public void Endpoint_is_in_the_way_only_of_a_KMS_that_is_still_to_be_loaded(bool withoutKms, bool replacesEndpoint, bool isLoaded, string? cause)
    {
        Directory.CreateDirectory(Path.Combine(_site.Layout.Root, "endpoint"));
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(_site.Layout.Hsm(Existing.Id)).FullName, isLoaded ? "cluster.sealed" : "hsm.log"), "");

        AssertRefusal(cause, () => ChecksOf(Plain with { WithoutKms = withoutKms, ReplaceEndpoint = replacesEndpoint }).RequireFittingOptions([Existing]));
    }

    [Fact]
    public void Choices_can_change_while_no_backup_is_loaded()
    {
        var real = new JournalEntry("restore", Cluster, [], "") { Backup = new("", false, false) };

        AssertRefusal(null, () => ChecksOf(Plain with { WithoutKms = true }, real).RequireFittingOptions([Existing]));
        AssertRefusal(null, () => ChecksOf(Plain with { WithoutRegionStore = true }, real).RequireFittingOptions([Existing]));
        AssertRefusal(null, () => ChecksOf(Plain, real with { Backup = new("", true, false) }).RequireFittingOptions([Existing]));
    }

    [Fact]
    public void Waiting_KMS_can_be_left_out_or_installed_but_not_with_another_backup()
    {
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(_site.Layout.Hsm(Existing.Id)).FullName, "cluster.sealed"), "");
        Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));
        var same = new JournalEntry("restore", Cluster, [], "") { Backup = new(BackupFingerprint.Of(_file), false, false), IsPaused = true };

        AssertRefusal(null, () => ChecksOf(Plain with { WithoutKms = true }, same).RequireFittingOptions([Existing]));
        AssertRefusal(null, () => ChecksOf(Plain, same).RequireSameRestore(Existing, HsmRunState.Active));
        AssertRefusal("a new HSM", () => ChecksOf(Plain, same with { Backup = new("other", false, false) }).RequireSameRestore(Existing, HsmRunState.Active));
    }

    [Fact]
    public void Etcd_of_an_earlier_run_needs_no_address()
    {
        var cluster = Owner.ToDeployed() with { Member = new("b", "127.0.0.1", Cluster) };
        DeploymentFile.Change(_site.Layout, record => record with { Clusters = [cluster] });

        AssertRefusal(null, () => ChecksOf(Plain with { Machine = "b" }).RequireFittingOptions([]));
    }

    [Fact]
    public void Etcd_of_another_cluster_does_not_replace_the_address()
    {
        var other = new DeployedCluster(OtherCluster, "FIPS", Now) { Member = new("b", "127.0.0.1", OtherCluster) };
        DeploymentFile.Change(_site.Layout, record => record with { Clusters = [Owner.ToDeployed(), other] });

        AssertRefusal("need an address", () => ChecksOf(Plain with { Machine = "b" }).RequireFittingOptions([]));
    }

    [Fact]
    public void Backup_without_a_KMS_needs_no_room_for_one_and_its_trial_stays_a_trial()
    {
        _site.Keep(Entry('a'), "passphrase");
        Directory.CreateDirectory(Path.Combine(_site.Layout.Root, "endpoint"));
        AssertRefusal(null, () => ChecksOf(Plain).RequireFittingOptions([]));

        var folder = Directory.CreateDirectory(_site.Layout.Hsm(Existing.Id)).FullName;
        File.WriteAllText(Path.Combine(folder, "cluster.sealed"), "");
        var trial = new JournalEntry("restore", Cluster, [], "") { Backup = new("", true, false) };

        AssertRefusal("Without --without-kms", () => ChecksOf(Plain, trial).RequireFittingOptions([Existing]));
        AssertRefusal(null, () => ChecksOf(Plain with { WithoutRegionStore = true }, trial).RequireFittingOptions([Existing]));
    }

    [Fact]
    public void Refusals_name_the_command_that_continues()
    {
        var other = new JournalEntry("restore", Cluster, ["--zone", "b"], "") { Backup = new("other", false, false) };
        var fetched = ChecksOf(Plain with { AtLeast = new(0, 0) });

        Assert.Equal(OwnCommand.FromJournal(_site.Layout.Root, "restore", ["--zone", "b"]), RemedyAfter(other));
        Assert.Equal(OwnCommand.In(_site.Layout, "store accept", "--cluster", Cluster), RemedyAfter(null));
        Assert.Equal(
            $"Restore it into an empty --dir, with --backup {IdOf('a')}.",
            Assert.Throws<RefusalException>(() => fetched.ChooseRootOfTrust(Existing)).Remedy
        );

        string? RemedyAfter(JournalEntry? earlier)
        {
            var checks = ChecksOf(Plain, earlier);
            const HsmRunState State = HsmRunState.Unaccepted;
            return Assert.Throws<RefusalException>(() => checks.RequireSameRestore(Existing, State)).Remedy;
        }
    }

    private static void AssertRefusal(string? cause, Action check)
    {
        if (cause is null)
        {
            Assert.Null(Record.Exception(check));
            return;
        }

        Assert.Contains(cause, Assert.Throws<RefusalException>(check).Message, StringComparison.Ordinal);
    }

    private RestoreChecks ChecksOf(RestoreOptions options, JournalEntry? earlier = null, string? root = null) =>
        new(_site.Layout, new(_file, BackupFile.Read(_file), new(root, "a", _site.Layout.Ceremony), options), earlier, _site);
}
