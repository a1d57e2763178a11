using System.Text.Json;

namespace Strongroom.Aws.Logging;

/// <summary>A caller whose token is valid.</summary>
internal sealed record LoggedWebIdentity(string Account, string ProviderArn, string Audience, string Subject)
{
    /// <summary>Writes CloudTrail's userIdentity, plus "arn", because lists and searches name callers by it.</summary>
    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("type", "WebIdentityUser");
        json.WriteString("principalId", $"{ProviderArn}:{Audience}:{Subject}");
        json.WriteString("arn", $"{ProviderArn}:{Subject}");
        json.WriteString("userName", Subject);
        json.WriteString("identityProvider", ProviderArn);
        json.WriteEndObject();
    }
}
