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
    private const int ObjectsOfCommit = 5;
    private const int ObjectsOfCall = 50;
    private const int ClientsOfCommit = 100;

    private KmipIndex Index => records.State.Kmip;

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        KmipAccess.RequireOperator(call, null);
        var own = Index.Scopes.Where(scope => scope == KmipScope.Of(call, scope.Name)).OrderBy(scope => scope.Name, StringComparer.Ordinal);
        return Task.FromResult(Paging.Of(call, "Scopes", 100, own, scope => scope.Name, Show));
    }

    /// <summary>Moves the clients, so that new objects get the new key, and then some objects. The caller repeats this while the answer has After.</summary>
    public async Task<JsonObject> MoveAsync(AwsCall call, CancellationToken cancel)
    {
        var scope = KmipScope.Of(call, call.Input.Text("Scope"));
        KmipAccess.RequireOperator(call, scope);
        await records.LookAsync();
        var key = RequireKeys(call, scope);
        var after = ReadMarker(call.Input.OptionalText("After"), scope, key);
        if (after is null && Index.KeysOf(scope).Any(other => other != key.Id))
        {
            var newId = Guid.NewGuid().ToString();
            RequireAccess(call, scope, key, "Decrypt", Index.In(scope).Select(one => (one.Id, (string?)one.Key)).Append((newId, null)));
            RequireAccess(call, scope, key, "GenerateDataKey", [(newId, null)]);
            RequireAccess(call, scope, key, "GenerateDataKeyPair", [(newId, null)]);
            await encryption.TryKeyAsync(call, scope, key.Id, newId, cancel);

            // The old key's policy no longer restricts the clients afterwards.
            await rights.RequireAsync(KmipOperationTexts.MoveScope(scope.Name, key.Arn), cancel);
            while (await records.ChangeUnderLockAsync(ClientManagement.LockName, set => MoveClients(call, set, scope, key), cancel)) { }
        }

        KmipObject[] page = [.. Index.In(scope, after).Where(one => one.Key != key.Id).Take(ObjectsOfCall)];
        RequireAccess(call, scope, key, "Decrypt", page.Select(one => (one.Id, (string?)one.Key)));
        foreach (var some in page.Chunk(ObjectsOfCommit))
        {
            List<KmipObject> moved = [];
            foreach (var one in some)
            {
                moved.Add(await encryption.MoveAsync(call, one, key.Id, cancel));
            }

            await writes.WriteAsync(
                scope,
                set => RequireKeys(call, scope).Id != key.Id || ClientsToMove(scope, key).Any() ? throw Changed(scope) : WithNewestAttributes(set, moved),
                cancel
            );
        }

        var answer = Show(scope);
        if (Index.KeysOf(scope).Any(other => other != key.Id))
        {
            answer["After"] = page is [.., var last] ? MarkerOf(last.Position, scope, key) : throw Changed(scope);
        }

        return answer;
    }

    private static AwsException Changed(KmipScope scope) =>
        KmsErrors.Invalid($"Another command has changed the keys of the scope {scope.Name} meanwhile. Repeat the move.");

    private static KmipObject[] WithNewestAttributes(ChangeSet set, List<KmipObject> moved) =>
        [
            .. from one in moved
            let newest = set.KmipObject(one.Id)
            where newest?.Created == one.Created
            select newest with
            {
                Key = one.Key,
                DataKey = one.DataKey,
                Content = one.Content,
            },
        ];

    // The marker shows that the move has passed its checks and its approval. It is valid only while its object has the new key.
    private string MarkerOf(string position, KmipScope scope, KeyRecord key) =>
        $"{position} {Convert.ToHexStringLower(records.ProofOfStart($"move {scope.Arn} to {key.Id} after {position}"), 0, 16)}";

    // With any other text, the move begins again.
    private string? ReadMarker(string? marker, KmipScope scope, KeyRecord key) =>
        marker?.Split(' ') is [var position, _]
        && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(marker), Encoding.UTF8.GetBytes(MarkerOf(position, scope, key)))
        && Index.At(position)?.Key == key.Id
            ? position
            : null;

    private KeyRecord RequireKeys(AwsCall call, KmipScope scope)
    {
        if (Index.KeysOf(scope) is [])
        {
            throw KmsErrors.NotFound($"There is no KMIP scope {scope.Name} in {call.Region}.");
        }

        if (missing.CauseIn(scope) is { } cause)
        {
            throw new AwsException("KMSInvalidStateException", $"An object might stay under the old key: {cause}.");
        }

        return access.RequireForKmipScope(call, scope, call.Input.Text("KeyId")).Record;
    }

    // No client may risk losing an operation that it has under an object's present key. An object without a key stands for the client's next one.
    private void RequireAccess(AwsCall call, KmipScope scope, KeyRecord key, string operation, IEnumerable<(string Id, string? Key)> objects)
    {
        foreach (var client in Index.ClientsOf(scope))
        {
            var user = new Caller(client.Account, client.UserArn, client.UserId);
            var use = call with { Operation = operation, Input = [], Caller = user, Rights = call.Rights.Of(user) };

            // Only a condition can treat two objects under the same key differently.
            var hasConditions =
                use.Rights.NeedsValues
                || Index.KeysOf(scope).Append(key.Id).Any(id => records.State.Key(new KeyName(scope.Region, id))?.Policy.NeedsValues == true);
            foreach (var (id, present) in hasConditions ? objects : objects.DistinctBy(one => one.Key))
            {
                var before = Forecast(id, present ?? client.Key);
                var added = before is null ? [] : Forecast(id, key.Id)?.Except(before).ToArray();
                if (added is not [])
                {
                    var cause = added is null
                        ? $"a policy denies it kms:{operation} with {key.Arn}. Change that policy, or revoke the client"
                        : $"it may use {key.Arn}, but {added[0]}. Add this denial only after the move, or first to the old key too";
                    throw KmsErrors.Invalid(
                        $"The client {client.Name} could lose its objects, because {cause}. The scope's keys now: {string.Join(", ", Index.KeysOf(scope))}."
                    );
                }
            }

            IEnumerable<string>? Forecast(string id, string keyId) =>
                records.State.Key(new KeyName(scope.Region, keyId)) is { } known
                    ? access.ForecastKmip(use, operation, KeyView.Of(records.State, known), ObjectEncryption.ContextOf(scope, id))
                    : [];
        }
    }

    private IEnumerable<KmipClient> ClientsToMove(KmipScope scope, KeyRecord key) => Index.ClientsOf(scope).Where(client => client.Key != key.Id);

    // Returns whether more clients may be left.
    private bool MoveClients(AwsCall call, ChangeSet set, KmipScope scope, KeyRecord key)
    {
        if (set.Key(key.Name)?.Id != RequireKeys(call, scope).Id)
        {
            throw Changed(scope);
        }

        foreach (var client in ClientsToMove(scope, key).Take(ClientsOfCommit).Where(client => set.Has(client.Path)))
        {
            set.Put(client with { Key = key.Id });
        }

        return set.Changes.Count == ClientsOfCommit;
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
