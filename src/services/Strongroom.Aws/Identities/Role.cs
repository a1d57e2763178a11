using System.Text.Json.Serialization;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws.Identities;

/// <summary>An IAM role. Trusted principals can assume it for a limited time.</summary>
/// <param name="Account">12 digits.</param>
/// <param name="Name">Unique in its account.</param>
/// <param name="Id">AROA and 16 letters or digits. Never reused, so sessions end when their role is deleted.</param>
/// <param name="Trust">The trust policy, which lists the principals that may assume the role. JSON, as it was given.</param>
/// <param name="Policies">What the role allows. At most <see cref="User.MaxPolicies"/>.</param>
/// <param name="LongestSession">Maximum duration of a session, in seconds.</param>
public sealed record Role(string Account, string Name, string Id, DateTimeOffset Created, string Trust, UserPolicy[] Policies, int LongestSession)
    : IPolicyHolder
{
    internal const string OutdatedTrustMessage = "an earlier release has stored the trust policy. Review it, and set it again with `strongroom iam role set`";

    /// <summary>The path in the ARN, which begins and ends with /. Null for the path /.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Path { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Attached { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? Tags { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Description { get; init; }

    public string Arn => $"arn:aws:iam::{Account}:role{Path ?? "/"}{Name}";

    /// <summary>
    /// The unique ids of the users and roles in the trust policy when it was set, by ARN. The policy does not apply to later ones with the
    /// same name. Null in roles from earlier releases.
    /// </summary>
    public Dictionary<string, string>? TrustedIds { get; init; }

    /// <summary>The principals that a release before 0.10 has stored without an id, and that were later found missing. No Allow applies to them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? NoLongerTrusted { get; init; }

    /// <summary>
    /// Whether the trust policy was set by a release that has web identities and session tags. Otherwise it allows neither, because its author could not
    /// expect them.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasCurrentTrust { get; init; }

    /// <inheritdoc cref="StatementCheck.FindIneffective"/>
    public IEnumerable<string> FindIneffectiveTrust()
    {
        var findings = StatementCheck.FindIneffective([.. ResourcePolicy.ParseTrust(Trust).Statements], admitsProviders: true);
        var ignoresProviders = !HasCurrentTrust && ReadTrust().Providers.Any();
        return ignoresProviders ? findings.Append($"its Federated principals are not admitted, because {OutdatedTrustMessage}") : findings;
    }

    /// <summary>Returns the trust policy, bound to unique ids and without Allows for missing principals.</summary>
    internal ResourcePolicy ReadTrust() => ResourcePolicy.ParseTrust(Trust).WithoutAllowing(NoLongerTrusted ?? []).WithPrincipalIds(TrustedIds ?? []);
}
