using System.Globalization;
using System.Text;

namespace Strongroom.HsmHost.Backups;

/// <summary>
/// The first line of a backup, which people and programs can read: <c>strongroom-backup FORM CLUSTER HSM MODE ROOT-OF-TRUST TIME</c>.
/// Everything after it is encrypted. The line is authenticated together with the encrypted data.
/// </summary>
/// <param name="Hsm">The id of the HSM that made the backup. Only its root of trust can open the backup.</param>
/// <param name="Mode">The cluster's mode: FIPS or NON_FIPS.</param>
/// <param name="RootOfTrust">The backup's root of trust: "file", "passphrase" or "shares".</param>
internal sealed record BackupHeader(string Cluster, string Hsm, string Mode, string RootOfTrust, DateTimeOffset Made)
{
    /// <summary>The maximum length of the line in bytes.</summary>
    public const int MaxLength = 256;

    private const string Name = "strongroom-backup";
    private const int FirstForm = 1;
    private const int FormWithTokenKeys = 2;
    private const int FormWithKms = 3;
    private const string Time = "yyyy-MM-ddTHH:mm:ssZ";

    /// <summary>Whether the backup has an item for the keys of the KMS's token epochs: from format 2 on.</summary>
    public bool HasTokenKeys { get; init; }

    /// <summary>Whether the backup has the KMS's records and files: format 3. Its token keys may be empty.</summary>
    public bool HasKms { get; init; }

    private int Form =>
        this switch
        {
            { HasKms: true } => FormWithKms,
            { HasTokenKeys: true } => FormWithTokenKeys,
            _ => FirstForm,
        };

    /// <summary>Reads the line, which must be given without its line feed.</summary>
    /// <exception cref="StateException">The line is not such a header.</exception>
    public static BackupHeader Parse(ReadOnlySpan<byte> line, string path)
    {
        var words = Encoding.ASCII.GetString(line).Split(' ');
        if (words is [Name, not ("1" or "2" or "3"), ..])
        {
            throw new StateException($"{path} is a backup of format {words[1]}, which this program does not know");
        }

        if (
            words is not [Name, var format, var cluster, var hsm, "FIPS" or "NON_FIPS", "file" or "passphrase" or "shares", var made]
            || !DateTimeOffset.TryParseExact(made, Time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        )
        {
            throw new StateException($"{path} is not a backup of Strongroom");
        }

        return new(cluster, hsm, Mode: words[4], RootOfTrust: words[5], time) { HasTokenKeys = format != "1", HasKms = format == "3" };
    }

    public byte[] Encode() =>
        Encoding.ASCII.GetBytes($"{Name} {Form} {Cluster} {Hsm} {Mode} {RootOfTrust} {Made.UtcDateTime.ToString(Time, CultureInfo.InvariantCulture)}\n");
}
