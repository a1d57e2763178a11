namespace Strongroom.HsmHost.Tampering;

/// <summary>How the HSM must react to a change.</summary>
/// <param name="Serves">whether the HSM goes on, or starts</param>
/// <param name="Says">if the HSM does not serve: texts separated by |, one of which is in its message; if it serves: why the file was not used</param>
internal sealed record Verdict(bool Serves, string Says)
{
    /// <summary>Whether the process may also be ended by the kernel, before it could say anything.</summary>
    public bool MayDie { get; init; }

    /// <summary>Whether the HSM may also serve, because the changed bit is in a page that is read later, or never.</summary>
    public bool OrUnused { get; init; }

    /// <summary>Whether the verification of the audit log must name the file.</summary>
    public bool IsOfTheLog { get; init; }

    public static Verdict Refuses(string says) => new(false, says);

    public static Verdict Unused(string why) => new(true, why);

    public static Verdict Verified { get; } = Unused("the HSM does not read segments back; verifying the log reports the change") with { IsOfTheLog = true };
}
