namespace Strongroom.Deployment.Disk.Hsms;

/// <summary>
/// A command that marks its new HSM until it has printed its result. A repeated run finds the mark, and continues
/// with that HSM. The mark is an empty file in the HSM's folder.
/// </summary>
public enum UnfinishedCommand
{
    ClusterCreate,
    HsmCreate,
}
