using System.Security.Cryptography;
using System.Text;
using Strongroom.Kms.Access;
using Strongroom.Kms.Machines;

namespace Strongroom.Kms.Kmip;

/// <summary>The operations of the KMS API that list scopes, and that move one to another KMS key.</summary>
internal sealed class ScopeManagement(
    RecordStore records,
    KeyAccess access,
    ObjectEncryption encryption,
    ObjectWrites writes,
    MissingObjects missing,
    RightsApproval rights
)
{
    // Five of the largest objects fit into a transaction.
    private const int ObjectsPerCommit = 5;
    private const int ObjectsPerCall = 50;
    private const int ClientsPerCommit = 100;

    private KmipIndex Index => records.State.Kmip;

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        KmipAccess.RequireOperator(call, scope: null);
        var inCallersAccountAndRegion = Index.Scopes.Where(scope => scope == KmipScope.Of(call, scope.Name));
        var scopes = inCallersAccountAndRegion.OrderBy(scope => scope.Name, StringComparer.Ordinal);
        return Task.FromResult(Paging.CreatePage(call, "Scopes", defaultLimit: 100, scopes, scope => scope.Name, Show));
    }

    /// <summary>Moves a scope to a new KMS key. The clients move first, so that new objects get that key.</summary>
    /// <remarks>Each call moves a page of objects. The caller repeats it while the answer contains After.</remarks>
    public async Task<JsonObject> MoveAsync(AwsCall call, CancellationToken cancel)
    {
        var scope = KmipScope.Of(call, call.Input.Text("Scope"));
        KmipAccess.RequireOperator(call, scope);
        await records.ReadNewestAsync();
        var key = RequireNewKey(call, scope);
        var after = ReadMarker(call.Input.OptionalText("After"), scope, key);
        var isFirstCall = after is null;
        if (isFirstCall && Index.KeysOf(scope).Any(other => other != key.Id))
        {
            (string Id, string? Key) futureObject = (Guid.NewGuid().ToString(), null);
            var objects = Index.ObjectsIn(scope).Select(stored => (stored.Id, (string?)stored.Key));
            RequireNoLostAccess(call, scope, key, "Decrypt", objects.Append(futureObject));
            RequireNoLostAccess(call, scope, key, "GenerateDataKey", [futureObject]);
            RequireNoLostAccess(call, scope, key, "GenerateDataKeyPair", [futureObject]);
            await encryption.CheckKeyAsync(call, scope, key.Id, futureObject.Id, cancel);

            // The move may need approval, because the old key's policy no longer restricts the clients afterwards.
            await rights.RequireAsync(KmipOperationTexts.MoveScope(scope.Name, key.Arn), cancel);
            while (await records.ChangeUnderLockAsync(ClientManagement.LockName, set => MoveClients(call, set, scope, key), cancel))
            {
                // Each commit moves some of the clients.
            }
        }

        KmipObject[] page = [.. Index.ObjectsIn(scope, after).Where(stored => stored.Key != key.Id).Take(ObjectsPerCall)];
        RequireNoLostAccess(call, scope, key, "Decrypt", page.Select(stored => (stored.Id, (string?)stored.Key)));
        foreach (var batch in page.Chunk(ObjectsPerCommit))
        {
            List<KmipObject> moved = [];
            foreach (var stored in batch)
            {
                moved.Add(await encryption.MoveAsync(call, stored, key.Id, cancel));
            }

            await writes.WriteAsync(scope, set => ConfirmMove(set, moved), cancel);
        }

        var answer = Show(scope);
        if (Index.KeysOf(scope).Any(other => other != key.Id))
        {
            answer["After"] = page is [.., var last] ? MarkerOf(last.Position, scope, key) : throw ChangedMeanwhile(scope);
        }

        return answer;

        KmipObject[] ConfirmMove(ChangeSet set, List<KmipObject> moved)
        {
            if (RequireNewKey(call, scope).Id != key.Id || ClientsToMove(scope, key).Any())
            {
                throw ChangedMeanwhile(scope);
            }

            return WithNewestAttributes(set, moved);
        }
    }

    private static AwsException ChangedMeanwhile(KmipScope scope) =>
        KmsErrors.Invalid($"Another command has changed the keys of the scope {scope.Name} meanwhile. Repeat the move.");

    private static KmipObject[] WithNewestAttributes(ChangeSet set, List<KmipObject> moved) =>
        [
            .. from resealed in moved
            let newest = set.KmipObject(resealed.Id)
            where newest?.Created == resealed.Created // Skips objects that were deleted or replaced meanwhile.
            select newest with
            {
                Key = resealed.Key,
                DataKey = resealed.DataKey,
                Content = resealed.Content,
            },
        ];

    // Returns the position with a MAC, which proves that the move has passed its checks and its approval.
    private string MarkerOf(string position, KmipScope scope, KeyRecord key)
    {
        var mac = records.ProofOfStart($"move {scope.Arn} to {key.Id} after {position}");
        return $"{position} {Convert.ToHexStringLower(mac.AsSpan(0, 16))}";
    }

    // Returns the position at which a scope's move to a new key continues. Null restarts the move.
    // The marker must be authentic, and the object at its position must already be encrypted under the new key.
    private string? ReadMarker(string? marker, KmipScope scope, KeyRecord key)
    {
        if (marker?.Split(' ') is not [var position, _])
        {
            return null;
        }

        var isAuthentic = CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(marker), Encoding.UTF8.GetBytes(MarkerOf(position, scope, key)));
        return isAuthentic && Index.ObjectAt(position)?.Key == key.Id ? position : null;
    }

    private KeyRecord RequireNewKey(AwsCall call, KmipScope scope)
    {
        if (Index.KeysOf(scope) is [])
        {
            throw KmsErrors.NotFound($"There is no KMIP scope {scope.Name} in {call.Region}.");
        }

        if (missing.CauseIn(scope) is { } cause)
        {
            throw KmsErrors.InvalidState($"An object might stay under the old key: {cause}.");
        }

        return access.RequireForKmipScope(call, scope, call.Input.Text("KeyId")).Record;
    }

    // Refuses to move the scope to a new key if a client would lose the right to this operation.
    // In `objects`, a null Key stands for an object that the client creates later.
    private void RequireNoLostAccess(AwsCall call, KmipScope scope, KeyRecord key, string operation, IEnumerable<(string Id, string? Key)> objects)
    {
        foreach (var client in Index.ClientsOf(scope))
        {
            var user = new Caller(client.Account, client.UserArn, client.UserId);
            var asClient = call with { Operation = operation, Input = [], Caller = user, Rights = call.Rights.ForCaller(user) };

            // Only a condition can treat two objects under the same key differently.
            var hasConditions =
                asClient.Rights.NeedsValues
                || Index.KeysOf(scope).Append(key.Id).Any(id => records.State.Key(new KeyName(scope.Region, id))?.Policy.NeedsValues == true);
            var objectsToCheck = hasConditions ? objects : objects.DistinctBy(entry => entry.Key);
            foreach (var (id, currentKey) in objectsToCheck)
            {
                if (Forecast(id, currentKey ?? client.Key) is not { } denials)
                {
                    continue; // The client can't do this now either.
                }

                var newDenials = Forecast(id, key.Id)?.Except(denials).ToArray();
                if (newDenials is null || newDenials.Length > 0) // Null means that the new key always denies it.
                {
                    var cause = newDenials is null
                        ? $"a policy denies it kms:{operation} with {key.Arn}. Change that policy, or revoke the client"
                        : $"it may use {key.Arn}, but {newDenials[0]}. Add this denial only after the move, or first to the old key too";
                    throw KmsErrors.Invalid(
                        $"The client {client.Name} could lose its objects, because {cause}. The scope's keys now: {string.Join(", ", Index.KeysOf(scope))}."
                    );
                }
            }

            // Returns the denials that depend on conditions, or null if the operation is always denied.
            IEnumerable<string>? Forecast(string id, string keyId) =>
                records.State.Key(new KeyName(scope.Region, keyId)) is { } storedKey
                    ? access.FindOpenKmipDenials(asClient, operation, KeyView.Of(records.State, storedKey), ObjectEncryption.ContextOf(scope, id))
                    : [];
        }
    }

    private IEnumerable<KmipClient> ClientsToMove(KmipScope scope, KeyRecord key) => Index.ClientsOf(scope).Where(client => client.Key != key.Id);

    // Moves one batch of clients to the new key. Returns true if the batch was full, so more clients may be left.
    private bool MoveClients(AwsCall call, ChangeSet set, KmipScope scope, KeyRecord key)
    {
        if (set.Key(key.Name)?.Id != RequireNewKey(call, scope).Id)
        {
            throw ChangedMeanwhile(scope);
        }

        foreach (var client in ClientsToMove(scope, key).Take(ClientsPerCommit).Where(client => set.Has(client.Path)))
        {
            set.Put(client with { Key = key.Id });
        }

        return set.Changes.Count == ClientsPerCommit;
    }

    private JsonObject Show(KmipScope scope) =>
        new()
        {
            ["Scope"] = scope.Name,
            ["ScopeArn"] = scope.Arn,
            ["KeyIds"] = Members.TextArray(Index.KeysOf(scope)),
            ["ClientCount"] = Index.ClientsOf(scope).Count(),
            ["ObjectCount"] = Index.CountsIn(scope).Values.Sum(),
        };
}
