using System.Text.Json.Serialization;
using Strongroom.AdminCli.Iam;
using Strongroom.AdminCli.Status;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Terminal;

/// <summary>All JSON documents that <c>--json</c> prints. Their serializers are generated at build time.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true, UseStringEnumConverter = true)]
[JsonSerializable(typeof(ClusterDescription[]))]
[JsonSerializable(typeof(HsmDescription[]))]
[JsonSerializable(typeof(CreatedCluster))]
[JsonSerializable(typeof(BackupDescription))]
[JsonSerializable(typeof(UserDescription[]))]
[JsonSerializable(typeof(PrintedStatus))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(UsageCommand.PrintedUsage[]))]
[JsonSerializable(typeof(IamUserCommands.PrintedUser[]))]
[JsonSerializable(typeof(KeyCommands.PrintedNewKey))]
[JsonSerializable(typeof(KeyCommands.PrintedKey[]))]
[JsonSerializable(typeof(PolicyCommands.PrintedPolicy[]))]
[JsonSerializable(typeof(RoleCommands.PrintedRole[]))]
internal sealed partial class PrintedJson : JsonSerializerContext;
