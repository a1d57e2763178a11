using System.Buffers.Binary;
using static Strongroom.HsmHost.RootsOfTrust.Tpm.TpmConnection;
using static Strongroom.HsmHost.RootsOfTrust.Tpm.Tss;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>A counter in a TPM's permanent memory.</summary>
/// <remarks>Its password is derived from the HSM's root key, so other programs can't advance or forge it.</remarks>
internal sealed unsafe class TpmCounter
{
    // The NV indexes that the TCG's registry leaves to the owner.
    private const uint FirstIndex = 0x01800000;
    private const uint IndexCount = 0x400000;

    private readonly TpmConnection _tpm;
    private readonly uint _handle;

    private TpmCounter(TpmConnection tpm, uint handle, RootKey root)
    {
        _tpm = tpm;
        _handle = handle;
        using var password = DerivePassword(root);
        tpm.Check(Esys_TR_SetAuth(tpm.Context, handle, password.Span));
    }

    public static (TpmEntry Entry, ulong Value) Create(TpmConnection tpm, RootKey root)
    {
        using var password = DerivePassword(root);
        var session = tpm.StartSession(isPolicy: false, Encrypts.Command);
        var handle = 0u;
        var index = TpmEntry.StoreAtFreeHandle(tpm, FirstIndex, IndexCount, candidate =>
            Esys_NV_DefineSpace(tpm.Context, Owner, session, None, None, password.Span, TpmStructures.Counter(candidate), out handle)
        );
        tpm.Unload(session);

        // A counter has no value before its first increment. That also changes its TPM name, so read the name later.
        var counter = new TpmCounter(tpm, handle, root);
        counter.Increment();
        return (new TpmEntry(index, tpm.NameOf(handle)), counter.Read());
    }

    /// <exception cref="TpmException">The TPM does not have the counter.</exception>
    public static TpmCounter Open(TpmConnection tpm, TpmEntry entry, RootKey root) =>
        tpm.Find(entry) is { } handle
            ? new TpmCounter(tpm, handle, root)
            : throw new TpmException($"this HSM's counter 0x{entry.Handle:x8} was removed from the TPM");

    public static void Remove(TpmConnection tpm, TpmEntry entry)
    {
        if (tpm.Find(entry) is not { } handle)
        {
            return;
        }

        var code = Esys_NV_UndefineSpace(tpm.Context, Owner, handle, Password, None, None);
        if (code != 0 && tpm.Find(entry) is not null) // Ignore the failure if another process has just removed it.
        {
            tpm.Check(code);
        }
    }

    public ulong Read()
    {
        var session = _tpm.StartSession(isPolicy: false, Encrypts.Nothing);
        _tpm.Check(Esys_NV_Read(_tpm.Context, _handle, _handle, session, None, None, sizeof(ulong), 0, out var data));
        _tpm.Unload(session);
        return BinaryPrimitives.ReadUInt64BigEndian(TpmStructures.Take(data));
    }

    public void Increment()
    {
        var session = _tpm.StartSession(isPolicy: false, Encrypts.Nothing);
        _tpm.Check(Esys_NV_Increment(_tpm.Context, _handle, _handle, session, None, None));
        _tpm.Unload(session);
    }

    private static SecretBuffer DerivePassword(RootKey root)
    {
        using var password = root.Derive("TPM counter");
        // The last byte must not be zero. A TPM strips trailing zeros, but some versions of tpm2-tss keep them.
        password.Span[^1] |= 1;
        return TpmStructures.SizedBuffer(password.Span);
    }
}
