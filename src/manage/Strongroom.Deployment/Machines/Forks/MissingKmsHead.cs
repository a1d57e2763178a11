using System.Text.Json.Serialization;
using Strongroom.Aws.Records;

namespace Strongroom.Deployment.Machines.Forks;

/// <summary>
/// A record in the cluster's store, with which a KMS server reports that the KMS's records lack its head. Only a present member's HSM can write it.
/// </summary>
internal sealed record MissingKmsHead(string Server, string Head)
{
    public static RecordKind<MissingKmsHead> Kind { get; } = new("missing-kms-heads", ForkJson.Default.MissingKmsHead, missing => missing.Server);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(MissingKmsHead))]
internal sealed partial class ForkJson : JsonSerializerContext;
