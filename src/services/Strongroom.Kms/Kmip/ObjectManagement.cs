using Strongroom.Kmip;
using Strongroom.Kmip.Objects;
using Strongroom.Kms.Machines;

namespace Strongroom.Kms.Kmip;

/// <summary>The operations of the KMS API with which operators manage KMIP's objects. None of them returns an object's content.</summary>
internal sealed class ObjectManagement(KmipIndex index, KmipOperations operations, ObjectWrites writes, RightsApproval rights, TimeProvider time)
{
    /// <summary>Creates a named AES-256 key, unless it exists. For clients like Ceph, which only fetch keys.</summary>
    public async Task<JsonObject> CreateKeyAsync(AwsCall call, CancellationToken cancel)
    {
        var client = ClientManagement.RequireClient(call, index.Client);
        var name = call.Input.Text("Name");
        var now = time.GetUtcNow();
        if (!KmipIndex.IsUnique(name))
        {
            throw KmsErrors.Invalid($"{name} is one of PyKMIP's default names, which are not unique. Choose another one.");
        }

        RequireNoDestroyedOwner(client.FullScope, name);
        var objectType = Ttlv.Of(KmipTag.ObjectType, ObjectType.SymmetricKey);
        Ttlv[] aes256 = [objectType, Ttlv.Of(KmipTag.CryptographicAlgorithm, Algorithm.Aes), Ttlv.Of(KmipTag.CryptographicLength, 256)];
        var usage = Ttlv.Of(KmipTag.CryptographicUsageMask, Usage.Encrypt | Usage.Decrypt | Usage.WrapKey | Usage.UnwrapKey);
        var attributes = Ttlv.Of(KmipTag.Attributes, [.. aes256, usage, Ttlv.Of(KmipTag.ActivationDate, now), NameAttribute(name)]);
        using var batch = new KmipBatch();
        using var peer = new KmipPeer(client.Certificates[^1].Fingerprint, Address: "");
        var payload = Ttlv.Of(KmipTag.RequestPayload, objectType, attributes);
        var request = new KmipRequest(Operation.Create, Versions.All[0], payload, peer, batch, Room: int.MaxValue);
        try
        {
            await operations.RunAsync(new KmipCall(call, request, client, Target: null, now), cancel);
        }
        catch (AwsException refusal) when (Enum.TryParse<Reason>(refusal.Code, out var reason))
        {
            if (reason != Reason.NonUniqueNameAttribute) // An existing key with the name is checked below.
            {
                throw KmsErrors.Invalid(refusal.Message);
            }
        }

        var key = Array.Find(index.FindByName(client.FullScope, name), stored => stored.Deletion is null);
        return key is not null && IsActiveAes256(AttributeSet.Deserialize(key.Attributes))
            ? Show(key)
            : throw KmsErrors.AlreadyExists($"The scope {client.Scope} has an object with this name that is not an active AES-256 key.");

        bool IsActiveAes256(AttributeSet found) =>
            found.StateAt(time.GetUtcNow()) == ObjectState.Active && Array.TrueForAll(aes256, value => found[value.Tag]?.IsSameAs(value) == true);
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        var scope = call.Input.OptionalText("Scope");
        var onlyDestroyed = call.Input.Flag("OnlyDestroyed");
        KmipAccess.RequireOperator(call, scope is null ? null : KmipScope.Of(call, scope));
        return Task.FromResult(Paging.CreatePage(call, "Objects", defaultLimit: 100, NextPositions, ShowAt));

        string[] NextPositions(string after, int count)
        {
            var start = after.Length == 0 && scope is not null ? scope + "/" : after;
            var following = index.ObjectsAfter(call.Caller.AccountId, call.Region, start);
            var inScope = following.TakeWhile(stored => scope is null || stored.Scope.Name == scope);
            var listed = inScope.Where(stored => !onlyDestroyed || stored.Deletion is not null);
            return [.. listed.Take(count).Select(stored => stored.Position)];
        }

        JsonObject? ShowAt(string position) => index.ObjectAt(position) is { } stored ? Show(stored) : null;
    }

    public async Task<JsonObject> RenameAsync(AwsCall call, CancellationToken cancel)
    {
        return Show(await ChangeAsync(call, Rename, cancel));

        void Rename(KmipObject old, AttributeSet attributes)
        {
            var names = call.Input.Texts("Names");
            foreach (var added in names.Except(old.Names))
            {
                RequireNoDestroyedOwner(old.Scope, added);
            }

            attributes.RemoveNames([.. attributes.Names.Except(names)]);
            attributes.Include([.. names.Except(attributes.Names).Select(NameAttribute).Select(KmipAttribute.Read)]);
        }
    }

    public async Task<JsonObject> RevokeAsync(AwsCall call, CancellationToken cancel)
    {
        var code = Ttlv.Of(KmipTag.RevocationReasonCode, call.Input.Flag("Compromised") ? Revocation.KeyCompromise : Revocation.Unspecified);
        var request = Ttlv.Of(KmipTag.RequestPayload, Ttlv.Of(KmipTag.RevocationReason, code));
        return Show(await ChangeAsync(call, (_, attributes) => attributes.Revoke(request, time.GetUtcNow()), cancel));
    }

    public async Task<JsonObject> DestroyAsync(AwsCall call, CancellationToken cancel)
    {
        return Show(await ChangeAsync(call, Destroy, cancel));

        void Destroy(KmipObject old, AttributeSet attributes)
        {
            if (call.Input.Flag("Force"))
            {
                KmipAccess.RequireOperator(call, old.Scope, "RevokeKmipObject");
            }
            else if (old.Deletion is null && index.ClientsOf(old.Scope).FirstOrDefault() is { } user)
            {
                throw KmsErrors.InvalidState($"The KMIP client {user.Name} may need the object. If no data needs it, add --force.");
            }

            attributes.SetIfMissing(Ttlv.Of(KmipTag.DestroyDate, time.GetUtcNow()));
        }
    }

    public async Task<JsonObject> RestoreAsync(AwsCall call, CancellationToken cancel)
    {
        var allowsGet = call.Input.Flag("AllowGet");
        string? approvalText = null;
        if (allowsGet)
        {
            var target = RequireObject(call, index.Object);
            KmipAccess.RequireOperator(call, target.Scope, "UnlockKmipObject");
            approvalText = KmipOperationTexts.AllowGet(target.Arn, call.Input.Flag("Activate"), call.Input.Flag("KeepNames"));
        }

        // The local function Restore sets these two variables.
        string[] lostNames = [];
        var wasCompromised = false;
        var restored = Show(await rights.RunAsync(approvalText, () => ChangeAsync(call, Restore, cancel), cancel));
        restored["LostNames"] = Members.TextArray(lostNames);
        restored["WasCompromised"] = wasCompromised;
        return restored;

        void Restore(KmipObject old, AttributeSet attributes)
        {
            lostNames = old.Deletion is null ? [] : index.TakenNames(old, mayLose: !call.Input.Flag("KeepNames"));
            attributes.RemoveNames(lostNames);
            attributes.Remove(KmipTag.DestroyDate);
            wasCompromised = attributes.StateAt(time.GetUtcNow()) == ObjectState.Compromised;
            if (allowsGet)
            {
                KmipAccess.RequireOperator(call, old.Scope, "UnlockKmipObject");
                attributes.AllowGet();
            }

            if (call.Input.Flag("Activate"))
            {
                attributes.Reactivate(time.GetUtcNow());
            }
        }
    }

    private static Ttlv NameAttribute(string name)
    {
        const int UninterpretedText = 1;
        var type = Ttlv.Of(KmipTag.NameType, ItemType.Enumeration, UninterpretedText);
        return Ttlv.Of(KmipTag.Name, Ttlv.Of(KmipTag.NameValue, name), type);
    }

    // Refuses a name that only destroyed objects have, because data may still need one of them.
    private void RequireNoDestroyedOwner(KmipScope scope, string name)
    {
        if (index.FindByName(scope, name) is [var newest, ..] namesakes && Array.TrueForAll(namesakes, stored => stored.Deletion is not null))
        {
            throw KmsErrors.AlreadyExists(
                $"The destroyed object {newest.Id} had this name, and data may still need it. Restore it, or choose another name. To free the name, rename that object."
            );
        }
    }

    // Returns the request's object, if the caller has the operation's permission for its scope.
    private KmipObject RequireObject(AwsCall call, Func<string, KmipObject?> byId)
    {
        var id = call.Input.Text("ObjectId");
        var scopeName = call.Input.OptionalText("Scope");

        // Within a scope, the id can also be the identifier of an imported object, whose record has another id.
        var recordId = scopeName is null ? id : index.Object(KmipScope.Of(call, scopeName), id)?.Id ?? id;
        var found = byId(recordId);
        var isInCallersScope = found is not null && found.Scope == KmipScope.Of(call, scopeName ?? found.Scope.Name);
        var stored = isInCallersScope ? found : null;
        KmipAccess.RequireOperator(call, stored?.Scope);
        if (stored is null)
        {
            throw KmsErrors.NotFound($"There is no KMIP object {id} in {(scopeName is null ? call.Region : $"the scope {scopeName}")}.");
        }

        if (scopeName is null && index.Scopes.Any(other => other != stored.Scope && HasSameIdentifier(other)))
        {
            throw KmsErrors.Invalid($"Several scopes have an object with the identifier {id}. Name the scope with --scope.");
        }

        return stored;

        bool HasSameIdentifier(KmipScope scope)
        {
            var isInCallersAccountAndRegion = scope == KmipScope.Of(call, scope.Name);
            return isInCallersAccountAndRegion && index.Object(scope, id) is not null;
        }
    }

    // Changes the attributes of the request's object, and turns KMIP's refusals into errors of the KMS API.
    private async Task<KmipObject> ChangeAsync(AwsCall call, Action<KmipObject, AttributeSet> change, CancellationToken cancel)
    {
        var target = RequireObject(call, index.Object);
        call.AddResource(target.Arn);
        KmipObject Change(KmipObject old) => ObjectWrites.Change(old, attributes => change(old, attributes), time.GetUtcNow());
        try
        {
            var written = await writes.WriteAsync(target.Scope, set => [Change(RequireObject(call, set.KmipObject))], cancel);
            return written[0];
        }
        catch (AwsException refusal) when (Enum.TryParse<Reason>(refusal.Code, out var reason))
        {
            throw reason == Reason.NonUniqueNameAttribute ? KmsErrors.AlreadyExists(refusal.Message) : KmsErrors.Invalid(refusal.Message);
        }
    }

    private JsonObject Show(KmipObject stored)
    {
        var attributes = AttributeSet.Deserialize(stored.Attributes);
        var shown = new JsonObject
        {
            ["ObjectId"] = stored.Id,
            ["UniqueIdentifier"] = stored.Identifier,
            ["ForbidsGet"] = attributes.ForbidsGet(),
            ["Scope"] = stored.Scope.Name,
            ["Names"] = Members.TextArray(stored.Names),
            ["ObjectType"] = attributes.Type.ToString(),
            ["Algorithm"] = (attributes[KmipTag.CryptographicAlgorithm], attributes[KmipTag.CryptographicLength]) is ({ } algorithm, { } length)
                ? $"{unchecked((Algorithm)algorithm.Number)}-{length.Number}".ToUpperInvariant()
                : null,
            ["State"] = attributes.StateAt(time.GetUtcNow()).ToString(),
            ["KeyId"] = KeyRecord.ArnOf(stored.Scope.Region, stored.Scope.Account, stored.Key),
            ["CreationDate"] = Members.Seconds(stored.Created),
            ["DeletionDate"] = stored.Deletion is { } deletion ? Members.Seconds(deletion) : null,
        };
        return Members.Compact(shown);
    }
}
