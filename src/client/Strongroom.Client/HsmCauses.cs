using System.ComponentModel;
using System.Text.RegularExpressions;
using Strongroom.Pkcs11;

namespace Strongroom.Client;

/// <summary>The only class that reads the texts of refusals. It extracts their details, and the reason if an HSM of 0.11.0 has sent no code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class HsmCauses
{
    // Complete messages of CloudHSM, after which the HSM may add more text.
    private static readonly string[] CloudHsmSentences =
    [
        "Invalid quorum value provided.",
        "Maximum number of certificates registered.",
        "Failed to set the mtls enforcement. Current connection must be mtls to set this enforcement.",
    ];

    /// <summary>The code of the request for which a refused operation waits. Empty if the HSM has opened none.</summary>
    public static string RequestCodeOf(string cause) => PendingRequest().Match(cause).Groups["code"].Value;

    /// <summary>For <see cref="RefusalReason.SecondFactorMissing"/>: the admin, and the statement to sign.</summary>
    public static (string Admin, string Statement) MissingSignatureOf(string cause)
    {
        var groups = MissingSignature().Match(cause).Groups;
        return (groups["admin"].Value, groups["text"].Value);
    }

    /// <summary>Extracts the code from a KMS message that says a new right needs approval. Otherwise null.</summary>
    public static string? FindRightsCode(string message) => PendingRight().Match(message) is { Success: true } match ? match.Groups["code"].Value : null;

    /// <summary>Splits a refusal into the text that CloudHSM has for it, such as "Quorum Failed", and the details that Strongroom adds.</summary>
    public static (string Headline, string? Detail) Split(ulong rv, string cause)
    {
        ArgumentNullException.ThrowIfNull(cause);
        if (rv == Ckr.FunctionRejected)
        {
            var parts = cause.Split(": ", 2);
            return (parts[0], parts.ElementAtOrDefault(1));
        }

        var headline = Array.Find(CloudHsmSentences, known => cause.StartsWith(known, StringComparison.Ordinal));
        if (headline is null || headline.Length == cause.Length)
        {
            return (cause, null);
        }

        return (headline, cause[headline.Length..].TrimStart());
    }

    internal static RefusalReason ReasonOf(RefusalCode? code, string cause)
    {
        if (code is { } sent)
        {
            return Enum.IsDefined(sent) ? (RefusalReason)sent : RefusalReason.Other;
        }

        // This is tested first, because the statement to sign can contain any text.
        if (MissingSignature().IsMatch(cause))
        {
            return RefusalReason.SecondFactorMissing;
        }

        // A request that this very call has opened says "now waits". Only an older one counts as pending.
        if (PendingRequest().Match(cause) is { Success: true } request && !request.Groups["now"].Success)
        {
            return RefusalReason.ApprovalPending;
        }

        if (cause.Contains("different admin", StringComparison.Ordinal))
        {
            return RefusalReason.TooFewAdmins;
        }

        return cause.StartsWith("Quorum approval is required", StringComparison.Ordinal) ? RefusalReason.ApprovalNeeded : RefusalReason.Other;
    }

    [GeneratedRegex(@"(?<admin>\S+) has a second factor: also sign the SHA-256 of '(?<text>.*)' with its key")]
    private static partial Regex MissingSignature();

    [GeneratedRegex(@"request \d+ \(code (?<code>[\d-]+)\) (?<now>now )?waits")]
    private static partial Regex PendingRequest();

    [GeneratedRegex(@"approve new credentials and rights: request \d+ \(code (?<code>[\d-]+)\) waits")]
    private static partial Regex PendingRight();
}
