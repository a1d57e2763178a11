using System.Text.Json.Serialization;

namespace Strongroom.Aws.Identities;

/// <summary>An IAM user with its access keys and policies.</summary>
/// <param name="Account">12 digits.</param>
/// <param name="Name">Unique in its account.</param>
/// <param name="Id">AIDA and 16 letters or digits. A later user with the same name has another id.</param>
/// <param name="Keys">At most <see cref="MaxKeys"/>.</param>
/// <param name="Policies">At most <see cref="MaxPolicies"/>.</param>
public sealed record User(string Account, string Name, string Id, DateTimeOffset Created, AccessKey[] Keys, UserPolicy[] Policies) : IPolicyHolder
{
    /// <summary>AWS's limit. Two keys are enough to replace a key without an interruption.</summary>
    public const int MaxKeys = 2;

    public const int MaxPolicies = 10;

    /// <summary>The path in the ARN, which begins and ends with /. Null for the path /.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Path { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Attached { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string>? Tags { get; init; }

    public string Arn => $"arn:aws:iam::{Account}:user{Path ?? "/"}{Name}";

    internal Caller ToCaller() => new(Account, Arn, Id);
}
