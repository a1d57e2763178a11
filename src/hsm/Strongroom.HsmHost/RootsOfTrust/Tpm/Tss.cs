using System.Runtime.InteropServices;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

// Bindings to tpm2-tss 3 and 4. The libraries are loaded at the first call. The names are those of the TCG's Enhanced System API, which
// documents them. An ESYS_TR and a TSS2_RC are both uint. s1 to s3 are the sessions of a command.
internal static unsafe partial class Tss
{
    public const uint None = 0xFFF;
    public const uint Password = 0xFF;
    public const uint Owner = 0x101;
    public const uint Endorsement = 0x10B;

    private const string Esys = "libtss2-esys.so.0";
    private const string Marshalling = "libtss2-mu.so.0";
    private const string Loader = "libtss2-tctildr.so.0";

    [LibraryImport(Loader, StringMarshalling = StringMarshalling.Utf8)]
    public static partial uint Tss2_TctiLdr_Initialize(string configuration, out nint tcti);

    [LibraryImport(Loader)]
    public static partial void Tss2_TctiLdr_Finalize(ref nint tcti);

    [LibraryImport(Marshalling)]
    public static partial uint Tss2_MU_TPM2B_PUBLIC_Unmarshal(ReadOnlySpan<byte> wire, nuint length, nint offset, Span<byte> structure);

    [LibraryImport(Marshalling)]
    public static partial uint Tss2_MU_TPM2B_NV_PUBLIC_Unmarshal(ReadOnlySpan<byte> wire, nuint length, nint offset, Span<byte> structure);

    [LibraryImport(Marshalling)]
    public static partial uint Tss2_MU_TPM2B_SENSITIVE_CREATE_Unmarshal(ReadOnlySpan<byte> wire, nuint length, nint offset, Span<byte> structure);

    [LibraryImport(Marshalling)]
    public static partial uint Tss2_MU_TPML_PCR_SELECTION_Unmarshal(ReadOnlySpan<byte> wire, nuint length, nint offset, Span<byte> structure);

    [LibraryImport(Marshalling)]
    public static partial uint Tss2_MU_TPM2B_PUBLIC_Marshal(byte* structure, Span<byte> wire, nuint length, nint offset);

    [LibraryImport(Marshalling)]
    public static partial uint Tss2_MU_TPMT_SIGNATURE_Marshal(byte* structure, Span<byte> wire, nuint length, nint offset);

    [LibraryImport(Esys)]
    public static partial uint Esys_Initialize(out nint context, nint tcti, nint version);

    [LibraryImport(Esys)]
    public static partial void Esys_Finalize(ref nint context);

    [LibraryImport(Esys)]
    public static partial void Esys_Free(byte* result);

    [LibraryImport(Esys)]
    public static partial uint Esys_FlushContext(nint context, uint handle);

    [LibraryImport(Esys)]
    public static partial uint Esys_TR_FromTPMPublic(nint context, uint tpmHandle, uint s1, uint s2, uint s3, out uint handle);

    [LibraryImport(Esys)]
    public static partial uint Esys_TR_GetName(nint context, uint handle, out byte* name);

    [LibraryImport(Esys)]
    public static partial uint Esys_TR_SetAuth(nint context, uint handle, ReadOnlySpan<byte> auth);

    [LibraryImport(Esys)]
    public static partial uint Esys_TRSess_SetAttributes(nint context, uint session, byte flags, byte mask);

    [LibraryImport(Esys)]
    public static partial uint Esys_StartAuthSession(
        nint context,
        uint saltKey,
        uint bind,
        uint s1,
        uint s2,
        uint s3,
        nint nonce,
        byte type,
        ReadOnlySpan<ushort> cipher,
        ushort hash,
        out uint session
    );

    [LibraryImport(Esys)]
    public static partial uint Esys_CreatePrimary(
        nint context,
        uint hierarchy,
        uint s1,
        uint s2,
        uint s3,
        ReadOnlySpan<byte> sensitive,
        ReadOnlySpan<byte> template,
        ReadOnlySpan<byte> outsideInfo,
        ReadOnlySpan<byte> creationPcrs,
        out uint handle,
        byte** publicPart,
        nint data,
        nint hash,
        nint ticket
    );

    [LibraryImport(Esys)]
    public static partial uint Esys_Create(
        nint context,
        uint parent,
        uint s1,
        uint s2,
        uint s3,
        ReadOnlySpan<byte> sensitive,
        ReadOnlySpan<byte> template,
        ReadOnlySpan<byte> outsideInfo,
        ReadOnlySpan<byte> creationPcrs,
        out byte* privatePart,
        out byte* publicPart,
        nint data,
        nint hash,
        nint ticket
    );

    [LibraryImport(Esys)]
    public static partial uint Esys_Load(nint context, uint parent, uint s1, uint s2, uint s3, byte* privatePart, byte* publicPart, out uint handle);

    [LibraryImport(Esys)]
    public static partial uint Esys_EvictControl(nint context, uint auth, uint handle, uint s1, uint s2, uint s3, uint tpmHandle, out uint stored);

    [LibraryImport(Esys)]
    public static partial uint Esys_Unseal(nint context, uint handle, uint s1, uint s2, uint s3, out byte* secret);

    [LibraryImport(Esys)]
    public static partial uint Esys_PCR_Read(
        nint context,
        uint s1,
        uint s2,
        uint s3,
        ReadOnlySpan<byte> selection,
        out uint updates,
        out byte* selected,
        out byte* values
    );

    [LibraryImport(Esys)]
    public static partial uint Esys_Quote(
        nint context,
        uint key,
        uint s1,
        uint s2,
        uint s3,
        ReadOnlySpan<byte> nonce,
        ReadOnlySpan<ushort> scheme,
        ReadOnlySpan<byte> selection,
        out byte* quote,
        out byte* signature
    );

    [LibraryImport(Esys)]
    public static partial uint Esys_PolicyPCR(nint context, uint session, uint s1, uint s2, uint s3, ReadOnlySpan<byte> digest, ReadOnlySpan<byte> selection);

    [LibraryImport(Esys)]
    public static partial uint Esys_PolicySecret(
        nint context,
        uint auth,
        uint session,
        uint s1,
        uint s2,
        uint s3,
        nint nonce,
        nint commandHash,
        nint reference,
        int expiration,
        nint timeout,
        nint ticket
    );

    [LibraryImport(Esys)]
    public static partial uint Esys_ActivateCredential(
        nint context,
        uint key,
        uint endorsementKey,
        uint s1,
        uint s2,
        uint s3,
        ReadOnlySpan<byte> credential,
        ReadOnlySpan<byte> seed,
        out byte* answer
    );

    [LibraryImport(Esys)]
    public static partial uint Esys_PolicyGetDigest(nint context, uint session, uint s1, uint s2, uint s3, out byte* digest);

    [LibraryImport(Esys)]
    public static partial uint Esys_NV_DefineSpace(
        nint context,
        uint owner,
        uint s1,
        uint s2,
        uint s3,
        ReadOnlySpan<byte> auth,
        ReadOnlySpan<byte> description,
        out uint handle
    );

    [LibraryImport(Esys)]
    public static partial uint Esys_NV_UndefineSpace(nint context, uint owner, uint handle, uint s1, uint s2, uint s3);

    [LibraryImport(Esys)]
    public static partial uint Esys_NV_Increment(nint context, uint auth, uint handle, uint s1, uint s2, uint s3);

    [LibraryImport(Esys)]
    public static partial uint Esys_NV_Read(nint context, uint auth, uint handle, uint s1, uint s2, uint s3, ushort size, ushort offset, out byte* data);
}
