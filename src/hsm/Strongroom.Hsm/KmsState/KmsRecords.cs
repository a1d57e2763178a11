using System.Formats.Cbor;
using System.Globalization;
using Strongroom.Store;

namespace Strongroom.Hsm.KmsState;

/// <summary>
/// The records of a cluster for its KMS, below <c>kms/</c>. Times are seconds since 1970.
/// <c>servers/NAME</c> is [1, instance key], or after a rotation of its identity [2, instance key, next instance key or nothing, rotated].
/// <c>secret</c> is [1, 32 encrypted bytes], <c>epochs/N</c> is [2, check, begun or 0, used], <c>ends/KEY</c> is [2, time, version, is cancelled],
/// <c>holders/HSM</c> is [1, newest epoch, question, answer], and <c>renewals/NAME</c> is [1, oldest epoch].
/// <c>partners/NAME</c> is [1, public key], and <c>rotation</c> is [1, wanted epoch, reached epoch, days, scheduled].
/// Two forms are only read: <c>epochs/N</c> as [1, the encrypted domain key], and <c>ends/KEY</c> as [1, time].
/// </summary>
internal static class KmsRecords
{
    public const string Prefix = "kms/";

    public const string PathOfRotation = "kms/rotation";

    private const int Format = 1;
    private const int FormatOfKeptEpochs = 2;
    private const int FormatOfRotatedServers = 2;
    private const int FormatOfOrderedEnds = 2;
    private const string Secret = "kms/secret";
    private const string Servers = "kms/servers/";
    private const string Epochs = "kms/epochs/";
    private const string Ends = "kms/ends/";
    private const string Holders = "kms/holders/";
    private const string Renewals = "kms/renewals/";
    private const string Partners = "kms/partners/";

    public static string PathOfServer(string name) => Servers + name;

    public static string PathOfSecret(ulong epoch) => epoch == 0 ? Secret : PathOfEpoch(epoch);

    public static string PathOfEpoch(ulong epoch) => string.Create(CultureInfo.InvariantCulture, $"{Epochs}{epoch:d20}");

    public static string PathOfDeletion(string key) => Ends + key;

    public static string PathOfHolder(string hsm) => Holders + hsm;

    public static string PathOfRenewal(string server) => Renewals + server;

    public static string PathOfPartner(string name) => Partners + name;

    /// <summary>Returns the last part of a path: name of the server or partner, epoch of the secret, id of the HSM or id of the key.</summary>
    public static string NameIn(string path) => path[(path.LastIndexOf('/') + 1)..];

    public static bool IsServer(string path) => path.StartsWith(Servers, StringComparison.Ordinal);

    public static bool IsDeletion(string path) => path.StartsWith(Ends, StringComparison.Ordinal);

    public static bool IsHolder(string path) => path.StartsWith(Holders, StringComparison.Ordinal);

    public static bool IsRenewal(string path) => path.StartsWith(Renewals, StringComparison.Ordinal);

    public static bool IsPartner(string path) => path.StartsWith(Partners, StringComparison.Ordinal);

    public static byte[] Write(EnrolledKmsServer server) =>
        server.Rotated is { } rotated
            ? Write(
                FormatOfRotatedServers,
                writer => writer.WriteByteString(server.Key.ToArray()),
                writer => writer.WriteByteString(server.NextKey?.ToArray() ?? []),
                writer => writer.WriteInt64(rotated.ToUnixTimeSeconds())
            )
            : Write(Format, writer => writer.WriteByteString(server.Key.ToArray()));

    public static byte[] Write(MetadataRotation rotation) =>
        Write(
            Format,
            writer => writer.WriteUInt64(rotation.Wanted),
            writer => writer.WriteUInt64(rotation.Reached),
            writer => writer.WriteInt32(rotation.Days),
            writer => writer.WriteInt64(rotation.Scheduled.ToUnixTimeSeconds())
        );

    public static byte[] Write(KeyPartner partner) => Write(Format, writer => writer.WriteByteString(partner.Key.Span));

    public static byte[] Write(KmsSecret secret) => Write(Format, writer => writer.WriteByteString(secret.Sealed.Span));

    public static byte[] Write(ScheduledDeletion end) =>
        Write(
            FormatOfOrderedEnds,
            writer => writer.WriteInt64(end.At.ToUnixTimeSeconds()),
            writer => writer.WriteUInt64(end.Version),
            writer => writer.WriteBoolean(end.IsCancelled)
        );

    public static byte[] Write(Renewal renewal) => Write(Format, writer => writer.WriteUInt64(renewal.Oldest));

    public static byte[] Write(KeyHolder holder) =>
        Write(
            Format,
            writer => writer.WriteUInt64(holder.Newest),
            writer => writer.WriteByteString(holder.Asks.Span),
            writer => writer.WriteByteString(holder.Answer.Span)
        );

    public static byte[] Write(TokenEpoch epoch) =>
        Write(
            FormatOfKeptEpochs,
            writer => writer.WriteByteString(epoch.Check.Span),
            writer => writer.WriteInt64(epoch.Begun?.ToUnixTimeSeconds() ?? 0), // 0: not begun
            writer => writer.WriteInt64(epoch.Used.ToUnixTimeSeconds())
        );

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static object Read(string path, ReadOnlyMemory<byte> content) => RecordCbor.Read<object>(path, content, reader =>
        {
            int? length = reader.ReadStartArray(); // the number of fields, including the format
            int format = reader.ReadInt32();
            bool isEpoch = path.StartsWith(Epochs, StringComparison.Ordinal);
            return (length, format) switch
            {
                (4, FormatOfKeptEpochs) when isEpoch => new TokenEpoch(
                    ParseEpochNumber(path),
                    Check: reader.ReadByteString(),
                    Begun: TimeIfSet(reader.ReadInt64()),
                    Used: FromUnixSeconds(reader.ReadInt64())
                ),
                (4, Format) when IsHolder(path) => new KeyHolder(
                    NameIn(path),
                    Newest: reader.ReadUInt64(),
                    Asks: reader.ReadByteString(),
                    Answer: reader.ReadByteString()
                ),
                (2, Format) when isEpoch => new KmsSecret(ParseEpochNumber(path), reader.ReadByteString()),
                (2, Format) when path == Secret => new KmsSecret(Epoch: 0, reader.ReadByteString()),
                (2, Format) when IsServer(path) => new EnrolledKmsServer(NameIn(path), new InstanceKey(reader.ReadByteString())),
                (4, FormatOfRotatedServers) when IsServer(path) => new EnrolledKmsServer(NameIn(path), new InstanceKey(reader.ReadByteString()))
                {
                    NextKey = reader.ReadByteString() is { Length: > 0 } next ? new InstanceKey(next) : null,
                    Rotated = FromUnixSeconds(reader.ReadInt64()),
                },
                (5, Format) when path == PathOfRotation => new MetadataRotation(
                    Wanted: reader.ReadUInt64(),
                    Reached: reader.ReadUInt64(),
                    Days: reader.ReadInt32(),
                    Scheduled: FromUnixSeconds(reader.ReadInt64())
                ),
                (2, Format) when IsPartner(path) => new KeyPartner(NameIn(path), reader.ReadByteString()),
                (4, FormatOfOrderedEnds) when IsDeletion(path) => new ScheduledDeletion(
                    NameIn(path),
                    At: FromUnixSeconds(reader.ReadInt64()),
                    Version: reader.ReadUInt64(),
                    IsCancelled: reader.ReadBoolean()
                ),
                (2, Format) when IsDeletion(path) => new ScheduledDeletion(NameIn(path), FromUnixSeconds(reader.ReadInt64())),
                (2, Format) when IsRenewal(path) => new Renewal(NameIn(path), reader.ReadUInt64()),
                _ => throw new FormatException($"{path} is a record that this version does not know."),
            };
        });

    private static ulong ParseEpochNumber(string path) => ulong.Parse(NameIn(path), CultureInfo.InvariantCulture);

    private static DateTimeOffset FromUnixSeconds(long seconds) => DateTimeOffset.FromUnixTimeSeconds(seconds);

    private static DateTimeOffset? TimeIfSet(long seconds) => seconds > 0 ? FromUnixSeconds(seconds) : null;

    private static byte[] Write(int format, params Action<CborWriter>[] fieldWriters) =>
        RecordCbor.Write(1 + fieldWriters.Length, format, writer => Array.ForEach(fieldWriters, write => write(writer)));
}
