using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Backups;

/// <summary>A repository in a folder that refuses some requests, as a locked or failing bucket does.</summary>
internal sealed class RefusingRepository(string folder) : IBackupRepository
{
    private readonly FolderRepository _files = new(folder);

    public bool RefusesOverwrites { get; init; }

    /// <summary>The start of the names that can't be deleted. Null for none.</summary>
    public string? Kept { get; init; }

    public string? Unreadable { get; init; }

    public Task<IReadOnlyList<StoredFile>> ListAsync(bool withVersions, CancellationToken cancel) => _files.ListAsync(withVersions, cancel);

    public Task PutAsync(string name, Stream content, CancellationToken cancel) =>
        RefusesOverwrites && File.Exists(Path.Combine(folder, name)) ? throw new OverwriteRefusedException("locked") : _files.PutAsync(name, content, cancel);

    public Task GetAsync(string name, string? version, Stream target, CancellationToken cancel) =>
        name == Unreadable ? throw new IOException("busy") : _files.GetAsync(name, version, target, cancel);

    public Task DeleteAsync(string name, CancellationToken cancel) =>
        Kept is not null && name.StartsWith(Kept, StringComparison.Ordinal) ? throw new DeletionRefusedException("locked") : _files.DeleteAsync(name, cancel);

    public void Dispose() => _files.Dispose();
}
