using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Lookup;

/// <summary>C_GetAttributeValue. Each attribute has its own result. So if one can't be read, the others are returned anyway.</summary>
internal sealed class AttributeReader(KeyRing ring, Journal journal)
{
    // About 80 keys. The reply is written on the reading loop, so it must be short.
    private const int MaxPrefetchBytes = 160 << 10;

    /// <summary>The attributes that an admin may read of private data objects and certificates. An admin reads all attributes of a key that are not secret.</summary>
    private static readonly AttributeType[] IdentifyingAttributes =
    [
        AttributeType.Class,
        AttributeType.KeyType,
        AttributeType.Label,
        AttributeType.Id,
        AttributeType.Token,
        AttributeType.Private,
        AttributeType.Trusted,
        AttributeType.CheckValue,
        AttributeType.UniqueId,
    ];

    public Outcome<AttributeReading[]> Read(CallingInstance caller, ObjectHandle handle, ReadOnlySpan<AttributeType> types)
    {
        Outcome<(HsmObject Object, Standing Standing)> visible = ring.FindVisible(handle, caller);
        return visible.IsOk ? Read(caller, visible.Value.Object, visible.Value.Standing, types) : visible.Cause;
    }

    /// <summary>Reads attributes of several objects. No secret value is read, so the caller may cache the result and nothing is logged.</summary>
    public List<(ObjectHandle Handle, AttributeReading[] Attributes)> Prefetch(CallingInstance caller, ReadOnlySpan<ulong> handles, AttributeType[] types)
    {
        var objects = new List<(ObjectHandle, AttributeReading[])>(handles.Length);
        int bytes = 0;
        foreach (ulong number in handles)
        {
            var handle = new ObjectHandle(number);
            Outcome<(HsmObject Object, Standing Standing)> visible = ring.FindVisible(handle, caller);
            if (!visible.IsOk)
            {
                continue; // destroyed, or not visible to the caller
            }

            (HsmObject item, Standing standing) = visible.Value;
            AttributeType[] withoutSecrets = Array.FindAll(types, type => !IsReadableSecret(item, type));
            AttributeReading[] readings = Read(caller, item, standing, withoutSecrets);
            bytes += readings.Sum(reading => reading.Size);
            if (bytes > MaxPrefetchBytes)
            {
                break;
            }

            objects.Add((handle, readings));
        }

        return objects;
    }

    /// <summary>Returns the size of an object in the store, in bytes.</summary>
    public Outcome<ulong> SizeOf(CallingInstance caller, ObjectHandle handle)
    {
        Outcome<(HsmObject Object, Standing Standing)> visible = ring.FindVisible(handle, caller);
        return visible.IsOk ? (ulong)ObjectRecord.Write(visible.Value.Object).Length : visible.Cause;
    }

    private static bool IsReadableSecret(HsmObject item, AttributeType type) =>
        item.IsRevealable && ObjectRules.Find(item.Class, item.KeyType)?.GetValueOrDefault(type) is { Secret: true };

    private AttributeReading[] Read(CallingInstance caller, HsmObject item, Standing standing, ReadOnlySpan<AttributeType> types)
    {
        var readings = new AttributeReading[types.Length];
        for (int i = 0; i < types.Length; i++)
        {
            readings[i] = ReadIfVisible(standing, caller, item, types[i]);
        }

        return readings;
    }

    private AttributeReading ReadIfVisible(Standing standing, CallingInstance caller, HsmObject item, AttributeType type)
    {
        if ((ulong)type == Pkcs11.Cka.SrOwned) // a vendor attribute: whether the caller owns the object
        {
            return new(type, Rv.Ok, new[] { Convert.ToByte(standing == Standing.Owner) }, Nested: null);
        }

        // Of an object that is not a key, admins can read only the attributes that identify it.
        bool isHidden = standing == Standing.Admin && !item.IsKey && !IdentifyingAttributes.Contains(type);
        return isHidden ? Refuse(type, Rv.AttributeSensitive) : ReadOne(caller, item, type);
    }

    private AttributeReading ReadOne(CallingInstance caller, HsmObject item, AttributeType type)
    {
        if (ObjectRules.Find(item.Class, item.KeyType) is not { } rules || !rules.TryGetValue(type, out AttributeRule? rule))
        {
            return Refuse(type, Rv.AttributeTypeInvalid);
        }

        if (rule.Secret)
        {
            return ReadSecret(caller, item, type);
        }

        if (type == AttributeType.PublicKeyInfo && item.KeyType is not null)
        {
            Outcome<ReadOnlyMemory<byte>> info = ring.ReadPublicAttribute(item, caller, type);
            return info.IsOk ? new AttributeReading(type, Rv.Ok, info.Value, Nested: null) : Refuse(type, info.Rv);
        }

        if (!OpenAttributes.TryRead(item, type, out ReadOnlyMemory<byte> value))
        {
            return Refuse(type, Rv.AttributeTypeInvalid);
        }

        return AttributeKinds.Find(type)!.Kind == ValueKind.Template
            ? new AttributeReading(type, Rv.Ok, Value: null, Nested: OpenAttributes.UnpackTemplate(value.Span))
            : new AttributeReading(type, Rv.Ok, value, Nested: null);
    }

    private AttributeReading ReadSecret(CallingInstance caller, HsmObject item, AttributeType type)
    {
        Outcome<KeyLease> lease = ring.LeaseForReading(item, caller);
        if (!lease.IsOk)
        {
            return Refuse(type, Rv.AttributeSensitive);
        }

        using KeyLease key = lease.Value;
        using var output = new ClearedWriter();
        Outcome read = key.Material.Read(type, output);
        journal.LogManagement(caller, Events.ReadSecretValue.Of(caller.Subject, read.Rv, default, mechanism: null, item.Handle, ObjectHandle.None));
        if (!read.IsOk)
        {
            return Refuse(type, read.Rv);
        }

        byte[] value = GC.AllocateUninitializedArray<byte>(output.Written.Length, pinned: true);
        output.Written.CopyTo(value);
        return new AttributeReading(type, Rv.Ok, value, Nested: null) { IsSecret = true };
    }

    private static AttributeReading Refuse(AttributeType type, Rv rv) => new(type, rv, null, Nested: null);
}
