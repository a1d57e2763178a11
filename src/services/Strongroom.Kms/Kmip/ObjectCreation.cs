using Strongroom.Kmip;
using Strongroom.Kmip.Keys;
using Strongroom.Kmip.Objects;
using static Strongroom.Kmip.KmipTag;
using LinkType = Strongroom.Kmip.LinkType;
using ObjectType = Strongroom.Kmip.ObjectType;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Kmip;

/// <summary>Create, Register, Import, Create Key Pair and Re-key.</summary>
internal sealed class ObjectCreation(KmipIndex index, ObjectEncryption encryption, ObjectWrites writes, MissingObjects missing, KmipFips fips)
{
    private const int MaxTemplates = 8;
    private const int MaxIdentifierLength = 256;

    public async Task<Ttlv?[]> CreateAsync(KmipCall call, CancellationToken cancel)
    {
        var id = NewId();
        var type = call.Payload.Require(KmipTag.ObjectType).Choice<ObjectType>();
        var attributes = Merge(new AttributeSet(), type, await ReadAttributeListsAsync(call, TemplateAttribute, Attributes, cancel));
        var isGenerated = call.Request.Operation == Operation.Create;
        var content = isGenerated
            ? await GenerateAsync(call, id, attributes, cancel)
            : ObjectContent.Read(ObjectContent.RequireInPayload(call.Payload, type), attributes);
        attributes.AddInitialAttributes(id, isGenerated, call.Now);
        var created = (await encryption.SealAsync(call, id, content, cancel)).WithAttributes(attributes, call.Now);
        await writes.WriteAsync(call, _ => [created], cancel);
        return [isGenerated ? Ttlv.Of(KmipTag.ObjectType, type) : null, Ttlv.Of(UniqueIdentifier, id)];
    }

    public async Task<Ttlv?[]> ImportAsync(KmipCall call, CancellationToken cancel)
    {
        var payload = call.Payload;
        var identifier = call.Request.Id;
        if (identifier.Length is 0 or > MaxIdentifierLength || identifier.Any(char.IsControl))
        {
            throw Refusals.Invalid($"An identifier has 1 to {MaxIdentifierLength} characters, and no control characters.");
        }

        var nested = payload.Find(Attributes, ItemType.Structure)?.Items ?? [];
        var given = ReadAttributes([.. payload.All(KmipTag.ObjectType), .. payload.All(KmipTag.Attribute), .. nested]);
        var attributes = new AttributeSet();
        attributes.Include(given.Where(attribute => !attribute.IsSetByServer));
        var isFree = index.Object(identifier) is null && !missing.Ids.Contains(identifier);
        var id = isFree && FitsIntoPath(identifier) ? identifier : call.Client.FullScope.SubstituteFor(identifier);
        var content = ObjectContent.RequireInPayload(payload, attributes.Require(KmipTag.ObjectType).Choice<ObjectType>());
        call.Call.AddResource(call.Client.FullScope.ArnOf(id));
        if (payload.Choice<WrapType>(KeyWrapType) != WrapType.AsRegistered && ObjectContent.IsWrapped(content))
        {
            payload.Require(KeyWrapType); // Throws if the field is missing: unwrapping must be requested explicitly.
            var wrapping = new KeyWrapping(content.Require(KeyBlock).Require(KeyWrappingData));
            var key = await encryption.OpenWrappingKeyAsync(call, index, wrapping.KeyId, cancel);
            content = wrapping.Unwrap(content, key.Attributes, key.Content, call.Request.Batch);
        }

        content = ObjectContent.Read(content, attributes);
        attributes.AddInitialAttributes(identifier, isGenerated: false, call.Now);
        attributes.AdoptImportedState(given); // Keeps the state and dates from the former server.
        var created = (await encryption.SealAsync(call, id, content, cancel)).WithAttributes(attributes, call.Now);
        await writes.WriteAsync(call, _ => [created], cancel);
        return [Ttlv.Of(UniqueIdentifier, identifier)];
    }

    public async Task<Ttlv?[]> CreatePairAsync(KmipCall call, CancellationToken cancel)
    {
        var privateId = NewId();
        var publicId = NewId();
        var sharedLists = await ReadAttributeListsAsync(call, CommonTemplateAttribute, CommonAttributes, cancel);
        var privateLists = await ReadAttributeListsAsync(call, PrivateKeyTemplateAttribute, PrivateKeyAttributes, cancel);
        var privateAttributes = Merge(new AttributeSet(), ObjectType.PrivateKey, [.. sharedLists, .. privateLists]);
        var publicLists = await ReadAttributeListsAsync(call, PublicKeyTemplateAttribute, PublicKeyAttributes, cancel);
        var publicAttributes = Merge(new AttributeSet(), ObjectType.PublicKey, [.. sharedLists, .. publicLists]);
        var spec = AsymmetricKeys.DeriveKeySpec(privateAttributes);
        if (spec != AsymmetricKeys.DeriveKeySpec(publicAttributes))
        {
            throw Refusals.Invalid("Both keys of a pair must have the same algorithm and length.");
        }

        privateAttributes.LinkTo(LinkType.PublicKey, publicId);
        publicAttributes.LinkTo(LinkType.PrivateKey, privateId);
        var pair = await encryption.GeneratePairAsync(call, privateId, spec, cancel);
        KmipObject[] created = [await SealAsync(privateId, privateAttributes, pair.Private), await SealAsync(publicId, publicAttributes, pair.Public)];
        await writes.WriteAsync(call, _ => created, cancel);
        return [Ttlv.Of(PrivateKeyUniqueIdentifier, privateId), Ttlv.Of(PublicKeyUniqueIdentifier, publicId)];

        async Task<KmipObject> SealAsync(string id, AttributeSet attributes, ReadOnlyMemory<byte> key)
        {
            attributes.AddInitialAttributes(id, isGenerated: true, call.Now);
            var content = AsymmetricKeys.ContentOf(key, attributes, call.Request.Batch);
            var encrypted = await encryption.SealAsync(call, id, content, cancel);
            return encrypted.WithAttributes(attributes, call.Now);
        }
    }

    public async Task<Ttlv?[]> ReKeyAsync(KmipCall call, CancellationToken cancel)
    {
        var id = NewId();
        var given = await ReadAttributeListsAsync(call, TemplateAttribute, Attributes, cancel);
        var planned = Inherit(call.ReadAttributes());
        var created = await encryption.SealAsync(call, id, await GenerateAsync(call, id, planned, cancel), cancel);
        await writes.WriteAsync(call, old => Rotate(old!), cancel);
        return [Ttlv.Of(UniqueIdentifier, id)];

        // The old key may have changed meanwhile, so its attributes are inherited again from its newest version.
        KmipObject[] Rotate(KmipObject old)
        {
            var attributes = Inherit(AttributeSet.Deserialize(old.Attributes));
            attributes.Set(planned[Digest]!);
            attributes.LinkTo(LinkType.Replaced, old.Identifier);
            attributes.AddInitialAttributes(id, isGenerated: true, call.Now);
            return [created.WithAttributes(attributes, call.Now), ObjectWrites.Change(old, MarkReplaced, call.Now)];
        }

        AttributeSet Inherit(AttributeSet old)
        {
            static bool IsReplacement(Ttlv link) => link.Find(KmipTag.LinkType)?.Number == (int)LinkType.Replacement;
            if (old.Values(Link).FirstOrDefault(IsReplacement) is { } replacement)
            {
                throw Refusals.Of(Reason.IllegalOperation, $"The key was already replaced by {replacement.Find(LinkedObjectIdentifier)?.Text}.");
            }

            var offset = call.Payload.Find(Offset, ItemType.Interval)?.Number;
            return Merge(old.CopyForReplacement(offset, call.Now), old.Type, given);
        }

        void MarkReplaced(AttributeSet old)
        {
            old.Remove(Name);
            old.LinkTo(LinkType.Replacement, id);
        }
    }

    private static bool FitsIntoPath(string identifier) =>
        identifier is [not '-', ..] and { Length: <= 128 }
        && identifier.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_')
        && !KmipScope.IsSubstitute(identifier);

    private static string NewId() => Guid.NewGuid().ToString();

    private static KmipAttribute[] ReadAttributes(Ttlv[] items) => Array.ConvertAll(items, KmipAttribute.Read);

    private static AttributeSet Merge(AttributeSet attributes, ObjectType type, List<KmipAttribute[]> lists)
    {
        lists.ForEach(attributes.Include);
        attributes.SetOrRequireSame(Ttlv.Of(KmipTag.ObjectType, type));
        return attributes;
    }

    private async Task<Ttlv> GenerateAsync(KmipCall call, string id, AttributeSet attributes, CancellationToken cancel)
    {
        var size = SymmetricKeys.SizeOfNew(attributes);
        await fips.RequireKeyAsync(attributes, cancel);
        return SymmetricKeys.ContentOf((await encryption.GenerateAsync(call, id, size, cancel)).Span, attributes, call.Request.Batch);
    }

    // Returns the attributes of each named template, and then the request's own. Later lists take precedence.
    // Only KMIP 1.x has templates: there, a Name selects one.
    private async Task<List<KmipAttribute[]>> ReadAttributeListsAsync(KmipCall call, KmipTag version1Tag, KmipTag version2Tag, CancellationToken cancel)
    {
        List<KmipAttribute[]> lists = [];
        var ofVersion1 = call.Payload.Find(version1Tag, ItemType.Structure)?.Only(Name, KmipTag.Attribute);
        foreach (var named in ofVersion1?.All(Name) ?? [])
        {
            if (lists.Count >= MaxTemplates)
            {
                throw Refusals.Invalid($"A request can name at most {MaxTemplates} templates.");
            }

            var name = named.Require(NameValue, ItemType.TextString).Text;
            var match = Array.Find(index.FindByName(call.Client.FullScope, name), stored =>
                stored.Deletion is null && AttributeSet.Deserialize(stored.Attributes).Type == ObjectType.Template
            );
            var allowed = KmipAccess.RequireObject(call, Operation.Get, match?.Identifier ?? Refusals.Shorten(name), match);
            var template = await encryption.OpenAsync(call, allowed, cancel);
            lists.Add([.. template.Items.Select(KmipAttribute.Read).Where(attribute => attribute.Value.Tag != Name)]);
        }

        var attributesOfVersion1 = ofVersion1?.All(KmipTag.Attribute) ?? [];
        var attributesOfVersion2 = call.Payload.Find(version2Tag, ItemType.Structure)?.Items ?? [];
        lists.Add(ReadAttributes([.. attributesOfVersion1, .. attributesOfVersion2]));
        return lists;
    }
}
