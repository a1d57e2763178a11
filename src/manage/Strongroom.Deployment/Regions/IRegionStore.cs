namespace Strongroom.Deployment.Regions;

/// <summary>
/// A store outside DIR for the backups of a region. Several deployments can share it. If an operation fails, it throws an <see cref="IOException"/>.
/// </summary>
internal interface IRegionStore : IDisposable
{
    /// <summary>Returns the names of all files.</summary>
    Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel);

    /// <summary>Stores a file under a name. Readers never see an incomplete file.</summary>
    Task PutAsync(string name, string file, CancellationToken cancel);

    /// <summary>Writes the content that is stored under a name to a new file.</summary>
    Task GetAsync(string name, string file, CancellationToken cancel);

    /// <summary>Deletes the file with this name, if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancel);
}
