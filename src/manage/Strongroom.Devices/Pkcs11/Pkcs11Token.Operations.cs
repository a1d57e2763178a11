namespace Strongroom.Devices.Pkcs11;

internal sealed partial class Pkcs11Token
{
    // More than any wrapped key or signature.
    private const int MaxOutputLength = 32 << 10;

    public byte[] Wrap(Pkcs11Mechanism mechanism, ulong wrappingKey, ulong key)
    {
        using var memory = new NativeArguments();
        return CallForBytes(Ck.Function.C_WrapKey, memory, memory.AllocateMechanism(mechanism), wrappingKey, key);
    }

    public byte[] Encrypt(Pkcs11Mechanism mechanism, ulong key, byte[] data) =>
        RunSinglePart(Ck.Function.C_EncryptInit, Ck.Function.C_Encrypt, mechanism, key, data);

    public byte[] Decrypt(Pkcs11Mechanism mechanism, ulong key, byte[] data) =>
        RunSinglePart(Ck.Function.C_DecryptInit, Ck.Function.C_Decrypt, mechanism, key, data);

    public byte[] Sign(Pkcs11Mechanism mechanism, ulong key, byte[] data) => RunSinglePart(Ck.Function.C_SignInit, Ck.Function.C_Sign, mechanism, key, data);

    public bool Verify(Pkcs11Mechanism mechanism, ulong key, byte[] data, byte[] signature)
    {
        using var memory = new NativeArguments();
        Call(Ck.Function.C_VerifyInit, _session, memory.AllocateMechanism(mechanism), key);
        var result = CallUnchecked(
            Ck.Function.C_Verify,
            _session,
            memory.AllocateBytes(data),
            (ulong)data.Length,
            memory.AllocateBytes(signature),
            (ulong)signature.Length
        );
        return result == Ck.Result.CKR_OK;
    }

    private byte[] RunSinglePart(Ck.Function begin, Ck.Function finish, Pkcs11Mechanism mechanism, ulong key, byte[] data)
    {
        using var memory = new NativeArguments();
        Call(begin, _session, memory.AllocateMechanism(mechanism), key);
        return CallForBytes(finish, memory, memory.AllocateBytes(data), (ulong)data.Length);
    }

    private byte[] CallForBytes(Ck.Function function, NativeArguments memory, params ReadOnlySpan<ulong> firstArguments)
    {
        var buffer = memory.Allocate(MaxOutputLength);
        var length = memory.AllocateWords(MaxOutputLength);
        Call(function, [_session, .. firstArguments, buffer, length]);
        return NativeArguments.Read(buffer, Math.Min(NativeArguments.ReadWord(length), MaxOutputLength));
    }
}
