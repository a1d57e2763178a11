namespace Strongroom.Hsm.Cluster;

/// <summary>
/// A record under <c>module/</c> that permits something for a limited time: a request for approvals, or a former password. The code that uses it decodes it.
/// It must not be a <see cref="SharedRecord"/>, because the administrator of any host can read and write those.
/// </summary>
internal sealed record ModuleRecord(string Path, ReadOnlyMemory<byte> Content)
{
    public const string Prefix = "module/";
}
