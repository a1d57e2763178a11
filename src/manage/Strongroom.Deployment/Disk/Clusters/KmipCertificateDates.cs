using System.Text.Json;
using Microsoft.Extensions.Logging;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Kms.Kmip;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>
/// A copy of the dates on which the certificates of KMIP clients expire. The servers' process writes it, because the <c>CertificateTable</c>
/// has no credentials for the KMS. The copy grants nothing, and is not in backups.
/// </summary>
public sealed class KmipCertificateDates(Layout layout)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private readonly string _file = Path.Combine(new KmsFiles(layout).Folder, "kmip-certificates");

    // Only the loop of RunAsync uses this.
    private Row[]? _written;

    internal sealed record Row(string Client, string Fingerprint, DateTimeOffset Expires, bool IsReplaced);

    /// <param name="clients">Returns null while the KMS does not serve. The last copy is then kept.</param>
    public Task RunAsync(Func<IReadOnlyList<KmipClient>?> clients, ILogger log, TimeProvider time, CancellationToken stop) =>
        Background.RepeatAsync(
            Interval,
            time,
            _ =>
            {
                if (clients() is { } currentClients)
                {
                    Write(currentClients, time.GetUtcNow());
                }

                return Task.CompletedTask;
            },
            error => error is IOException or UnauthorizedAccessException,
            log.KmipDatesNotWritten,
            stop
        );

    /// <summary>Saves the expiry dates of the KMIP clients' certificates, if they have changed.</summary>
    /// <remarks>A replaced certificate is listed until it has expired and its client has used a valid one.</remarks>
    public void Write(IReadOnlyList<KmipClient> clients, DateTimeOffset now)
    {
        Row[] rows =
        [
            .. from client in clients
            from certificate in client.Certificates
            let isReplaced = certificate != client.Certificates[^1]
            let isReplacedAndExpired = isReplaced && certificate.NotAfter < now
            let isObsolete = isReplacedAndExpired && HasUsedValidOneSince(client, certificate.LastUsed.GetValueOrDefault())
            where !isObsolete
            select new Row(client.Name, certificate.Fingerprint, certificate.NotAfter, isReplaced),
        ];
        var isSameAsWritten = _written is not null && _written.SequenceEqual(rows);
        var isOutdated = File.Exists(_file) ? !isSameAsWritten : rows.Length > 0;
        if (isOutdated)
        {
            PrivateFile.Write(_file, JsonSerializer.Serialize(rows, DeploymentJson.Default.RowArray));
            _written = rows;
        }

        bool HasUsedValidOneSince(KmipClient client, DateTimeOffset since) => client.Certificates.Any(other => other.NotAfter >= now && other.LastUsed > since);
    }

    internal IEnumerable<DatedCertificate> Read()
    {
        var rows = File.Exists(_file) ? SavedJson.Read(_file, DeploymentJson.Default.RowArray) : null;
        return from row in rows ?? []
            let kind = row.IsReplaced ? CertificateKind.OldKmipClient : CertificateKind.KmipClient
            select new DatedCertificate(kind, row.Client, row.Fingerprint, row.Expires);
    }
}
