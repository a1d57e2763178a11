using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Identities;
using Strongroom.Files;

namespace Strongroom.Kms;

/// <summary>
/// Keeps accounts, users and roles the same on all servers that share the KMS's records. Each server has its own file of them, which
/// the server and its commands change. This class copies changes from the file to the records, and changes by other servers from the
/// records to the file. Each direction takes at most half a second.
/// </summary>
internal sealed class IdentityExchange(RecordStore store, SharedRecords shared, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);
    private readonly IdentityStore _identities = shared.Identities;

    // Whether this server has completed a first exchange, in this process or in an earlier one.
    private bool _hasJoined;
    private bool _isEndpointOutdated;
    private IdentitiesRecord? _received;

    public Task RunAsync(CancellationToken stop) =>
        Background.RepeatAsync(
            Interval,
            TimeProvider.System,
            ExchangeAsync,
            failed => failed is AwsException or IdentityException or IOException,
            log.IdentitiesNotShared,
            stop
        );

    private async Task ExchangeAsync(CancellationToken stop)
    {
        await store.LookAsync();
        Receive();
        var (own, authority) = (_identities.Read().Record, shared.Endpoint?.Authority);
        _hasJoined = _hasJoined || _identities.Common is not null;
        if (
            _hasJoined
            && store.State.Identities is { } known
            && known.Content.AsSpan().SequenceEqual(IdentityMerge.Write(own))
            && (authority is null || known.Authority == authority)
        )
        {
            _identities.Common = own;
            UpdateEndpoint();
            if (authority is not null)
            {
                shared.Endpoint!.NoteShared(authority);
            }

            return;
        }

        var common = _identities.Common;
        var (all, oneAuthority, isNew) = await store.ChangeAsync(
            set =>
            {
                var others = set.Identities();
                var joined = others is null ? own : IdentityMerge.Join(common, own, IdentityMerge.Read(others.Content));
                var content = IdentityMerge.Write(joined);
                var isReplaced = common is not null && AuthorityGeneration.Of(authority) > AuthorityGeneration.Of(others?.Authority);
                var first = others?.Authority is { } theirs && !isReplaced && !IsRenewal(authority, theirs) ? theirs : authority;
                if (others is null || !content.AsSpan().SequenceEqual(others.Content) || others.Authority != first)
                {
                    set.Put(new IdentitiesRecord(content) { Authority = first });
                }

                return (joined, first, common is null && others is not null);
            },
            stop
        );

        // A command may have changed the file since it was read.
        _identities.Change(now => IdentityMerge.Join(own, now, all));
        if (common is not null)
        {
            // Store this before the steps that can fail. Otherwise the next merge would treat other servers' changes as this server's own.
            _identities.Common = all;
        }

        if (oneAuthority is not null && (isNew || oneAuthority != authority))
        {
            shared.Endpoint?.TakeAuthority(oneAuthority, isNew);
        }

        _isEndpointOutdated = true;
        UpdateEndpoint();

        // In the first exchange this is the last step, because `kms create` waits for this file and then reads the others.
        _identities.Common = all;
    }

    private void UpdateEndpoint()
    {
        if (_isEndpointOutdated)
        {
            shared.Endpoint?.FollowIdentities();
            _isEndpointOutdated = false;
        }
    }

    // Writing the records needs an HSM. Access that another server has ended must end here even if no HSM answers.
    private void Receive()
    {
        if (store.State.Identities is not { } stored || stored == _received || _identities.Common is not { } common)
        {
            return;
        }

        if (!stored.Content.AsSpan().SequenceEqual(IdentityMerge.Write(common)))
        {
            var others = IdentityMerge.Read(stored.Content);
            _identities.Receive(own => IdentityMerge.Join(common, own, others));
            _identities.Common = others;
            _isEndpointOutdated = true;
        }

        _received = stored;
    }

    /// <summary>Whether a CA has the key of another one, and expires later. Both are a certificate followed by its private key, in PEM.</summary>
    internal static bool IsRenewal(string? own, string shared)
    {
        if (own is null || own == shared || !own.StartsWith("-----BEGIN CERTIFICATE", StringComparison.Ordinal))
        {
            return false;
        }

        using var renewed = X509Certificate2.CreateFromPem(own);
        using var earlier = X509Certificate2.CreateFromPem(shared);
        return renewed.GetPublicKey().AsSpan().SequenceEqual(earlier.GetPublicKey()) && renewed.NotAfter > earlier.NotAfter;
    }
}
