using System.Text.Json.Serialization;

namespace Strongroom.Aws.Identities;

/// <summary>An IAM group. Its policies also apply to its members.</summary>
/// <param name="Account">12 digits.</param>
/// <param name="Name">Unique in its account.</param>
/// <param name="Members">Names of users of the same account.</param>
/// <param name="Policies">At most <see cref="User.MaxPolicies"/>.</param>
public sealed record Group(string Account, string Name, string[] Members, UserPolicy[] Policies) : IPolicyHolder
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Path { get; init; }

    /// <summary>Null in groups from earlier releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Created { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Attached { get; init; }

    [JsonIgnore]
    public string Arn => $"arn:aws:iam::{Account}:group{Path ?? "/"}{Name}";
}
