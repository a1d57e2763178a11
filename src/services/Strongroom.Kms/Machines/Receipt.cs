using System.Text.Json.Serialization;
using Strongroom.Aws.Records;

namespace Strongroom.Kms.Machines;

/// <summary>Records that something from a machine's file has reached the store. So an old copy of that file changes nothing.</summary>
internal sealed record Receipt(string Id, DateTimeOffset Time)
{
    /// <summary>By <see cref="DeploymentRecords.Machine"/>.</summary>
    public static RecordKind<Receipt> Imports { get; } = new("imports", MachineJson.Default.Receipt, receipt => receipt.Id);

    /// <summary>By <see cref="QueuedChange.Id"/>, including changes that were refused.</summary>
    public static RecordKind<Receipt> QueuedChanges { get; } = new("queued-changes", MachineJson.Default.Receipt, receipt => receipt.Id);

    /// <summary>By the name of a KMS server whose machine may have records that the store lacks. Its import deletes the record.</summary>
    public static RecordKind<Receipt> AwaitedImports { get; } = new("awaited-imports", MachineJson.Default.Receipt, receipt => receipt.Id);

    public static RecordWrite Write(RecordKind<Receipt> kind, string id, DateTimeOffset now)
    {
        var onlyReceipt = RecordSet.Empty.With(kind, new Receipt(id, now));
        return RecordSet.Empty.WritesTo(onlyReceipt)[0];
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(Receipt))]
[JsonSerializable(typeof(ServerVersion))]
internal sealed partial class MachineJson : JsonSerializerContext;
