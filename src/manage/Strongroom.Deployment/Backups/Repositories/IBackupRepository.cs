namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>A backup repository outside DIR. Several deployments can share it. If an operation fails, it throws an <see cref="IOException"/>.</summary>
internal interface IBackupRepository : IDisposable
{
    /// <param name="withVersions">Whether to include overwritten and hidden content, if the repository keeps it and lets the caller list it.</param>
    Task<IReadOnlyList<StoredFile>> ListAsync(bool withVersions, CancellationToken cancel);

    /// <summary>Stores a seekable stream under a name. Readers never see an incomplete file.</summary>
    /// <exception cref="OverwriteRefusedException">The repository keeps an earlier file with this name.</exception>
    Task PutAsync(string name, Stream content, CancellationToken cancel);

    /// <param name="version">Null for the current content.</param>
    Task GetAsync(string name, string? version, Stream target, CancellationToken cancel);

    /// <summary>Deletes the file with this name and all its versions, if it exists.</summary>
    /// <exception cref="DeletionRefusedException">The repository keeps it.</exception>
    Task DeleteAsync(string name, CancellationToken cancel);

    /// <summary>Deletes as many of these files as one request can. Use <see cref="Transfers.DeleteAllAsync"/>.</summary>
    /// <returns>The names that still need <see cref="DeleteAsync"/>.</returns>
    Task<string[]> DeleteBatchAsync(string[] names, CancellationToken cancel) => Task.FromResult(names);
}
