using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Deployment.Processes.Sandbox;

/// <summary>Settings that let a service use folders and devices outside DIR (systemd.exec(5)). They are stored in a drop-in file of its unit.</summary>
public static class ServiceSandbox
{
    /// <summary>The settings that a deployment needs for its regions' stores and its TPM.</summary>
    public static string[] Needs(Layout layout)
    {
        var regions = new RegionFiles(layout);
        var hasTpm = DeploymentFile.Read(layout).Hsms.Any(hsm => hsm.RootOfTrust is RootsOfTrust.Tpm or RootsOfTrust.TpmAndPassphrase);
        return
        [
            .. regions.Stored.Select(regions.Read).Where(store => store is { Bucket: null }).Select(store => Writable(store!.Store)).Distinct(),
            .. hasTpm ? ["BindPaths=-/dev/tpmrm0", "DeviceAllow=/dev/tpmrm0 rw"] : Array.Empty<string>(),
        ];
    }

    /// <summary>The setting that allows a folder. The service also starts if the folder is missing.</summary>
    /// <exception cref="RefusalException">The path could be read as more than a path. The service's user can choose it, and root applies the setting.</exception>
    public static string Writable(string folder) =>
        folder.StartsWith('/') && !folder.Any(letter => char.IsControl(letter) || letter is '"' or '\\')
            ? $"ReadWritePaths=\"-{folder.Replace("%", "%%", StringComparison.Ordinal)}\""
            : throw new RefusalException(
                $"A service can't be allowed to write to {folder.ReplaceLineEndings(" ")}.",
                "Choose a folder whose path has no quotation mark, backslash or control character."
            );

    /// <summary>Adds the settings that the unit does not have yet. Needs root.</summary>
    /// <returns>The settings that were added.</returns>
    public static string[] Allow(string service, string[] settings)
    {
        var present = SystemdFiles.ReadDropIn(service);
        string[] added = [.. settings.Except(present)];
        if (added.Length > 0)
        {
            SystemdFiles.WriteDropIn(service, [.. present, "[Service]", .. added]);
        }

        return added;
    }

    /// <summary>The commands with which root adds the settings.</summary>
    public static string[] Commands(string service, string[] settings) =>
        settings.Length == 0
            ? []
            :
            [
                $"mkdir -p {Path.GetDirectoryName(SystemdFiles.DropInOf(service))}",
                $"printf '%s\\n' '[Service]' {string.Join(' ', settings.Select(ShellWord.Quote))} >>{SystemdFiles.DropInOf(service)}",
                "systemctl daemon-reload",
            ];
}
