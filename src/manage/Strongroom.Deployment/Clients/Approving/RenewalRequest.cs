using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clients.Approving;

/// <summary>
/// The request of <c>strongroom certificate renew</c>. Its question has the present certificates of the HSMs and of the cluster. The admin who has the CAs answers
/// with new ones, so the CAs' keys never leave that admin's computer.
/// </summary>
public sealed record RenewalRequest(string[] Hsms, bool WithCluster)
{
    private const int MaxQuestionLength = 4096;
    private const int MaxAnswerLength = 8192;

    // An answer has room for about seven. One fewer leaves room for a large CA.
    private const int MaxHsms = 6;

    internal string OperationText => OperationTexts.RenewCertificates(Hsms, WithCluster);

    /// <summary>Parses a request. Returns null if it is not a renewal.</summary>
    public static RenewalRequest? Find(WirePendingRequest request)
    {
        string[] hsms = [.. request.Acts.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries).Where(word => ResourceName.IsValid(word, "hsm-"))];
        RenewalRequest[] candidates = [new(hsms, WithCluster: true), new(hsms, WithCluster: false)];
        return Array.Find(candidates, candidate => candidate.OperationText == request.Acts); // Checks the whole text.
    }

    /// <summary>Issues the new certificates. The CAs sign only names and keys that they have signed before.</summary>
    /// <param name="customer">The CA of the cluster's certificate. It must have the same passphrase as the identity CAs, or none.</param>
    /// <param name="clusterKey">The SHA-256 of the cluster's TLS key. Other servers of the CA are not renewed.</param>
    /// <exception cref="RefusalException">A CA can't be opened, or has not signed the present certificate.</exception>
    public string Answer(
        string question,
        string clusterKey,
        CeremonyRoots roots,
        CustomerAuthority? customer,
        ReadOnlySpan<byte> passphrase,
        DateTimeOffset now
    )
    {
        var certificates = PackedCertificates.Unpack(question, Hsms.Length + (WithCluster ? 1 : 0));
        foreach (var (hsm, certificate) in Hsms.Zip(certificates))
        {
            RequireIssuer(roots.Certificate(RootKind.Owner), certificate, hsm, "--ceremony");
        }

        string[] clusterPart = [];
        if (WithCluster)
        {
            if (customer is not { Exists: true })
            {
                throw new RefusalException(
                    "This request also needs your CA, which has signed the cluster's certificate.",
                    "Add --ca-folder with the folder of customerCA.crt and customerCA.key."
                );
            }

            RequireIssuer(customer.ReadCertificate(), certificates[^1], "the cluster", "--ca-folder");
            using var presented = X509Certificate2.CreateFromPem(certificates[^1]);
            if (Client.ClusterTrust.KeySha256(presented) != clusterKey)
            {
                throw new RefusalException(
                    "The request asks your CA to certify another key than the cluster's. It was not approved.",
                    "Reject it, and ask the requester."
                );
            }

            clusterPart = [customer.Renew(certificates[^1], passphrase, now), customer.ReadCertificate()];
        }

        roots.RenewIfExpiringSoon(passphrase, now);
        List<string> all = [roots.Certificate(RootKind.Owner), roots.Certificate(RootKind.Manufacturer)];
        foreach (var certificate in certificates[..Hsms.Length])
        {
            var issued = roots.CertifyAgain(certificate, passphrase, now);
            all.AddRange([issued.Owner, issued.Manufacturer]);
        }

        return Pack([.. all, .. clusterPart], MaxAnswerLength);
    }

    /// <summary>Returns the requests that renew these HSMs, one group after the other.</summary>
    internal static RenewalRequest[] ForGroups(IEnumerable<string> hsms, bool withCluster) =>
        [.. hsms.Order(StringComparer.Ordinal).Chunk(MaxHsms).Select(group => new RenewalRequest(group, withCluster))];

    /// <param name="present">The certificates of the HSMs, and then the cluster's.</param>
    internal static string BuildQuestion(IEnumerable<string> present) => Pack(present, MaxQuestionLength);

    /// <summary>Returns the arguments of the job, as the HSMs read them.</summary>
    internal JsonObject ToArguments(string question, string answer)
    {
        // The question has each HSM's certificate, and optionally the cluster's as the last.
        var asked = PackedCertificates.Unpack(question, Hsms.Length + (WithCluster ? 1 : 0));
        using var lastAsked = X509Certificate2.CreateFromPem(asked[^1]);

        // The answer has both roots, a pair for each HSM, and optionally the cluster's certificate and its CA.
        var issued = PackedCertificates.Unpack(answer, 2 + (2 * Hsms.Length) + (WithCluster ? 2 : 0));
        var identities = new JsonObject();
        foreach (var (hsm, pair) in Hsms.Zip(issued[2..].Chunk(2)))
        {
            identities.Add(hsm, new JsonArray(pair[0], pair[1]));
        }

        return new()
        {
            ["hsms"] = new JsonArray([.. Hsms.Select(hsm => JsonValue.Create(hsm))]),
            ["with_cluster"] = WithCluster,
            ["owner_root"] = issued[0],
            ["manufacturer_root"] = issued[1],
            ["identities"] = identities,
            ["cluster"] = WithCluster ? issued[^2] : null,
            ["customer_ca"] = WithCluster ? issued[^1] : null,
            ["replaces"] = WithCluster ? lastAsked.GetCertHashString(HashAlgorithmName.SHA256) : null,
        };
    }

    /// <summary>Whether the job's arguments cover all HSMs of this request, and agree on WithCluster.</summary>
    internal bool IsFor(JsonNode arguments) =>
        (bool?)arguments["with_cluster"] == WithCluster && Hsms.ToHashSet().IsSubsetOf(arguments["hsms"]!.AsArray().Select(hsm => (string)hsm!));

    private static string Pack(IEnumerable<string> certificates, int maxLength)
    {
        var packed = PackedCertificates.Pack(certificates);
        if (packed.Length > maxLength)
        {
            throw new RefusalException("The certificates are too large for a request.", "Renew them on each machine: docs/operate/certificates.md");
        }

        return packed;
    }

    private static void RequireIssuer(string authority, string certificate, string owner, string option)
    {
        try
        {
            using var parsed = X509Certificate2.CreateFromPem(certificate);
            var isHsm = ResourceName.IsValid(owner, "hsm-");
            bool NamesOwner() => !isHsm || parsed.Subject.Contains(owner, StringComparison.Ordinal);
            if (HsmCertificates.IsIssuer(authority, certificate) && NamesOwner())
            {
                return;
            }
        }
        catch (CryptographicException)
        {
            // A damaged certificate gets the same refusal.
        }

        throw new RefusalException(
            $"The CA in {option} has not signed the present certificate of {owner}. The request was not approved.",
            $"Name the right folder with {option}."
        );
    }
}
