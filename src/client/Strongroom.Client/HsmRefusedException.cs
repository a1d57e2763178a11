namespace Strongroom.Client;

/// <summary>The HSM refused the request. It will refuse it again until the cause is removed.</summary>
/// <param name="function">Name of the request.</param>
/// <param name="rv">The return value of PKCS#11 (CKR_…).</param>
/// <param name="cause">The HSM's explanation.</param>
public sealed class HsmRefusedException(string function, ulong rv, string cause) : Exception($"{function}: {cause} (CKR 0x{rv:X8})")
{
    private readonly RefusalReason? _reason;

    /// <summary>The return value of PKCS#11 (CKR_…).</summary>
    public ulong Rv { get; } = rv;

    /// <summary>The HSM's explanation, without the name of the request and the return value.</summary>
    public string Cause { get; } = cause;

    /// <summary>Distinguishes refusals that have the same <see cref="Rv"/>.</summary>
    public RefusalReason Reason
    {
        get => _reason ?? HsmCauses.ReasonOf(code: null, Cause);
        init => _reason = value;
    }
}
