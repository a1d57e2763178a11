using Strongroom.ControlPlane.Deployment;
using Strongroom.Server.Terminal;

namespace Strongroom.Server.Clusters;

/// <summary>Lets only one command at a time create, join, remove or delete HSMs.</summary>
internal static class HsmChanges
{
    /// <summary>Waits until no other command changes the deployment's HSMs. Read the deployment again afterwards, because it may have changed.</summary>
    public static Task<ChangeTurn> BeginAsync(Layout layout, CancellationToken cancel) =>
        ChangeTurn.TakeAsync(layout, cancel, () =>
            Screen.Note($"Another command is changing the HSMs of {layout.Root}. This command continues when that one has ended.")
        );
}
