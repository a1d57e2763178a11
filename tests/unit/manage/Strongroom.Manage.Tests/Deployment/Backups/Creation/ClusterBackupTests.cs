using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Metrics;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Creation;

/// <summary>The backups of a scripted HSM, also through the classes that ask for them.</summary>
public sealed class ClusterBackupTests : IAsyncDisposable
{
    private const string ClusterName = MachineFolder.ClusterName;

    private readonly ScriptedHsms _site = new();
    private readonly ScriptedHsmSocket _hsm;
    private string[] _files = [];

    public ClusterBackupTests()
    {
        _hsm = _site.Add();
        _hsm.Report = _hsm.Report with { UnusableKeys = 7 };
        _hsm.On<BackupRequest, BackupReply>(request =>
        {
            WriteHeader(request.Path, 1);
            return new(Records: 1, Epoch: 2, Sequence: 3, Bytes: 4);
        });
        _hsm.On<BackupWithKmsRequest, BackupWithKmsReply>(request =>
        {
            WriteHeader(request.Path, request.KmsStore == "" ? 1 : 3);
            _files = [.. request.Files.Select(file => file.Name)];
            return new(Records: 1, Epoch: 2, Sequence: 3, KmsRecords: 5, Bytes: 4);
        });
        _hsm.On<InspectBackupRequest, InspectBackupReply>(_ => new("", 0, 0, KmsSequence: 6));
        _hsm.On<ProveBackupRequest, ProveBackupReply>(_ => new(new byte[] { 1, 2, 3 }));
        _hsm.On<SignBackupRequest, SignBackupReply>(request => new((byte[])[.. request.Proof.Span, 4, 5, 6]));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData(true, false, "kms/kms.json")]
    [InlineData(false, false, "")]
    [InlineData(false, true, "regions/own/region.key regions/own/region.json")]
    public async Task Description_has_the_numbers_of_the_KMS_only_when_the_backup_has_it(bool withKms, bool hasRepository, string files)
    {
        SupervisedHsms.AddKms(_site.Layout);
        if (hasRepository)
        {
            var regions = new RegionFiles(_site.Layout);
            var repository = Directory.CreateDirectory(_site.Folder.PathOf("repository")).FullName;
            regions.Replace(regions.HomeRegion, new(1, repository), Convert.ToHexStringLower(RegionKey), hasLogs: true);
        }

        var made = await WriteAsync(withKms);

        var expected = new BackupDescription(ClusterName, _site.Folder.PathOf("file"), Bytes: 4, Records: 1, Epoch: 2, Sequence: 3, withKms ? 5UL : null)
        {
            KmsSequence = withKms ? 6UL : null,
            Proof = "AQID",
            Signature = "AQIDBAUG",
            UnusableKeys = 7,
        };
        Assert.Equal(expected, made);
        Assert.Equal(files, string.Join(' ', _files));
        Assert.True(!hasRepository || RecordSet.Empty.WritesTo(_site.Stored) is not [], "The repository was not committed before the backup.");
    }

    [Fact]
    public async Task Backup_succeeds_when_the_HSM_refuses_to_prove_and_inspect_it()
    {
        SupervisedHsms.AddKms(_site.Layout);
        _hsm.Refuse(Function.ProveBackup, Ckr.FunctionRejected, "not now");
        _hsm.Refuse(Function.InspectBackup, Ckr.FunctionRejected, "not now");

        Assert.True(await WriteAsync(withKms: true) is { KmsRecords: 5, KmsSequence: null, Proof: null });
    }

    [Theory]
    [InlineData(5, null)]
    [InlineData(6, typeof(HsmUnreachableException))]
    public async Task Finished_backup_survives_five_missing_answers(int missing, Type? error)
    {
        var asked = 0;
        _hsm.On<GetHsmReportRequest, GetHsmReportReply>(_ => ++asked <= missing ? throw new IOException() : new(HsmReport.Format, _hsm.Report.Encode()));

        var failure = await Record.ExceptionAsync(() => WriteAsync(withKms: false));

        Assert.Equal(error, failure?.GetType());
    }

    [Theory]
    [InlineData("none", false, null)]
    [InlineData("whole", true, null)]
    [InlineData("damaged", false, "a record is damaged")]
    [InlineData("lost", false, "this deployment does not have the KMS's records")]
    public async Task Automatic_backup_keeps_the_root_key_and_names_why_it_lacks_the_KMS(string kms, bool hasKms, string? fault)
    {
        _hsm.Report = _hsm.Report with { Module = new() { HasKmsServers = kms != "none" } };
        if (kms is "whole" or "damaged")
        {
            SupervisedHsms.AddKms(_site.Layout);
        }

        if (kms == "damaged")
        {
            _hsm.Refuse(Function.BackupWithKms, Ckr.DeviceError, "a record is damaged");
        }

        var backup = Entry('a') with { Content = ClusterName };

        var written = await new LocalBackupFiles(_site.Layout).BackupAsync(Owner with { Cluster = ClusterName }, backup, Cancel);

        var position = new BackupPosition(2, 3, hasKms ? 6UL : null)
        {
            UnusableKeys = 7,
            Proof = "AQID",
            Signature = "AQIDBAUG",
        };
        var size = new FileInfo(new RegionFiles(_site.Layout).FileOf(backup)).Length;
        Assert.Equal(new WrittenBackup(_hsm.Name, size) { Position = position, HasKms = hasKms }, written with { KmsFault = null });
        Assert.Equal(fault, written.KmsFault?.Split('.')[0]);
        Assert.Equal("key", await File.ReadAllTextAsync(_site.Layout.RootKeyCopy(_hsm.Name), Cancel));
    }

    [Fact]
    public async Task Automatic_backup_without_a_KMS_is_not_repeated_after_a_refusal()
    {
        var asked = 0;
        _hsm.On<BackupRequest, BackupReply>(_ => throw new HsmRefusedException("", Ckr.DeviceError, $"attempt {++asked}"));

        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() =>
            new LocalBackupFiles(_site.Layout).BackupAsync(Owner with { Cluster = ClusterName }, Entry('a'), Cancel)
        );

        Assert.Equal("attempt 1", refusal.Cause);
    }

    [Fact]
    public async Task Automatic_backup_leaves_out_the_KMS_when_the_copy_of_its_records_is_damaged()
    {
        SupervisedHsms.AddKms(_site.Layout);
        var endpoint = new EndpointFiles(_site.Layout);
        endpoint.CreateFolder();
        await File.WriteAllTextAsync(Path.Combine(endpoint.Folder, "records.sealed"), "damaged", Cancel);

        var cluster = Owner with { Cluster = ClusterName };
        var written = await new LocalBackupFiles(_site.Layout).BackupAsync(cluster, Entry('a'), Cancel);

        Assert.False(written.HasKms);
        Assert.Contains(endpoint.Folder, written.KmsFault, StringComparison.Ordinal);
    }

    private void WriteHeader(string file, int form) =>
        File.WriteAllText(file, $"strongroom-backup {form} {ClusterName} {_hsm.Name} NON_FIPS file 2030-01-01T00:00:00Z\n");

    private Task<BackupDescription> WriteAsync(bool withKms) =>
        new ClusterBackup(_site.Layout, new ClusterControl(_site.Layout)).WriteAsync(_site.Cluster, _site.Folder.PathOf("file"), withKms, report: null, Cancel);
}
