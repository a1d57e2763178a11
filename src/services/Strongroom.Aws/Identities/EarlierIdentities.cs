using System.Text;
using System.Text.Json;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.Identities;

/// <summary>The single document in which release 0.1 stored all identities.</summary>
public static class EarlierIdentities
{
    public static IdentityRecord Read(ReadOnlySpan<byte> written) =>
        JsonSerializer.Deserialize(written, IdentityJson.Default.IdentityRecord) is { Format: IdentityRecord.CurrentFormat } record
            ? record
            : throw new IdentityException("The identities are stored in a newer format. Upgrade this server.");

    /// <summary>Returns the identities that this machine last synchronized with the others under release 0.1.</summary>
    /// <returns>Null if it never did.</returns>
    public static IdentityRecord? FindLastSynchronized(RecordSet records) =>
        Setting.Read(records, Setting.CommonIdentities) is { } common ? Read(Encoding.UTF8.GetBytes(common)) : null;
}
