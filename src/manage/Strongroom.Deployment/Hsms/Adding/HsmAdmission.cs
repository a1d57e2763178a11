using System.Formats.Cbor;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>
/// The cluster's side of adding an HSM. <c>hsm create</c>, <c>hsm admit</c> with and without servers, <c>join</c> and the pool of hosts only carry the
/// application here, and the answer back to <see cref="HsmApplicant"/>.
/// </summary>
public sealed class HsmAdmission(Layout layout, DeployedCluster cluster)
{
    private readonly ClusterControl _clusters = new(layout);

    /// <summary>Returns what admins approve, one operation in each line.</summary>
    /// <param name="machine">Replaces the first line if the HSM's machine also joins etcd. Otherwise null.</param>
    public static string OperationsOf(SentApplication application, string? machine = null)
    {
        List<string> operations =
        [
            machine ?? $"add the HSM {application.Hsm} at {application.Address}, with the root of trust {application.RootOfTrust ?? "unknown"}",
            OperationTexts.AdmitHsm(application.Hsm, IdentityKeyOf(application.IdentityRequest), application.Cluster),
        ];
        if (application.KmsServer is { } server)
        {
            operations.Add(OperationTexts.EnrolKmsServer(server, application.KmsKey));
        }

        return string.Join('\n', operations);
    }

    /// <exception cref="CryptographicException">The text is not a certificate signing request.</exception>
    public static byte[] IdentityKeyOf(string request) =>
        CertificateRequest.LoadSigningRequestPem(request, HashAlgorithmName.SHA384).PublicKey.ExportSubjectPublicKeyInfo();

    /// <summary>Refuses an invalid application before admins see it.</summary>
    /// <remarks>Admins sign its values as lines of text, so no value may contain a line break.</remarks>
    public void Check(SentApplication application)
    {
        if (FindInvalidPart(application) is { } part)
        {
            throw new RefusalException($"The request to join is not valid: its {part} is wrong.", "Repeat the command on the new HSM's machine.");
        }

        RefuseWeakerRoot(application, _clusters.RootOfTrust(cluster));
    }

    /// <summary>Lets a member admit the HSM, and enrol its KMS server. The member checks the approvals.</summary>
    /// <param name="credentials">Empty if the cluster's setting auto-join is on.</param>
    public async Task<SentAdmission> AdmitAsync(SentApplication application, HsmCertificates issued, WireAdminWord[] credentials, CancellationToken cancel)
    {
        Check(application);
        var settings = InheritedSettings.Of(layout, cluster, except: application.Hsm);
        var servingHsm = await _clusters.ServingHsmAsync(cluster, except: application.Hsm, cancel);
        await using var member = new ControlClient(_clusters.ControlSocket(servingHsm));
        var admission = await member.AdmitRemoteHsmAsync(
            application.Application,
            issued.Owner,
            issued.Manufacturer,
            issued.OwnerRoot,
            issued.ManufacturerRoot,
            credentials,
            cancel
        );
        if (application.KmsServer is { } server)
        {
            await member.ChangeKmsServerAsync(server, application.KmsKey, credentials, cancel);
        }

        return new(cluster.Cluster, cluster.Mode, cluster.Created, application.Hsm, issued.Owner, issued.Manufacturer, admission.ToArray())
        {
            Settings = settings,
        };
    }

    // This is checked here, because the new machine can't know how the cluster's other HSMs are unsealed.
    internal static void RefuseWeakerRoot(SentApplication application, string usual)
    {
        var root = application.UnchosenRootOfTrust;
        if (root == RootsOfTrust.InFile && usual != root)
        {
            throw new RefusalException(
                $"{application.Hsm} has the root of trust {root}, and the HSMs of {application.Cluster} have {usual}: anyone who copies its directory would have the cluster's keys. On its machine, delete it with `strongroom cluster delete {application.Cluster}` and repeat `strongroom hsm enroll` with --root-of-trust {usual}. To keep it as it is, repeat `strongroom hsm enroll` with --root-of-trust {root}."
            );
        }
    }

    private static bool IsSigningRequest(string text)
    {
        try
        {
            return IdentityKeyOf(text) is not [];
        }
        catch (Exception malformed) when (malformed is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    // Admins see the application's plain values, but the admitting HSM stores the signed ones, so both must be equal.
    // That HSM verifies the signature. The format is [[1, cluster, HSM, wrapping key, address, …], signature].
    private static bool MatchesSignedValues(SentApplication application)
    {
        try
        {
            var envelope = new CborReader(application.Application);
            envelope.ReadStartArray();
            var reader = new CborReader(envelope.ReadByteString());
            reader.ReadStartArray();
            var signed = (reader.ReadInt32(), reader.ReadTextString(), reader.ReadTextString());
            reader.SkipValue(); // the wrapping key
            var hasSameIds = signed == (1, application.Cluster, application.Hsm);
            return hasSameIds && IPAddress.Parse(reader.ReadTextString()).Equals(IPAddress.Parse(application.Address));
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or FormatException)
        {
            return false;
        }
    }

    private static bool IsOneAsciiWord(string text) => text.Length > 0 && text.All(letter => letter is > ' ' and <= '~');

    private string? FindInvalidPart(SentApplication application)
    {
        (string Part, bool IsValid)[] rules =
        [
            ("cluster", application.Cluster == cluster.Cluster),
            ("id", ResourceName.IsValid(application.Hsm, "hsm-")),
            ("address", IsOneAsciiWord(application.Address) && IPAddress.TryParse(application.Address, out _)),
            ("root of trust", application.RootOfTrust is null || RootsOfTrust.All.Contains(application.RootOfTrust)),
            ("identity", IsSigningRequest(application.IdentityRequest)),
            ("KMS server", application.KmsServer is null || (IsOneAsciiWord(application.KmsServer) && application.KmsKey is [_, ..])),
            ("address, id or cluster", MatchesSignedValues(application)),
        ];
        return Array.Find(rules, rule => !rule.IsValid).Part;
    }
}
