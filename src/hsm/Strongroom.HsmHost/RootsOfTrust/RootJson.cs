using System.Text.Json.Serialization;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>The JSON documents of roots of trust. The reader refuses a document in which a required field is missing or null.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, // The other mode writes a null array of bytes as an empty one.
    WriteIndented = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(RootFile))]
[JsonSerializable(typeof(ShareSet))]
[JsonSerializable(typeof(ShareSlot))]
[JsonSerializable(typeof(TpmSlot))]
[JsonSerializable(typeof(TpmLeftovers.Leftover))]
internal sealed partial class RootJson : JsonSerializerContext;
