namespace Strongroom.Store.Commits;

/// <summary>
/// The state on which a change is evaluated. All commits up to <see cref="Position"/> are applied to the consumer. The change runs on the
/// thread that applies them, so it may read the consumer's state.
/// One commit can contain several changes. If a change writes a path that an earlier change of the same commit writes, or asks for its
/// version here, it is evaluated again after that commit. So a change must ask here for every record that it relies on but does not write.
/// </summary>
public interface ISealedView
{
    HeadPosition Position { get; }

    /// <summary>Makes the change depend on a record. Returns its last write's sequence, or null if absent.</summary>
    ulong? Version(string path);

    /// <summary>Makes the change depend on all records whose path has this prefix, including those that don't exist yet.</summary>
    void DependOnAll(string prefix);
}
