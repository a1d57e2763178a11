using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Trail;

/// <summary>Asks this machine's HSMs about the anchors of the logs of calls. They are in the KMS's cluster, or else in the first one.</summary>
internal sealed class TrailAnchoring(Layout layout)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    /// <summary>Why the last question got no answer.</summary>
    public string Cause { get; private set; } = "this machine has no HSM";

    public DeployedCluster? Cluster =>
        DeploymentFile.Read(layout).Clusters is var all && new KmsFiles(layout).Read() is { } kms
            ? Array.Find(all, cluster => cluster.Cluster == kms.Cluster)
            : all.FirstOrDefault();

    public bool HasOtherMachines => KnownCluster.ElsewhereOf(layout, Hsms) is not [];

    private HsmRecord[] Hsms => Cluster is { } cluster ? new ClusterControl(layout).Hsms(cluster) : [];

    /// <summary>Returns the HSMs on other machines, if none of them has signed a log. Nothing says which of them share a machine and so a log.</summary>
    public IEnumerable<string> FindSilent(WireTrailAnchor[]? anchors) =>
        KnownCluster.ElsewhereOf(layout, Hsms).Select(place => place.Hsm).ToArray() is var others
        && anchors?.Any(anchor => others.Contains(anchor.Hsm)) == false
            ? others
            : [];

    /// <returns>Null if no HSM can sign now.</returns>
    public Task<MarkSignature?> SignAsync(string folder, TrailMark mark, CancellationToken cancel) =>
        AskAsync(
            async (hsm, control, limit) =>
            {
                if (Path.Combine(folder, $"{hsm.Hsm}.crt") is var copy && !File.Exists(copy))
                {
                    PrivateFile.Write(copy, await File.ReadAllTextAsync(CertificateOf(hsm), limit));
                }

                if (CeremonyRoots.RootCertificateFile(folder, RootKind.Owner) is var shared && !File.Exists(shared) && FindRoot() is { } root)
                {
                    PrivateFile.Write(shared, root);
                }

                var reply = await control.AnchorTrailAsync(new(mark.Log, mark.Machine, mark.Hash().ToArray()), limit);
                return (
                    reply.Cause,
                    reply.Cause is "" ? new MarkSignature(AuditDigest.From(reply.Previous.Span), hsm.Hsm, AuditHead.FromJson(reply.Head)) : null
                );
            },
            cancel
        );

    /// <returns>Null if no HSM can tell.</returns>
    public Task<WireTrailAnchor[]?> ListAsync(CancellationToken cancel) =>
        AskAsync(
            async (_, control, limit) => await control.ListTrailsAsync(limit) is var reply && reply.Cause is "" ? ("", reply.Anchors) : (reply.Cause, null),
            cancel
        );

    /// <summary>Returns the certificates of this machine's HSMs, and the owner's root if it is known.</summary>
    public X509Certificate2Collection ReadTrusted()
    {
        var trusted = new X509Certificate2Collection();
        foreach (
            var file in DeploymentFile
                .Read(layout)
                .Hsms.Select(CertificateOf)
                .Append(CeremonyRoots.RootCertificateFile(layout.Ceremony, RootKind.Owner))
                .Where(File.Exists)
        )
        {
            trusted.ImportFromPemFile(file);
        }

        trusted.ImportFromPem(FindRoot());
        return trusted;
    }

    // Returns PEM. Machines that have joined find the root only in the others' logs, which the servers can write. So it must be the issuer of an HSM's certificate.
    private string? FindRoot()
    {
        var (hsms, folders) = (Hsms, new TrailFolders(layout));
        string[] logs = hsms is [] ? [] : [folders.Own, .. Directory.Exists(folders.Copies) ? Directory.GetDirectories(folders.Copies) : []];
        string[] places = [.. hsms.Select(hsm => layout.Hsm(hsm.Id)), layout.Ceremony, layout.Customer, .. logs];
        return places.Select(folder => ReadIssuer(CeremonyRoots.RootCertificateFile(folder, RootKind.Owner), hsms)).FirstOrDefault(root => root is not null);
    }

    private string? ReadIssuer(string file, HsmRecord[] hsms)
    {
        try
        {
            using var root = X509Certificate2.CreateFromPem(SavedText.ReadPemFile(file));
            return hsms is [] || hsms.Any(hsm => IsIssuer(root, CertificateOf(hsm))) ? root.ExportCertificatePem() + "\n" : null;
        }
        catch (Exception unusable) when (unusable is IOException or CryptographicException)
        {
            return null;
        }
    }

    private static bool IsIssuer(X509Certificate2 root, string file)
    {
        using var certificate = File.Exists(file) ? X509Certificate2.CreateFromPem(File.ReadAllText(file)) : null;
        return certificate is not null && root.Subject != certificate.Subject && new TrailTrust([root]).Accepts(certificate);
    }

    private string CertificateOf(HsmRecord hsm) => Path.Combine(layout.Hsm(hsm.Id), "owner-hardware.crt");

    private async Task<T?> AskAsync<T>(Func<HsmRecord, ControlClient, CancellationToken, Task<(string Cause, T? Answer)>> ask, CancellationToken cancel)
        where T : class
    {
        List<string> causes = [];
        foreach (var hsm in Hsms.Where(hsm => layout.HasJoined(hsm.Id)))
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(AnswerWithin);
            try
            {
                await using var control = new ControlClient(layout.ControlSocket(hsm.Id));
                var (cause, answer) = await ask(hsm, control, limit.Token);
                if (answer is not null)
                {
                    return answer;
                }

                causes.Add($"{hsm.Hsm}: {cause}");
            }
            catch (Exception silent)
                when (silent is HsmRefusedException or HsmUnreachableException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                causes.Add(silent is HsmRefusedException ? $"{hsm.Hsm} runs an earlier release" : $"{hsm.Hsm} does not answer");
            }
        }

        Cause = causes is [] ? "this machine has no HSM" : string.Join("; ", causes);

        return null;
    }
}
