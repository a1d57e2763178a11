using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>An HSM's certificate, for its renewal while its machine is away. Nobody trusts this record: the identity CAs check that they have signed it.</summary>
internal sealed record HsmIdentity(string Hsm, string Certificate)
{
    public static RecordKind<HsmIdentity> Kind { get; } = new("hsm-identities", JobJson.Default.HsmIdentity, identity => identity.Hsm);

    /// <summary>Stores the certificates of this machine's HSMs if they are missing.</summary>
    /// <remarks>An old certificate is not replaced, because a renewal needs only its name and key.</remarks>
    public static void Publish(Layout layout, JobRecords records)
    {
        var stored = records.Shared.Read()?.Records;
        bool IsMissing(HsmRecord hsm) => stored is not null && JobRecords.Find(stored, Kind, hsm.Hsm) is null;
        foreach (var hsm in records.OwnHsms.Where(IsMissing))
        {
            if (new HsmClusterFiles(layout, hsm.Id).ReadIdentity() is { } certificate)
            {
                records.Shared.Change(all => all.With(Kind, new(hsm.Hsm, certificate)), hsm.Hsm);
            }
        }
    }
}
