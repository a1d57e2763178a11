using System.Diagnostics;
using Strongroom.Kmip;
using Strongroom.Kmip.Keys;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>Runs authorised requests.</summary>
internal sealed class KmipOperations(KmipIndex index, ObjectEncryption encryption, ObjectWrites writes, MissingObjects missing, KmipFips fips)
{
    private const int MinSizeOfId = 16;

    private readonly ObjectCreation _creation = new(index, encryption, writes, missing, fips);

    public async Task<Ttlv> RunAsync(KmipCall call, CancellationToken cancel)
    {
        var version = call.Request.Version;
        var now = call.Now;
        IEnumerable<Ttlv?> fields = call.Request.Operation switch
        {
            Operation.Query => ServerFacts.Query(call.Payload, version),
            Operation.DiscoverVersions => ServerFacts.DiscoverVersions(call.Payload),
            Operation.Create or Operation.Register => await _creation.CreateAsync(call, cancel),
            Operation.CreateKeyPair => await _creation.CreatePairAsync(call, cancel),
            Operation.Import => await _creation.ImportAsync(call, cancel),
            Operation.ReKey => await _creation.ReKeyAsync(call, cancel),
            Operation.Locate => Locate(call, cancel),
            Operation.Check => Check(call),
            Operation.Get => await GetAsync(call, cancel),
            Operation.GetAttributes => new ShownAttributes(call.Target!.Attributes, now).Get(call.Payload, version).Prepend(call.Id),
            Operation.GetAttributeList => new ShownAttributes(call.Target!.Attributes, now).List(version).Prepend(call.Id),
            Operation.AddAttribute or Operation.ModifyAttribute => await ChangeAttributeAsync(call, cancel),
            Operation.SetAttribute or Operation.DeleteAttribute => await ChangeAttributeAsync(call, cancel),
            Operation.Activate => await ChangeAsync(call, attributes => attributes.Activate(now), cancel),
            Operation.Revoke => await ChangeAsync(call, attributes => attributes.Revoke(call.Payload, now), cancel),
            Operation.Destroy => await ChangeAsync(call, attributes => attributes.Destroy(now), cancel),
            Operation.Encrypt or Operation.Decrypt => await EncryptOrDecryptAsync(call, cancel),
            _ => throw new UnreachableException(),
        };
        return Respond(call, fields);
    }

    private static Ttlv Respond(KmipCall call, IEnumerable<Ttlv?> fields)
    {
        var payload = Ttlv.Of(KmipTag.ResponsePayload, fields);
        call.Request.RequireRoom(TtlvCodec.SizeOf(payload));
        return payload;
    }

    private static Ttlv[] Check(KmipCall call)
    {
        call.ReadAttributes().Check(call.Payload, call.Now);
        return [call.Id];
    }

    private Ttlv[] Locate(KmipCall call, CancellationToken cancel)
    {
        var filter = new LocateFilter(call.Payload);
        var scope = call.Client.FullScope;
        call.Call.Input["filter"] = filter.Summary;
        var directMatches = FindNamed(scope, filter);
        var ids = (directMatches ?? index.FindCandidates(scope, filter.Texts))
            .Where(stored => call.Request.Batch.CountSearched(cancel) && filter.Matches(stored.Attributes, stored.Deletion is not null, call.Now))
            .Skip(call.Payload.FindNonNegative(KmipTag.OffsetItems) ?? 0)
            .Take(call.Payload.FindNonNegative(KmipTag.MaximumItems) ?? int.MaxValue)
            .Take((call.Request.Room / MinSizeOfId) + 1) // One id too many makes Respond refuse the response.
            .Select(stored => Ttlv.Of(KmipTag.UniqueIdentifier, stored.Identifier))
            .ToArray();
        if (directMatches is null || ids is [])
        {
            missing.RequireNoneMissing(scope); // An object that is set aside as damaged might match.
        }

        call.Call.Input["matches"] = $"{ids.Length}";
        return ids;
    }

    // Returns null if the filter has neither an identifier nor a unique name.
    private KmipObject[]? FindNamed(KmipScope scope, LocateFilter filter)
    {
        if (filter.Id is { } id)
        {
            return index.Object(scope, id) is { } found ? [found] : [];
        }

        return filter.Name is { } name && KmipIndex.IsUnique(name) ? index.FindByName(scope, name) : null;
    }

    private async Task<Ttlv[]> GetAsync(KmipCall call, CancellationToken cancel)
    {
        var attributes = call.ReadAttributes();
        var wrapping = call.Payload.Find(KmipTag.KeyWrappingSpecification) is { } wanted ? new KeyWrapping(wanted) : null;
        attributes.RequireExportable(isWrapped: wrapping is not null);
        var content = ObjectContent.Export(await encryption.OpenAsync(call, call.Target!, cancel), attributes, call.Request);
        if (wrapping is not null)
        {
            var key = await encryption.OpenWrappingKeyAsync(call, index, wrapping.KeyId, cancel);
            content = wrapping.Wrap(content, key.Attributes, key.Content, call.Request.Batch);
        }

        var response = Respond(call, [attributes[KmipTag.ObjectType], call.Id, content]);
        if (attributes[KmipTag.Fresh]?.Number == 1) // No client has fetched the object before.
        {
            try
            {
                await writes.ChangeAsync(call, newest => newest.Set(Ttlv.Of(KmipTag.Fresh, flag: false)), cancel);
            }
            catch (AwsException unwritten) when (unwritten.Code == "KMSInternalException")
            {
                // A full store must not keep a database from starting. The next Get tries again.
            }
        }

        return response.Items;
    }

    private async Task<Ttlv?[]> EncryptOrDecryptAsync(KmipCall call, CancellationToken cancel)
    {
        var attributes = call.ReadAttributes();
        var encrypts = call.Request.Operation == Operation.Encrypt;
        attributes.RequireUse(encrypts ? Usage.Encrypt : Usage.Decrypt, call.Now);
        var content = await encryption.OpenAsync(call, call.Target!, cancel);
        await fips.RequireUseAsync(call.Request, attributes, content, cancel);
        var response = Respond(call, [call.Id, .. KmipCipher.Run(call.Request, attributes, content)]);
        if (encrypts && attributes[KmipTag.UsageLimits] is not null)
        {
            await writes.ChangeAsync(call, newest => newest.ConsumeUsageLimit(call.Payload), cancel);
        }

        return response.Items;
    }

    private async Task<Ttlv[]> ChangeAttributeAsync(KmipCall call, CancellationToken cancel)
    {
        Ttlv[] fields = [];
        await writes.ChangeAsync(call, Change, cancel);
        return fields;

        void Change(AttributeSet attributes)
        {
            var changed = attributes.Change(call.Request, call.Now);
            call.Call.Input["attributeName"] = changed.Name;
            var isKmip1 = call.Request.Version < Versions.V2_0; // Only KMIP 1.x responses repeat the attribute.
            fields = Respond(call, [call.Id, isKmip1 ? changed.Write(call.Request.Version) : null]).Items;
        }
    }

    private async Task<Ttlv[]> ChangeAsync(KmipCall call, Action<AttributeSet> change, CancellationToken cancel)
    {
        await writes.ChangeAsync(call, change, cancel);
        return [call.Id];
    }
}
