using Strongroom.Store;

namespace Strongroom.Hsm.Mtls;

/// <summary>Whether clients need a certificate: <c>[1, enforced]</c>. Absent until an admin sets it.</summary>
internal sealed record EnforcementRecord(bool IsEnforced)
{
    public const string Path = "mtls";

    private const int Format = 1;

    public byte[] Write() => RecordCbor.Write(2, Format, writer => writer.WriteBoolean(IsEnforced));

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static EnforcementRecord Read(ReadOnlyMemory<byte> content) =>
        RecordCbor.Read("The mTLS enforcement", content, length: 2, Format, reader => new EnforcementRecord(reader.ReadBoolean()));
}
