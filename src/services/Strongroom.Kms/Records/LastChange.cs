using System.Text.Json;
using Strongroom.Aws.Records;
using Strongroom.Kms.Kmip;
using Strongroom.Store.Commits;
using Strongroom.Store.Heads;

namespace Strongroom.Kms.Records;

/// <summary>Finds the newest commit that a restore needs. That is every commit, unless it only records when a key, an access key or a certificate was used, or an issuer's keys.</summary>
internal sealed class LastChange
{
    // The KMIP clients by path, without the times of use. Only the thread that applies commits uses this.
    private readonly Dictionary<string, string> _clients = new(StringComparer.Ordinal);

    /// <summary>After a start it is the sequence of the store's head, because deletions leave no record.</summary>
    public ulong Sequence { get; private set; }

    public void Follow(IReadOnlyList<RecordChange> changes, HeadPosition position)
    {
        foreach (var change in changes)
        {
            // Changes that only record a use don't count. The deployment's head is rewritten with each deployment
            // record, so it doesn't count either if it comes with a record that only notes a use.
            var isHeadOfObserved = change.Path == DeploymentHead.Path && changes.Any(IsOnlyObservation);
            var isOnlyUse = change.Prepared is LastUse || IsOnlyObservation(change) || isHeadOfObserved;
            _clients.Remove(change.Path, out var clientBefore);
            if (change.Prepared is KmipClient client)
            {
                _clients[change.Path] = SerializeWithoutUses(client);
                isOnlyUse = clientBefore == _clients[change.Path];
            }

            if (!isOnlyUse)
            {
                Sequence = position.Sequence;
            }
        }
    }

    private static bool IsOnlyObservation(RecordChange change) =>
        change.Path.StartsWith(DeploymentHead.Prefix, StringComparison.Ordinal) && ObservedRecords.Contains(change.Path[DeploymentHead.Prefix.Length..]);

    private static string SerializeWithoutUses(KmipClient client)
    {
        var certificates = Array.ConvertAll(client.Certificates, certificate => certificate with { LastUsed = null });
        return JsonSerializer.Serialize(client with { Certificates = certificates }, RecordJson.Default.KmipClient);
    }
}
