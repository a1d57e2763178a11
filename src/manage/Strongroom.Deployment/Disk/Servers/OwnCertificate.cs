using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>A certificate for the endpoint from the customer's own CA. All texts are in PEM.</summary>
internal sealed class OwnCertificate
{
    /// <summary>Reads the files, and refuses a certificate that the endpoint's clients would refuse.</summary>
    public OwnCertificate(string certificate, string key, string authority, EndpointRecord endpoint, DateTimeOffset now)
    {
        try
        {
            ServedCertificate.Check(certificate, key);
            Chain = ExtractCertificates(certificate);
            Key = SavedText.ReadPemFile(key);
            Authority = ExtractCertificates(authority);
            using var leaf = X509Certificate2.CreateFromPem(Chain, Key);
            using var chain = new X509Chain { ChainPolicy = PrivateCa.Policy(Authority, offline: true) };
            chain.ChainPolicy.ExtraStore.ImportFromPem(Chain);
            chain.ChainPolicy.VerificationTime = now.LocalDateTime;
            if (!chain.Build(leaf))
            {
                throw new RefusalException(
                    $"{certificate} is not valid under the CA in {authority}: {chain.ChainStatus.FirstOrDefault().StatusInformation?.Trim()}.",
                    "Name the root CA with --ca, and append intermediate CAs to the certificate's file."
                );
            }

            // A wildcard name such as *.example.com is tested as x.example.com.
            bool IsCovered(string name) => leaf.MatchesHostname(name.Replace('*', 'x'), allowCommonName: false);
            var names = endpoint.AllNames.Prepend(endpoint.Address);
            if (names.FirstOrDefault(name => !IsCovered(name)) is { } lacking)
            {
                throw new RefusalException(
                    $"{certificate} lacks the alternative name {lacking}, with which clients connect.",
                    "Ask your CA for a certificate that has it."
                );
            }
        }
        catch (CryptographicException unusable)
        {
            throw new RefusalException(unusable.Message, inner: unusable);
        }
    }

    public string Chain { get; }

    public string Key { get; }

    public string Authority { get; }

    // Drops any private key in the PEM file, because the result is stored where every user can read it.
    private static string ExtractCertificates(string file)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(SavedText.ReadPemFile(file));
        return certificates.Count > 0 ? certificates.ExportCertificatePems() + "\n" : throw new RefusalException($"{file} contains no certificate in PEM.");
    }
}
