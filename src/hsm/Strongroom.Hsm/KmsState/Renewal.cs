namespace Strongroom.Hsm.KmsState;

/// <summary>A KMS server's report about its tokens.</summary>
/// <param name="Oldest">The server has no tokens of earlier epochs than this one.</param>
internal sealed record Renewal(string Server, ulong Oldest);
