using Strongroom.Audit;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>Writes the <see cref="StoredReceipt"/> of an HSM. Only the control plane can, because the servers' user has no access to an HSM's folder.</summary>
internal sealed class AuditReceiptFile(Layout layout, HsmRecord hsm)
{
    private readonly string _folder = Path.Combine(layout.Hsm(hsm.Id), "audit");

    private string Receipt => Path.Combine(_folder, StoredReceipt.FileName);

    /// <summary>Tells the HSM which segments of its audit log the repository has.</summary>
    /// <param name="isReadBack">Whether the segment with this path was read back from the present repository.</param>
    public void Write(Func<string, bool> isReadBack) => PrivateFile.WriteIfChanged(Receipt, StoredReceipt.Describe(_folder, isReadBack));

    /// <summary>Tells the HSM that there is no repository to wait for.</summary>
    public void Delete() => IfPresent.DeleteFile(Receipt);
}
