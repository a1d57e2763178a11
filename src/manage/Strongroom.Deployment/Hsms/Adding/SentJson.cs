using System.Text.Json.Serialization;

namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>The serializer of the files that are copied from machine to machine. Every field is required.</summary>
[JsonSourceGenerationOptions(
    WriteIndented = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(SentApplication))]
[JsonSerializable(typeof(SentAdmission))]
internal sealed partial class SentJson : JsonSerializerContext;
