using System.Text.Json.Serialization;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(ConsoleSettings))]
[JsonSerializable(typeof(PasswordLogins.Login))]
[JsonSerializable(typeof(LoginAddresses.Address))]
internal sealed partial class ConsoleJson : JsonSerializerContext;
