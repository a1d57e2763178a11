using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Evidence.Gathering;

namespace Strongroom.Manage.Tests.Evidence;

/// <summary>Writes a signed audit log whose events have chosen times. A real HSM can't log events in the past.</summary>
internal sealed class WrittenLog : IDisposable
{
    private const string Cluster = "cluster-abcdefghijk";

    private readonly TemporaryDirectory _folder = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256); // Much faster than the P-384 of real HSMs.
    private readonly byte[] _record = new byte[RecordLayout.MaxSize];
    private AuditDigest _chain;
    private uint _segment;
    private ulong _sequence;

    private uint _starts = 1;

    public WrittenLog(string hsm = "hsm-abcdefghijk")
    {
        Hsm = hsm;
        using var certificate = new CertificateRequest("CN=test", _key, HashAlgorithmName.SHA384).CreateSelfSigned(Day(0), Day(1));
        File.WriteAllText(_folder[LogFiles.Certificates], certificate.ExportCertificatePem());
        Open();
    }

    public string Hsm { get; }

    public string Folder => _folder.Path;

    public static DateTimeOffset Day(double number) => new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero).AddDays(number);

    public void Add(double day, AuditOperation operation, ulong key = 0, ulong second = 0, string? user = null, string? detail = null, uint result = 0)
    {
        var fields = new EventFields
        {
            Sequence = ++_sequence,
            Time = AuditTime.ToMicroseconds(Day(day)),
            Operation = operation,
            Key = key,
            SecondKey = second,
            TargetUser = user,
            TargetRole = 2,
            Detail = detail,
            Result = result,
            Subject = operation == AuditOperation.MakeKeyToken ? 1u : 0,
        };
        Append(RecordWriter.Event(_record, fields));
    }

    /// <summary>Repeats a change, as an HSM does before it deletes that segment.</summary>
    public void Keep(double day, EventRecord change)
    {
        var origin = ChangeEvents.DescribeOriginal(change);
        var fields = new EventFields
        {
            Sequence = ++_sequence,
            Time = AuditTime.ToMicroseconds(Day(day)),
            Operation = AuditOperation.AuditKept,
            Digest = origin,
        };
        Append(RecordWriter.Event(_record, fields));
    }

    public void NextSegment(double day = 0)
    {
        Append(RecordWriter.Closing(_record, new ClosingRecord(false, Day(day))));
        Open(day);
    }

    public void Restart()
    {
        Sign();
        Append(RecordWriter.Closing(_record, new ClosingRecord(true, Day(0))));
        _starts++;
        Open();
    }

    /// <summary>Deletes the first segment and states that, as an HSM does. Call it directly after the first <see cref="NextSegment"/>.</summary>
    public void Cut()
    {
        File.Delete(_folder[LogFiles.NameOf(1, compressed: false)]);
        using var reader = LogFiles.Open(LogFiles.Segments(Folder)[0]);
        reader.Next();
        Append(RecordWriter.Cut(_record, new CutRecord(1, _sequence, ((OpeningRecord)RecordReader.Read(reader.Record)).Before, Day(0), "too old")));
    }

    /// <summary>Only states that segments were deleted. Their files stay.</summary>
    public void NoteCut(uint segment, string reason) => Append(RecordWriter.Cut(_record, new CutRecord(segment, segment, default, Day(0), reason)));

    public void Sign(double day = 0)
    {
        var marked = _chain;
        var length = RecordWriter.Mark(_record, _sequence, Day(day));
        RecordWriter.PatchMark(_record, marked);
        Append(length);
        var signed = AuditHead.SignedBytes(Cluster, Hsm, _starts, _sequence, marked, Day(day));
        var signature = _key.SignData(signed, HashAlgorithmName.SHA384, DSASignatureFormat.Rfc3279DerSequence);
        Append(RecordWriter.Head(_record, new HeadRecord(_sequence, Day(day), marked, signature)));
    }

    public CopiedLog Verify(bool isCurrent = true) => CopiedLog.Verify(Hsm, Folder, isRestoreTest: false, []) with { IsCurrent = isCurrent };

    public void Dispose()
    {
        _key.Dispose();
        _folder.Dispose();
    }

    private void Open(double day = 0)
    {
        File.WriteAllBytes(_folder[LogFiles.NameOf(++_segment, compressed: false)], RecordLayout.Magic);
        var signer = AuditDigest.From(SHA256.HashData(_key.ExportSubjectPublicKeyInfo()));
        Append(RecordWriter.Opening(_record, new OpeningRecord(1, _segment, _starts, _sequence + 1, Day(day), _chain, signer, Guid.Empty, Cluster, Hsm)));
        Append(RecordWriter.Subject(_record, 0, 1, new byte[32], "alice", "127.0.0.1"));
        Append(RecordWriter.Subject(_record, 1, 5, new byte[32], "kms-a", "127.0.0.1"));
    }

    private void Append(int length)
    {
        var hashed = _record[..(length - RecordLayout.TagSize)];
        _chain = AuditDigest.From(SHA256.HashData([.. _chain.ToArray(), .. hashed]));
        File.AppendAllBytes(_folder[LogFiles.NameOf(_segment, compressed: false)], (byte[])[.. hashed, .. _chain.ToArray()[..RecordLayout.TagSize]]);
    }
}
