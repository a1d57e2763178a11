namespace Strongroom.Client;

/// <summary>The HSM refused the request. It will refuse it again until the cause is removed.</summary>
public sealed class HsmRefusedException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="function">Name of the request.</param>
    /// <param name="rv">The return value of PKCS#11 (CKR_…).</param>
    /// <param name="cause">The HSM's explanation.</param>
    public HsmRefusedException(string function, ulong rv, string cause)
        : base($"{function}: {cause} (CKR 0x{rv:X8})")
    {
        Rv = rv;
        Cause = cause;
    }

    /// <summary>The return value of PKCS#11 (CKR_…).</summary>
    public ulong Rv { get; }

    /// <summary>The HSM's explanation, without the name of the request and the return value.</summary>
    public string Cause { get; }

    /// <summary>Distinguishes refusals that have the same <see cref="Rv"/>.</summary>
    public RefusalReason Reason => HsmCauses.ReasonOf(Cause);
}
