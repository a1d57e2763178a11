namespace Strongroom.Audit;

/// <summary>The detail of an AuditRead event for an answer that a machine has sent through its servers. With it, the reader notices a changed answer.</summary>
public static class ReaderReceipt
{
    public const string Source = "through the endpoint";

    public static string TextOf(ReadOnlySpan<byte> digest) => $"{Source}, SHA-256 {Convert.ToHexStringLower(digest)}";
}
