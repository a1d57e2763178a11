using Strongroom.Store.Commits;
using Strongroom.Store.Heads;

namespace Strongroom.Hsm.Tests.Authorization;

/// <summary>A view of the store that lists the records on which a change depends.</summary>
/// <param name="deleted">The path of the only record that does not exist.</param>
internal sealed class RecordingView(string? deleted = null) : ISealedView
{
    public List<string> Paths { get; } = [];

    public HeadPosition Position => throw new NotSupportedException();

    public ulong? Version(string path)
    {
        Paths.Add(path);
        return path == deleted ? null : 1;
    }

    public void DependOnAll(string prefix) => Paths.Add(prefix);
}
