namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>Classifies the IOExceptions of a repository for other projects.</summary>
public static class RepositoryFailures
{
    public static bool IsRefusedDeletion(IOException failed) => failed is DeletionRefusedException;
}
