using System.Text.Json.Serialization;

namespace Strongroom.Aws.Identities;

/// <summary>The serializers, generated at build time, of all JSON documents that are encrypted under the server's root key.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(IdentityRecord))]
[JsonSerializable(typeof(User))]
[JsonSerializable(typeof(Role))]
[JsonSerializable(typeof(Group))]
[JsonSerializable(typeof(IdentityRecords.Head))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(SessionKey))]
[JsonSerializable(typeof(SharedKeyUses.Entry))]
[JsonSerializable(typeof(WebIdentity.PublishedKeys))]
[JsonSerializable(typeof(SessionTokens.Session))]
[JsonSerializable(typeof(Dictionary<string, AccessKeyUse>))]
internal sealed partial class IdentityJson : JsonSerializerContext;
