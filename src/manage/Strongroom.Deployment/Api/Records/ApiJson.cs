using System.Text.Json.Serialization;
using Strongroom.Deployment.Regions;

namespace Strongroom.Deployment.Api.Records;

/// <summary>The serializer of <see cref="ApiRecord"/>, generated at build time.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(ApiRecord))]
[JsonSerializable(typeof(StoredBackupCard))]
internal sealed partial class ApiJson : JsonSerializerContext;
