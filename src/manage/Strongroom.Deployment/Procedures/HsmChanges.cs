using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures;

/// <summary>Lets only one command at a time create, join, remove or delete HSMs.</summary>
public static class HsmChanges
{
    /// <summary>Waits until no other command changes the deployment's HSMs. Read the deployment again afterwards, because it may have changed.</summary>
    public static Task<IDisposable> BeginAsync(Layout layout, IProgress<ProgressReport> progress, TimeProvider time, CancellationToken cancel) =>
        ChangeLock.TakeAsync(layout, time, cancel, () =>
            progress.Note($"Another command is changing the HSMs of {layout.Root}. This command continues when that one has ended.")
        );
}
