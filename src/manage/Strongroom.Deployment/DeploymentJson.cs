using System.Text.Json.Serialization;
using Strongroom.Deployment.Development;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.KmipServing;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Pool;
using Strongroom.Deployment.Regions;
using Strongroom.Deployment.Supervision;
using Strongroom.Deployment.Usage;

namespace Strongroom.Deployment;

/// <summary>The serializers for all JSON documents that a deployment stores or its supervisor sends. They are generated at build time.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(DeploymentRecord))]
[JsonSerializable(typeof(ClientConfiguration))]
[JsonSerializable(typeof(EndpointRecord))]
[JsonSerializable(typeof(DevelopmentRecord))]
[JsonSerializable(typeof(KmsRecord))]
[JsonSerializable(typeof(RegionRecord))]
[JsonSerializable(typeof(FormerStores.Originals))]
[JsonSerializable(typeof(PoolRecord))]
[JsonSerializable(typeof(ChildReport[]))]
[JsonSerializable(typeof(UsageRecord))]
[JsonSerializable(typeof(KmipCertificateDates.Row[]))]
internal sealed partial class DeploymentJson : JsonSerializerContext;
