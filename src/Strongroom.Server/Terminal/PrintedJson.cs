using System.Text.Json.Serialization;
using Strongroom.ControlPlane.Backups;
using Strongroom.ControlPlane.Clusters;
using Strongroom.ControlPlane.Hsms;
using Strongroom.ControlPlane.Users;
using Strongroom.Server.Iam;
using Strongroom.Server.Status;
using Strongroom.Server.Usage;

namespace Strongroom.Server.Terminal;

/// <summary>All JSON documents that <c>--json</c> prints. Their serializers are generated at build time.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(ClusterDescription[]))]
[JsonSerializable(typeof(HsmDescription[]))]
[JsonSerializable(typeof(ClusterBirth))]
[JsonSerializable(typeof(BackupDescription))]
[JsonSerializable(typeof(UserDescription[]))]
[JsonSerializable(typeof(PrintedStatus))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(PriceList))]
[JsonSerializable(typeof(UsageCommand.PrintedUsage[]))]
[JsonSerializable(typeof(IamUserCommands.PrintedUser[]))]
[JsonSerializable(typeof(KeyCommands.PrintedNewKey))]
[JsonSerializable(typeof(KeyCommands.PrintedKey[]))]
[JsonSerializable(typeof(PolicyCommands.PrintedPolicy[]))]
[JsonSerializable(typeof(RoleCommands.PrintedRole[]))]
internal sealed partial class PrintedJson : JsonSerializerContext;
