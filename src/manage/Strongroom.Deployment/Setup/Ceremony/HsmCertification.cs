using Strongroom.Client;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Deployment.Setup.Ceremony;

/// <summary>Certifies the identity key of a running HSM under the roots, and installs the certificates in the HSM.</summary>
public static class HsmCertification
{
    /// <param name="passphrase">The passphrase of the roots' key files; empty if they are not encrypted.</param>
    /// <returns>False if the HSM already had its certificates.</returns>
    public static async Task<bool> RunAsync(
        string controlSocket,
        CeremonyRoots roots,
        ReadOnlyMemory<byte> passphrase,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        await using var hsm = new ControlClient(controlSocket);
        if ((await hsm.GetCertificatesAsync(cancel)).OwnerHardwareCertificate.Length > 0)
        {
            return false;
        }

        var request = await hsm.GetIdentityRequestAsync(cancel);
        var issued = roots.Certify(request, passphrase.Span, time.GetUtcNow());
        roots.CopyCertificatesTo(Path.GetDirectoryName(controlSocket)!);
        await hsm.InstallIdentityAsync(issued.Owner, issued.Manufacturer, cancel);
        return true;
    }
}
