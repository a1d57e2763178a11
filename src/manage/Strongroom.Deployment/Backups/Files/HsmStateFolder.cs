namespace Strongroom.Deployment.Backups.Files;

/// <summary>The folder of one HSM in DIR.</summary>
public sealed class HsmStateFolder(Layout layout, HsmId hsm)
{
    /// <summary>Deletes what an interrupted creation has left. Call this only for an HSM that strongroom.json does not list.</summary>
    public void DeleteUnfinished()
    {
        if (Directory.Exists(layout.Hsm(hsm)))
        {
            Directory.Delete(layout.Hsm(hsm), recursive: true);
        }
    }

    /// <summary>Returns the certificate of the audit log's key in PEM. Returns null if the HSM has none yet.</summary>
    internal string? ReadAuditCertificate()
    {
        var file = Path.Combine(layout.Hsm(hsm), "audit", "hsm.crt");
        return File.Exists(file) ? File.ReadAllText(file) : null;
    }
}
