using Strongroom.CloudHsmCli.Attributes;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>The form in which commands print a key: reference, key-info and attributes.</summary>
internal static class KeyView
{
    // The maximum number of concurrent requests on the connection.
    private const int BatchSize = 128;

    public static ulong[] Types { get; } = [.. KeyAttribute.All.Select(attribute => attribute.Type)];

    public static ulong[] BriefTypes { get; } = [Cka.Label];

    public static async Task<JsonObject> ReadAsync(HsmSession session, ulong handle, CancellationToken cancel)
    {
        var attributes = await session.GetAttributesAsync(handle, Types, cancel);
        return await DescribeFullyAsync(session, new WireFoundKey(handle, attributes), cancel);
    }

    /// <summary>Returns all details of keys whose <see cref="Types"/> have already been read.</summary>
    public static async Task<IReadOnlyList<JsonObject>> DescribeFullyAsync(HsmSession session, IReadOnlyList<WireFoundKey> keys, CancellationToken cancel)
    {
        var whole = new List<JsonObject>(keys.Count);
        foreach (var batch in keys.Chunk(BatchSize))
        {
            whole.AddRange(await Task.WhenAll(batch.Select(key => DescribeFullyAsync(session, key, cancel))));
        }

        return whole;
    }

    private static async Task<JsonObject> DescribeFullyAsync(HsmSession session, WireFoundKey key, CancellationToken cancel)
    {
        var info = await session.Client.GetKeyInfoAsync(key.Handle, cancel);
        var values = key.Attributes.Where(result => result.Value is not null || result.Nested is not null).ToDictionary(result => result.Type);
        return new JsonObject
        {
            ["key-reference"] = KeyReference.Format(key.Handle),
            ["key-info"] = DescribeKeyInfo(info, values),
            ["attributes"] = DescribeAttributes(values),
        };
    }

    /// <summary>Returns only the reference and the label, as `key list` prints them without --verbose.</summary>
    public static JsonObject DescribeBriefly(ulong handle, WireAttributeResult[] results)
    {
        var label = Array.Find(results, result => result.Type == Cka.Label).Value.GetValueOrDefault();
        var attributes = new JsonObject { ["label"] = System.Text.Encoding.UTF8.GetString(label.Span) };
        return new JsonObject { ["key-reference"] = KeyReference.Format(handle), ["attributes"] = attributes };
    }

    /// <summary>
    /// Returns the value to print for a flag that a key lacks: true for extractable, otherwise false.
    /// CloudHSM prints all flags for every key, although a public key has neither sensitive nor extractable.
    /// </summary>
    public static bool ValueOfAbsentFlag(KeyAttribute flag) => flag.Type == Cka.Extractable;

    private static JsonObject DescribeKeyInfo(in GetKeyInfoReply info, Dictionary<ulong, WireAttributeResult> values)
    {
        var isTokenKey = values.GetValueOrDefault(Cka.Token).Value is { Span: [not 0] };
        return new JsonObject
        {
            ["key-owners"] = new JsonArray(DescribeUser(info.Owner)),
            ["shared-users"] = new JsonArray([.. info.SharedWith.Select(user => DescribeUser(user.Name))]),
            ["key-quorum-values"] = new JsonObject { ["manage-key-quorum-value"] = info.ManageQuorum, ["use-key-quorum-value"] = info.UseQuorum },
            ["cluster-coverage"] = isTokenKey ? "full" : "session",
        };
    }

    // All HSMs of a cluster have the same keys and shares, so the coverage is always "full".
    private static JsonObject DescribeUser(string name) => new() { ["username"] = name, ["key-coverage"] = "full" };

    private static JsonObject DescribeAttributes(Dictionary<ulong, WireAttributeResult> values)
    {
        var json = new JsonObject();
        foreach (var attribute in KeyAttribute.All)
        {
            if (FormatAttribute(attribute, values) is { } printed)
            {
                json[attribute.Name] = printed;
            }
        }

        return json;
    }

    private static JsonNode? FormatAttribute(KeyAttribute attribute, Dictionary<ulong, WireAttributeResult> values)
    {
        if (values.TryGetValue(attribute.Type, out var result))
        {
            if (result.Nested is { } members)
            {
                return AttributeValue.PrintTemplate(members);
            }

            var bytes = result.Value!.Value;
            return attribute.MayBeAbsent && bytes.IsEmpty ? null : AttributeValue.ToJson(attribute, bytes.Span);
        }

        // The key lacks the attribute. For some attributes, CloudHSM prints a default. Null omits the attribute.
        return attribute.Type switch
        {
            Cka.Label => "",
            Cka.Id => "0x",
            Cka.ValueLen => KeyLength.Compute(type => values.GetValueOrDefault(type).Value ?? default),
            _ when attribute.Form == AttributeForm.Flag => ValueOfAbsentFlag(attribute),
            _ => null,
        };
    }
}
