namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>Classifies the IOExceptions of a repository for other projects.</summary>
public static class RepositoryFailures
{
    /// <summary>Whether a deletion has failed because the repository keeps the file.</summary>
    public static bool IsRefusedDeletion(IOException failed) => failed is DeletionRefusedException;
}
