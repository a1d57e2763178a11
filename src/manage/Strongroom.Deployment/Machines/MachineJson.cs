using System.Text.Json.Serialization;
using Strongroom.Deployment.Clusters.Usage;

namespace Strongroom.Deployment.Machines;

/// <summary>The serializers for the records and messages of machines.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(Machine[]))]
[JsonSerializable(typeof(MachineState))]
[JsonSerializable(typeof(UsageMonth[]))]
[JsonSerializable(typeof(byte[]))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(int[]))]
internal sealed partial class MachineJson : JsonSerializerContext;
