namespace Strongroom.Devices.Pkcs11;

internal sealed partial class Pkcs11Token
{
    private const int HandlesAtOnce = 256;
    private const int ValueLenField = 2; // CK_ATTRIBUTE.ulValueLen
    private const ulong MaxValueLength = 16 << 20;

    public List<ulong> Find(ObjectAttributes template)
    {
        using var memory = new NativeArguments();
        var handles = memory.Allocate(HandlesAtOnce * sizeof(ulong));
        var count = memory.AllocateWords(0);
        List<ulong> found = [];
        Call(Ck.Function.C_FindObjectsInit, _session, memory.AllocateTemplate(template), (ulong)template.Values.Count);
        int batchSize;
        do
        {
            Call(Ck.Function.C_FindObjects, _session, handles, HandlesAtOnce, count);
            batchSize = (int)Math.Min(NativeArguments.ReadWord(count), HandlesAtOnce);
            found.AddRange(Enumerable.Range(0, batchSize).Select(index => NativeArguments.ReadWord(handles, index)));
        } while (batchSize > 0);
        Call(Ck.Function.C_FindObjectsFinal, _session);
        return found;
    }

    /// <summary>Reads the attributes that the object has, one per call: some tokens stop at a missing one.</summary>
    public ObjectAttributes Read(ulong handle, params IEnumerable<Ck.Attribute> names)
    {
        using var memory = new NativeArguments();
        var values = new ObjectAttributes();
        foreach (var name in names)
        {
            if (LengthOf(handle, name) is { } length)
            {
                var buffer = memory.Allocate(length);
                var attribute = memory.AllocateWords((ulong)name, buffer, (ulong)length);
                Call(Ck.Function.C_GetAttributeValue, _session, handle, attribute, 1);
                var written = NativeArguments.ReadWord(attribute, ValueLenField);
                values.Set(name, NativeArguments.Read(buffer, Math.Min(written, (ulong)length)));
            }
        }

        return values;
    }

    /// <summary>Returns the length of an attribute's value, or null if the object does not have or does not show the attribute.</summary>
    public int? LengthOf(ulong handle, Ck.Attribute name)
    {
        using var memory = new NativeArguments();
        var attribute = memory.AllocateWords((ulong)name, 0, 0); // a CK_ATTRIBUTE without a buffer asks for the length
        var result = CallUnchecked(Ck.Function.C_GetAttributeValue, _session, handle, attribute, 1);
        if (result is Ck.Result.CKR_ATTRIBUTE_TYPE_INVALID or Ck.Result.CKR_ATTRIBUTE_SENSITIVE)
        {
            return null;
        }

        ThrowIfRefused(Ck.Function.C_GetAttributeValue, result);
        var length = NativeArguments.ReadWord(attribute, ValueLenField);
        return length switch
        {
            ulong.MaxValue => null, // CK_UNAVAILABLE_INFORMATION
            <= MaxValueLength => (int)length,
            _ => throw new Pkcs11Exception(Ck.Result.CKR_HOST_MEMORY, $"The attribute {name} is longer than {MaxValueLength >> 20} MiB"),
        };
    }

    public ulong Create(ObjectAttributes template)
    {
        using var memory = new NativeArguments();
        return CallForHandle(Ck.Function.C_CreateObject, memory, template);
    }

    /// <returns>False if the token refuses the change.</returns>
    public bool TrySet(ulong handle, ObjectAttributes values)
    {
        using var memory = new NativeArguments();
        return CallUnchecked(Ck.Function.C_SetAttributeValue, _session, handle, memory.AllocateTemplate(values), (ulong)values.Values.Count)
            == Ck.Result.CKR_OK;
    }

    public void Destroy(ulong handle) => Call(Ck.Function.C_DestroyObject, _session, handle);

    public ulong Generate(Pkcs11Mechanism mechanism, ObjectAttributes template)
    {
        using var memory = new NativeArguments();
        return CallForHandle(Ck.Function.C_GenerateKey, memory, template, memory.AllocateMechanism(mechanism));
    }

    public (ulong Public, ulong Private) GeneratePair(Pkcs11Mechanism mechanism, ObjectAttributes publicKey, ObjectAttributes privateKey)
    {
        using var memory = new NativeArguments();
        var handles = memory.AllocateWords(0, 0);
        Call(
            Ck.Function.C_GenerateKeyPair,
            _session,
            memory.AllocateMechanism(mechanism),
            memory.AllocateTemplate(publicKey),
            (ulong)publicKey.Values.Count,
            memory.AllocateTemplate(privateKey),
            (ulong)privateKey.Values.Count,
            handles,
            handles + sizeof(ulong)
        );
        return (NativeArguments.ReadWord(handles), NativeArguments.ReadWord(handles, 1));
    }

    public ulong Unwrap(Pkcs11Mechanism mechanism, ulong key, ReadOnlySpan<byte> wrapped, ObjectAttributes template)
    {
        using var memory = new NativeArguments();
        return CallForHandle(
            Ck.Function.C_UnwrapKey,
            memory,
            template,
            memory.AllocateMechanism(mechanism),
            key,
            memory.AllocateBytes(wrapped),
            (ulong)wrapped.Length
        );
    }

    public ulong Derive(Pkcs11Mechanism mechanism, ulong key, ObjectAttributes template)
    {
        using var memory = new NativeArguments();
        return CallForHandle(Ck.Function.C_DeriveKey, memory, template, memory.AllocateMechanism(mechanism), key);
    }

    private ulong CallForHandle(Ck.Function function, NativeArguments memory, ObjectAttributes template, params ReadOnlySpan<ulong> firstArguments)
    {
        var handle = memory.AllocateWords(0);
        Call(function, [_session, .. firstArguments, memory.AllocateTemplate(template), (ulong)template.Values.Count, handle]);
        return NativeArguments.ReadWord(handle);
    }
}
