using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Hsms;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

public sealed class BackupLoadingTests : IDisposable
{
    private readonly BackupSite _site = new(hasRepository: false);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(true, false, true, "KMS")]
    [InlineData(true, false, false, "KMS")]
    [InlineData(true, true, true, "settings")]
    [InlineData(false, false, true, "settings")]
    [InlineData(false, false, false, "")]
    public async Task HSM_is_told_which_parts_to_restore_and_where(bool hasKms, bool withoutKms, bool isByOperator, string parts)
    {
        var (commands, root) = (new RecordedHsmCommands(), _site.Layout.Root);
        var file = _site.Regions.FileOf(_site.Keep(Entry('a') with { HasKms = hasKms }));
        var loading = new BackupLoading(_site.Layout, _site.Deploy(), commands) { IsByOperator = isByOperator };
        var options = RestoreOptions.ForTrial("/keys/root.key") with { WithoutKms = withoutKms, AtLeast = new(2, 7, 9) };

        Assert.True(await loading.RunAsync("state", file, options, Cancel));

        var places = parts switch
        {
            "KMS" => $" --kms-store {root}/restored-kms/kms/records/kms.db --kms-files {root}/restored-kms",
            "settings" => $" --kms-store  --kms-files {root}/clusters/{Cluster}",
            _ => "",
        };
        Assert.Equal(($"restore --state state --backup {file} --root-key /keys/root.key{places} --at-least 2.7.9", true), Assert.Single(commands.Calls));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_the_operator_replaces_the_KMS_of_the_same_cluster(bool isByOperator)
    {
        Directory.CreateDirectory(Path.Combine(_site.Layout.Root, "kms"));
        await File.WriteAllTextAsync(_site.Layout.KmsFile, $$"""{"format":1,"cluster":"{{Cluster}}","server":"kms-1"}""", Cancel);
        var commands = new RecordedHsmCommands { Succeeds = false };
        var file = _site.Regions.FileOf(_site.Keep(Entry('a') with { HasKms = true }));
        var loading = new BackupLoading(_site.Layout, _site.Deploy(), commands) { IsByOperator = isByOperator };

        Assert.False(await loading.RunAsync("state", file, RestoreOptions.ForTrial(null), Cancel));

        Assert.EndsWith(isByOperator ? _site.Layout.RestoredKms.Root : file, Assert.Single(commands.Calls).Line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_damaged_backup_from_a_repository_is_skipped()
    {
        var (cluster, file) = (_site.Deploy(), _site.Regions.FileOf(_site.Keep(Entry('a'))));
        var chosen = RestoreOptions.ForTrial(null);
        var fetched = chosen with { AtLeast = new(0, 0) };

        await Assert.ThrowsAsync<UnusableBackupException>(() => LoadAsync(4, fetched));
        Assert.False(await LoadAsync(4, chosen));
        Assert.False(await LoadAsync(1, fetched));

        Task<bool> LoadAsync(int exitCode, RestoreOptions options) =>
            new BackupLoading(_site.Layout, cluster, new EndingCommands(exitCode)) { IsByOperator = true }.RunAsync("state", file, options, Cancel);
    }

    [Fact]
    public void Root_key_is_passed_with_its_full_path()
    {
        var arguments = RestoreOptions.ForTrial("root.key").RootKeyArguments();

        Assert.Equal($"--root-key {Path.GetFullPath("root.key")}", string.Join(' ', arguments));
    }

    private sealed class EndingCommands(int exitCode) : IHsmCommands
    {
        public SecretSource Source => SecretSource.None;

        public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) => throw new NotSupportedException();

        public Task<int> ProvisionAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) => Task.FromResult(exitCode);
    }
}
