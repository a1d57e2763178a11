using static Strongroom.HsmHost.RootsOfTrust.Tpm.TpmConnection;
using static Strongroom.HsmHost.RootsOfTrust.Tpm.Tss;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>A secret that a TPM returns only while some PCRs have certain values.</summary>
/// <remarks>It is stored only in the TPM, so no copy of the disk can bring it back after its removal.</remarks>
internal static unsafe class SealedObject
{
    // The persistent handles of the owner that the TCG's registry leaves to applications.
    private const uint FirstHandle = 0x81008000;
    private const uint HandleCount = 0x8000;

    /// <summary>Stores a secret under the present values of the PCRs. Calls <paramref name="record"/> before the TPM keeps it.</summary>
    public static TpmEntry Store(TpmConnection tpm, ReadOnlySpan<byte> secret, IEnumerable<int> pcrs, Action<TpmEntry> record)
    {
        var policy = StartPolicy(tpm, pcrs, Encrypts.Nothing);
        tpm.Check(Esys_PolicyGetDigest(tpm.Context, policy, None, None, None, out var digest));
        tpm.Unload(policy);

        using var sensitive = TpmStructures.Sensitive(secret);
        var template = TpmStructures.SealedData(TpmStructures.Take(digest));
        var empty = TpmStructures.NewEmpty;
        var session = tpm.StartSession(isPolicy: false, Encrypts.Command);
        var code = Esys_Create(tpm.Context, tpm.StorageKey, session, None, None, sensitive.Span, template, empty, empty, out var priv, out var pub, 0, 0, 0);
        tpm.Check(code);
        tpm.Unload(session);
        code = Esys_Load(tpm.Context, tpm.StorageKey, Password, None, None, priv, pub, out var loaded);
        Esys_Free(priv);
        Esys_Free(pub);
        tpm.Check(code);

        var name = tpm.NameOf(tpm.UnloadOnDispose(loaded));
        var handle = TpmEntry.StoreAtFreeHandle(tpm, FirstHandle, HandleCount, candidate =>
        {
            record(new TpmEntry(candidate, name));
            return Esys_EvictControl(tpm.Context, Owner, loaded, Password, None, None, candidate, out _);
        });
        tpm.Unload(loaded);
        return new TpmEntry(handle, name);
    }

    /// <summary>Returns the secret, or null if the PCRs have other values.</summary>
    public static SecretBuffer? TryUnseal(TpmConnection tpm, uint handle, IEnumerable<int> pcrs)
    {
        const uint PolicyFailed = 0x9D;
        var policy = StartPolicy(tpm, pcrs, Encrypts.Response);
        var code = Esys_Unseal(tpm.Context, handle, policy, None, None, out var secret);
        tpm.Unload(policy);
        if (BaseCodeOf(code) == PolicyFailed)
        {
            return null;
        }

        tpm.Check(code);
        return TpmStructures.TakeSecret(secret);
    }

    public static void Remove(TpmConnection tpm, TpmEntry entry)
    {
        if (tpm.Find(entry) is not { } handle)
        {
            return;
        }

        // EvictControl deletes an object that is already persistent.
        var code = Esys_EvictControl(tpm.Context, Owner, handle, Password, None, None, entry.Handle, out _);
        if (code != 0 && tpm.Find(entry) is not null) // Ignore the failure if another process has just removed it.
        {
            tpm.Check(code);
        }
    }

    /// <summary>Returns the value of a PCR in the SHA-256 bank.</summary>
    /// <exception cref="TpmException">The TPM does not have it. A policy would silently ignore such a PCR.</exception>
    public static byte[] ReadPcr(TpmConnection tpm, int pcr)
    {
        tpm.Check(Esys_PCR_Read(tpm.Context, None, None, None, TpmStructures.Pcrs([pcr]), out _, out var selected, out var values));
        Esys_Free(selected);
        return TpmStructures.TakeFirstDigest(values)
            ?? throw new TpmException($"the TPM has no PCR {pcr} with SHA-256. Turn on its SHA-256 bank in the firmware's settings");
    }

    private static uint StartPolicy(TpmConnection tpm, IEnumerable<int> pcrs, Encrypts encrypts)
    {
        var session = tpm.StartSession(isPolicy: true, encrypts);
        tpm.Check(Esys_PolicyPCR(tpm.Context, session, None, None, None, TpmStructures.NewEmpty, TpmStructures.Pcrs(pcrs)));
        return session;
    }
}
