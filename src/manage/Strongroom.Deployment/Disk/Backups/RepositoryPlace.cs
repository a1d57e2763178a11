using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>Refuses a folder in which backups would be lost with the machine, or be stored together with their key.</summary>
internal static class RepositoryPlace
{
    public static void Require(Layout layout, RegionRecord repository, string keyFile)
    {
        if (repository.Bucket is not null)
        {
            return;
        }

        if (IsInside(repository.Store, layout.Root))
        {
            throw new RefusalException(
                $"{repository.Store} is inside the deployment's folder, so its backups would be lost with the machine.",
                "Choose a folder on other storage."
            );
        }

        // DIR has a copy of the region key.
        if (IsInside(keyFile, repository.Store) || IsInside(layout.Root, repository.Store))
        {
            throw new RefusalException(
                $"{repository.Store} would contain the region key, so anyone who can read the backups could open them. Nothing was changed.",
                $"Choose a folder that contains neither {keyFile} nor {layout.Root}."
            );
        }
    }

    private static bool IsInside(string path, string folder) => $"{Resolve(path)}/".StartsWith($"{Resolve(folder).TrimEnd('/')}/", StringComparison.Ordinal);

    // Follows the links in all parts of a path. The last parts need not exist.
    private static string Resolve(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(full) is not { } parent)
        {
            return full;
        }

        var entry = new FileInfo(Path.Combine(Resolve(parent), Path.GetFileName(full)));
        return entry.LinkTarget is null ? entry.FullName : Resolve(entry.ResolveLinkTarget(returnFinalTarget: true)!.FullName);
    }
}
