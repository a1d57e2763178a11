using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.Backups.Parts;

/// <summary>A server with a folder in DIR. Backups, restores and <c>doctor</c> take the folders and their files from this table.</summary>
/// <param name="Rebuilt">The files that no backup needs, because the server writes them again or they belong to a step on this machine.</param>
internal sealed record ServerPart(string Folder, params string[] Rebuilt)
{
    private static readonly string[] KeptEndings = [".json", ".sealed", ".key", ".crt", ".pem"];

    // Locks, drafts, and files of earlier releases whose content is in the records now.
    private static readonly string[] PassingEndings = [".lock", ".new", ".sock", ".imported", ".damaged"];

    /// <summary>In the order in which they are restored. The endpoint is last, because it is served as soon as it exists.</summary>
    public static ServerPart[] All { get; } =
    [
        new("kms", "identity.next", "rotation", "went-back", "check-keys", "unusable-keys", "kmip-certificates", "seed.json.result"),
        new("vault"),
        new("kmip"),
        new("xks", "password-refused"),
        new("endpoint", "env", "common-settings", "authority.shared", "identities.frozen"),
    ];

    /// <summary>The paths of the files that a backup contains.</summary>
    public IEnumerable<string> KeptIn(Layout layout) => FilesIn(layout).Where(IsKept);

    /// <summary>Names the files that no server declares, such as a person's copy of a certificate. A restore would lack them.</summary>
    public static IEnumerable<DoctorFinding> FindOmitted(Layout layout) =>
        from part in All
        from file in part.FilesIn(layout)
        where !IsKept(file) && !PassingEndings.Contains(Path.GetExtension(file)) && !part.Rebuilt.Contains(Path.GetFileName(file))
        select new DoctorFinding(
            $"backups don't contain {Printable.Text(file)}",
            "If you need it after a restore, keep a copy elsewhere. Otherwise delete it."
        );

    private static bool IsKept(string file) => KeptEndings.Contains(Path.GetExtension(file));

    private string[] FilesIn(Layout layout) => Path.Combine(layout.Root, Folder) is var folder && Directory.Exists(folder) ? Directory.GetFiles(folder) : [];
}
