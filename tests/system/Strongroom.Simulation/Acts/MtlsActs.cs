using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;

namespace Strongroom.Simulation.Acts;

/// <summary>The cluster begins or ceases to require client certificates: docs/operate/mtls.md.</summary>
internal static class MtlsActs
{
    private const string Enforced = $"{Model.Cluster}/mtls";

    public static Act[] All => [new("switch-mtls", 3, 0, (site, _) => Switch(site, site.Model.Is(Enforced, Facts.Absent)))];

    private static string CertificateFile => Path.Combine(Site.Scratch, "client.crt");

    private static string KeyFile => Path.Combine(Site.Scratch, "client.key");

    private static string AuthorityFile => Path.Combine(Site.Scratch, "clients.crt");

    public static async Task CheckAsync(Site site)
    {
        if (File.Exists(CertificateFile))
        {
            var options = await site.Programs.OptionsAsync() with { ClientCertificate = null, ReadClientCertificate = null };
            site.Model.See(Enforced, await MtlsProbe.FindRefusalAsync(options, CancellationToken.None) is null ? Facts.Absent : Model.Present);
        }
    }

    /// <summary>Gives this machine the client certificate, as <c>configure-cli</c> does. Does nothing in a story that has none yet.</summary>
    public static async Task ConfigureAsync(Site site)
    {
        if (File.Exists(CertificateFile))
        {
            await ClientFiles.WriteMissingAsync(site.Layout, site.Cluster, CancellationToken.None);
            var file = ClientConfiguration.PathIn(site.Layout);
            var settings = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
            settings["clusters"]![0]!["client_cert_hsm_tls_path"] = CertificateFile;
            settings["clusters"]![0]!["client_key_hsm_tls_path"] = KeyFile;
            PrivateFile.Write(file, settings.ToJsonString());
        }
    }

    // Every machine needs the certificate first.
    private static Plan? Switch(Site site, bool isEnforced) =>
        site.IsAnyAway ? null : new(isEnforced ? "require client certificates" : "admit clients without a certificate", async cancel =>
            {
                CreateMissingCertificates();
                if ((await site.Programs.Owner.Client.ListTrustAnchorsAsync(cancel)).Length == 0)
                {
                    await site.Admins.ChangeAsync(QuorumService.Cluster, admin => admin.RegisterTrustAnchorAsync(File.ReadAllText(AuthorityFile), cancel));
                }

                await site.AtAsync(site.Serving, () => ConfigureAsync(site));
                await site.ReconnectAsync();
                await site.Admins.ChangeAsync(QuorumService.Cluster, admin => admin.SetMtlsEnforcementAsync(isEnforced, cancel), Admins.Names[0]);
            }) { Change = (Enforced, isEnforced ? Model.Present : Facts.Absent) };

    // They are valid for longer than any story.
    private static void CreateMissingCertificates()
    {
        if (File.Exists(CertificateFile))
        {
            return;
        }

        using ECDsa authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256),
            key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (from, until) = (DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1000));
        var request = new CertificateRequest("CN=clients", authorityKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var authority = request.CreateSelfSigned(from, until);
        using var client = new CertificateRequest("CN=client", key, HashAlgorithmName.SHA256).Create(authority, from, until, [1]);
        PrivateFile.Write(AuthorityFile, authority.ExportCertificatePem());
        PrivateFile.Write(KeyFile, key.ExportPkcs8PrivateKeyPem());
        PrivateFile.Write(CertificateFile, client.ExportCertificatePem());
    }
}
