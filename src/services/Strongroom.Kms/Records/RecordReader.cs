using System.Text;
using System.Text.Json;

namespace Strongroom.Kms.Records;

/// <summary>
/// Reads the records of keys, aliases and grants, which are most of what a start reads. The serializer needs twice
/// as long for them. <c>RecordReaderTests</c> fails if a record has a field that is missing here.
/// </summary>
internal ref struct RecordReader
{
    private const int MaxNameLength = 32;

    private Utf8JsonReader _json;

    private RecordReader(ReadOnlySpan<byte> content)
    {
        _json = new Utf8JsonReader(content);
        _json.Read();
    }

    /// <exception cref="JsonException">The content is not such a record.</exception>
    /// <exception cref="InvalidOperationException">A field has the wrong type.</exception>
    public static KeyRecord ReadKey(ReadOnlySpan<byte> content) => new RecordReader(content).ParseKey();

    /// <inheritdoc cref="ReadKey"/>
    public static AliasRecord ReadAlias(ReadOnlySpan<byte> content) => new RecordReader(content).ParseAlias();

    /// <inheritdoc cref="ReadKey"/>
    public static GrantRecord ReadGrant(ReadOnlySpan<byte> content) => new RecordReader(content).ParseGrant();

    private static T Required<T>(T? value, string name)
        where T : class => value ?? throw new JsonException($"The field {name} is missing.");

    // csharpier-ignore
    private KeyRecord ParseKey()
    {
        string? account = null, region = null, id = null, spec = null, usage = null, policy = null, origin = null;
        string? store = null, externalKey = null, service = null, description = null;
        string? primaryRegion = null, primaryAccount = null, recipient = null;
        DateTimeOffset? created = null, deletion = null, nextRotation = null;
        int? deletionWait = null, rotationDays = null;
        int format = 0, decisions = 0;
        bool isDisabled = false, isSeeded = false;
        Dictionary<string, string>? principalIds = null;
        Tag[] tags = [];
        Material[] materials = [];
        string[] replicaRegions = [];
        for (Span<char> buffer = stackalloc char[MaxNameLength]; NextField(buffer, out var length);)
        {
            switch (buffer[..length])
            {
                case "format": format = _json.GetInt32(); break;
                case "account": account = ReadSharedText(); break;
                case "region": region = ReadSharedText(); break;
                case "id": id = _json.GetString(); break;
                case "created": created = _json.GetDateTimeOffset(); break;
                case "spec": spec = ReadSharedText(); break;
                case "usage": usage = ReadSharedText(); break;
                case "origin": origin = ReadSharedText(); break;
                case "store": store = ReadSharedText(); break;
                case "external_key": externalKey = _json.GetString(); break;
                case "service": service = ReadSharedText(); break;
                case "description": description = ReadSharedText(); break;
                case "policy": policy = ReadSharedText(); break;
                case "principal_ids": principalIds = ReadTextsByName(); break;
                case "is_disabled": isDisabled = _json.GetBoolean(); break;
                case "is_seeded": isSeeded = _json.GetBoolean(); break;
                case "deletion": deletion = _json.GetDateTimeOffset(); break;
                case "deletion_wait": deletionWait = _json.GetInt32(); break;
                case "decisions": decisions = _json.GetInt32(); break;
                case "tags": while (NextElement()) { tags = [.. tags, ParseTag()]; } break;
                case "materials": while (NextElement()) { materials = [.. materials, ParseMaterial()]; } break;
                case "rotation_days": rotationDays = _json.GetInt32(); break;
                case "next_rotation": nextRotation = _json.GetDateTimeOffset(); break;
                case "primary_region": primaryRegion = ReadSharedText(); break;
                case "primary_account": primaryAccount = ReadSharedText(); break;
                case "recipient": recipient = _json.GetString(); break;
                case "replica_regions": replicaRegions = ReadTexts(); break;
                default: _json.Skip(); break;
            }
        }

        return new KeyRecord
        {
            Format = format,
            Account = Required(account, "account"),
            Region = Required(region, "region"),
            Id = Required(id, "id"),
            Created = created ?? throw new JsonException("The field created is missing."),
            Spec = Required(spec, "spec"),
            Usage = Required(usage, "usage"),
            Origin = origin ?? KeyRecord.FromKms,
            Store = store,
            ExternalKey = externalKey,
            Service = service,
            Description = description ?? "",
            Policy = Required(policy, "policy"),
            PrincipalIds = principalIds,
            IsDisabled = isDisabled,
            IsSeeded = isSeeded,
            Deletion = deletion,
            DeletionWait = deletionWait,
            Decisions = decisions,
            Tags = tags,
            Materials = materials,
            RotationDays = rotationDays,
            NextRotation = nextRotation,
            PrimaryRegion = primaryRegion,
            PrimaryAccount = primaryAccount,
            Recipient = recipient,
            ReplicaRegions = replicaRegions,
        };
    }

    // csharpier-ignore
    private Material ParseMaterial()
    {
        string? id = null, description = null;
        byte[] token = [], publicKey = [];
        bool isPending = false, isOnDemand = false;
        DateTimeOffset? rotated = null, validTo = null;
        for (Span<char> buffer = stackalloc char[MaxNameLength]; NextField(buffer, out var length);)
        {
            switch (buffer[..length])
            {
                case "id": id = _json.GetString(); break;
                case "token": token = _json.GetBytesFromBase64(); break;
                case "public_key": publicKey = _json.ValueSpan.IsEmpty ? [] : _json.GetBytesFromBase64(); break;
                case "is_pending": isPending = _json.GetBoolean(); break;
                case "rotated": rotated = _json.GetDateTimeOffset(); break;
                case "is_on_demand": isOnDemand = _json.GetBoolean(); break;
                case "valid_to": validTo = _json.GetDateTimeOffset(); break;
                case "description": description = _json.GetString(); break;
                default: _json.Skip(); break;
            }
        }

        return new Material(Required(id, "id"), token, publicKey)
        {
            IsPending = isPending,
            Rotated = rotated,
            IsOnDemand = isOnDemand,
            ValidTo = validTo,
            Description = description,
        };
    }

    // csharpier-ignore
    private Tag ParseTag()
    {
        string? key = null, value = null;
        for (Span<char> buffer = stackalloc char[MaxNameLength]; NextField(buffer, out var length);)
        {
            switch (buffer[..length])
            {
                case "key": key = ReadSharedText(); break;
                case "value": value = ReadSharedText(); break;
                default: _json.Skip(); break;
            }
        }

        return new Tag(Required(key, "key"), Required(value, "value"));
    }

    // csharpier-ignore
    private AliasRecord ParseAlias()
    {
        string? account = null, region = null, name = null, key = null;
        DateTimeOffset created = default, updated = default;
        var format = 0;
        for (Span<char> buffer = stackalloc char[MaxNameLength]; NextField(buffer, out var length);)
        {
            switch (buffer[..length])
            {
                case "format": format = _json.GetInt32(); break;
                case "account": account = ReadSharedText(); break;
                case "region": region = ReadSharedText(); break;
                case "name": name = _json.GetString(); break;
                case "key": key = _json.GetString(); break;
                case "created": created = _json.GetDateTimeOffset(); break;
                case "updated": updated = _json.GetDateTimeOffset(); break;
                default: _json.Skip(); break;
            }
        }

        account = Required(account, "account");
        region = Required(region, "region");
        return new(account, region, Required(name, "name"), Required(key, "key"), created, updated) { Format = format };
    }

    // csharpier-ignore
    private GrantRecord ParseGrant()
    {
        string? region = null, key = null, id = null, grantee = null, issuer = null;
        string? granteeId = null, retirer = null, retirerId = null, name = null;
        string[] operations = [];
        Dictionary<string, string>? contextEquals = null, contextSubset = null;
        DateTimeOffset created = default;
        var format = 0;
        for (Span<char> buffer = stackalloc char[MaxNameLength]; NextField(buffer, out var length);)
        {
            switch (buffer[..length])
            {
                case "format": format = _json.GetInt32(); break;
                case "region": region = ReadSharedText(); break;
                case "key": key = ReadSharedText(); break;
                case "id": id = _json.GetString(); break;
                case "grantee": grantee = ReadSharedText(); break;
                case "operations": operations = ReadTexts(); break;
                case "issuer": issuer = ReadSharedText(); break;
                case "created": created = _json.GetDateTimeOffset(); break;
                case "grantee_id": granteeId = ReadSharedText(); break;
                case "retirer": retirer = ReadSharedText(); break;
                case "retirer_id": retirerId = ReadSharedText(); break;
                case "name": name = _json.GetString(); break;
                case "context_equals": contextEquals = ReadTextsByName(); break;
                case "context_subset": contextSubset = ReadTextsByName(); break;
                default: _json.Skip(); break;
            }
        }

        region = Required(region, "region");
        grantee = Required(grantee, "grantee");
        issuer = Required(issuer, "issuer");
        return new(region, Required(key, "key"), Required(id, "id"), grantee, operations, issuer, created)
        {
            Format = format,
            GranteeId = granteeId,
            Retirer = retirer,
            RetirerId = retirerId,
            Name = name,
            ContextEquals = contextEquals,
            ContextSubset = contextSubset,
        };
    }

    private string[] ReadTexts()
    {
        string[] texts = [];
        while (NextElement())
        {
            texts = [.. texts, ReadSharedText()];
        }

        return texts;
    }

    private Dictionary<string, string> ReadTextsByName()
    {
        var texts = new Dictionary<string, string>();
        while (_json.Read() && _json.TokenType == JsonTokenType.PropertyName)
        {
            var name = ReadSharedText();
            _json.Read();
            texts[name] = _json.GetString()!;
        }

        return texts;
    }

    private string ReadSharedText() => RepeatedText.Read(ref _json)!;

    private bool NextElement() => _json.Read() && _json.TokenType != JsonTokenType.EndArray;

    // Moves to the next field's value, and copies the field's name. Returns false at the end of the object.
    // If the value is null, the name is returned as empty, so that the caller's switch skips the field.
    private bool NextField(scoped Span<char> name, out int length)
    {
        if (!_json.Read() || _json.TokenType != JsonTokenType.PropertyName)
        {
            length = 0;
            return false;
        }

        Ascii.ToUtf16(_json.ValueSpan, name, out length);
        if (_json.Read() && _json.TokenType == JsonTokenType.Null)
        {
            length = 0;
        }

        return true;
    }
}
