using Strongroom.Kmip;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>The operations of the KMS API with which operators manage KMIP's objects. None of them returns an object's content.</summary>
internal sealed class ObjectManagement(KmipIndex index, KmipOperations operations, ObjectWrites writes, TimeProvider time)
{
    /// <summary>For clients that only fetch keys, such as Ceph's gateway.</summary>
    public async Task<JsonObject> CreateKeyAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:CreateKmipKey", "*");
        var (client, name, now) = (ClientManagement.Find(call, index.Client), call.Input.Text("Name"), time.GetUtcNow());
        if (!KmipIndex.IsUnique(name))
        {
            throw KmsErrors.Invalid($"{name} is one of PyKMIP's default names, which are not unique. Choose another one.");
        }

        if (index.Named(client.Place, name) is [var newest, ..] namesakes && Array.TrueForAll(namesakes, one => one.Deletion is not null))
        {
            throw new AwsException(
                "AlreadyExistsException",
                $"The destroyed object {newest.Id} had this name, and data may still need it. Restore it, or choose another name."
            );
        }

        Ttlv[] kind =
        [
            Ttlv.Of(KmipTag.ObjectType, ObjectType.SymmetricKey),
            Ttlv.Of(KmipTag.CryptographicAlgorithm, Algorithm.Aes),
            Ttlv.Of(KmipTag.CryptographicLength, 256),
        ];
        var attributes = Ttlv.Of(
            KmipTag.Attributes,
            [
                .. kind,
                Ttlv.Of(KmipTag.CryptographicUsageMask, Usage.Encrypt | Usage.Decrypt),
                Ttlv.Of(KmipTag.ActivationDate, now),
                Ttlv.Of(KmipTag.Name, Ttlv.Of(KmipTag.NameValue, name), Ttlv.Of(KmipTag.NameType, ItemType.Enumeration, 1)),
            ]
        );
        using var batch = new KmipBatch();
        using var peer = new KmipPeer(client.Certificates[^1].Fingerprint, "");
        var request = new KmipRequest(Operation.Create, Versions.All[0], Ttlv.Of(KmipTag.RequestPayload, kind[0], attributes), peer, batch, int.MaxValue);
        try
        {
            await operations.RunAsync(new KmipCall(call, request, client, null, now), cancel);
        }
        catch (AwsException refusal) when (Enum.TryParse<Reason>(refusal.Code, out var reason))
        {
            if (reason != Reason.NonUniqueNameAttribute)
            {
                throw KmsErrors.Invalid(refusal.Message);
            }
        }

        return
            Array.Find(index.Named(client.Place, name), one => one.Deletion is null) is { } key
            && AttributeSet.Read(key.Attributes) is var found
            && found.StateAt(time.GetUtcNow()) == ObjectState.Active
            && Array.TrueForAll(kind, value => found[value.Tag]?.IsSameAs(value) == true)
            ? Show(key)
            : throw new AwsException("AlreadyExistsException", $"The scope {client.Scope} has an object with this name that is not an active AES-256 key.");
    }

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:ListKmipObjects", "*");
        var (scope, onlyDestroyed) = (call.Input.OptionalText("Scope"), call.Input.Flag("OnlyDestroyed"));
        string[] Next(string after, int count) =>
            [
                .. index
                    .After(call.Caller.AccountId, call.Region, after.Length == 0 && scope is not null ? scope + "/" : after)
                    .TakeWhile(one => scope is null || one.Scope.Name == scope)
                    .Where(one => !onlyDestroyed || one.Deletion is not null)
                    .Take(count)
                    .Select(one => one.Position),
            ];
        return Task.FromResult(Paging.Of(call, "Objects", 100, Next, position => index.At(position) is { } one ? Show(one) : null));
    }

    /// <summary>For objects that their clients have left behind.</summary>
    public async Task<JsonObject> DestroyAsync(AwsCall call, CancellationToken cancel) =>
        Show(
            await ChangeAsync(
                call,
                (old, attributes) =>
                {
                    if (old.Deletion is null && index.Clients.FirstOrDefault(client => client.Place == old.Scope) is { } user)
                    {
                        throw new AwsException(
                            "KMSInvalidStateException",
                            $"The KMIP client {user.Name} may need the object. Let the client destroy it, or revoke the client."
                        );
                    }

                    attributes.SetDefault(Ttlv.Of(KmipTag.DestroyDate, time.GetUtcNow()));
                },
                cancel
            )
        );

    public async Task<JsonObject> RestoreAsync(AwsCall call, CancellationToken cancel)
    {
        string[] lost = [];
        var restored = Show(
            await ChangeAsync(
                call,
                (old, attributes) =>
                {
                    lost = old.Deletion is null ? [] : index.TakenNames(old);
                    attributes.RemoveNames(lost);
                    attributes.Remove(KmipTag.DestroyDate);
                    if (call.Input.Flag("Activate"))
                    {
                        attributes.Reactivate(time.GetUtcNow());
                    }
                },
                cancel
            )
        );
        restored["LostNames"] = Texts(lost);
        return restored;
    }

    private static JsonArray Texts(string[] texts) => Members.Array(texts.Select(text => (JsonNode)text));

    private async Task<KmipObject> ChangeAsync(AwsCall call, Action<KmipObject, AttributeSet> change, CancellationToken cancel)
    {
        call.Rights.Require($"kms:{call.Operation}", "*");
        var id = call.Input.Text("ObjectId");
        KmipObject Own(KmipObject? found) =>
            found is not null && (found.Scope.Account, found.Scope.Region) == (call.Caller.AccountId, call.Region)
                ? found
                : throw KmsErrors.NotFound($"There is no KMIP object {id} in {call.Region}.");
        var named = Own(index.Object(id));
        call.IsAbout(named.Arn);
        var written = await writes.WriteAsync(
            named.Scope,
            set =>
            {
                var old = Own(set.KmipObject(id));
                return [ObjectWrites.Change(old, attributes => change(old, attributes), time.GetUtcNow())];
            },
            cancel
        );
        return written[0];
    }

    private JsonObject Show(KmipObject one)
    {
        var attributes = AttributeSet.Read(one.Attributes);
        return Members.Compact(
            new JsonObject
            {
                ["ObjectId"] = one.Id,
                ["Scope"] = one.Scope.Name,
                ["Names"] = Texts(one.Names),
                ["ObjectType"] = attributes.Type.ToString(),
                ["Algorithm"] = (attributes[KmipTag.CryptographicAlgorithm], attributes[KmipTag.CryptographicLength]) is ({ } algorithm, { } length)
                    ? $"{unchecked((Algorithm)algorithm.Number)}-{length.Number}".ToUpperInvariant()
                    : null,
                ["State"] = attributes.StateAt(time.GetUtcNow()).ToString(),
                ["KeyId"] = KeyRecord.ArnOf(one.Scope.Region, one.Scope.Account, one.Key),
                ["CreationDate"] = Members.Seconds(one.Created),
                ["DeletionDate"] = one.Deletion is { } deletion ? Members.Seconds(deletion) : null,
            }
        );
    }
}
