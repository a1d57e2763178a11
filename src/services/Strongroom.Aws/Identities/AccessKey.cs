using System.Text.Json.Serialization;

namespace Strongroom.Aws.Identities;

/// <summary>A program signs its requests with an access key.</summary>
/// <param name="Id">AKIA and 16 letters or digits</param>
/// <param name="Secret">40 characters</param>
/// <param name="IsDisabled">whether its requests, and those of sessions that began with it, are refused for the time being</param>
public sealed record AccessKey(
    string Id,
    string Secret,
    DateTimeOffset Created,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool IsDisabled = false
)
{
    // The default implementation would print all members, and the secret must not appear in a log.
    public override string ToString() => Id;
}
