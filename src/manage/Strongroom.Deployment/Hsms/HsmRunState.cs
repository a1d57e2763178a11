using Strongroom.Deployment.Health.Status;
using Strongroom.Wire;

namespace Strongroom.Deployment.Hsms;

/// <summary>The state that an HSM reports, or one that only its host can see. <see cref="StateTexts"/> has the texts for people and JSON.</summary>
public enum HsmRunState
{
    /// <summary>The process does not answer.</summary>
    Down = -2,

    /// <summary>The HSM is still sealed, but opens its root of trust by itself.</summary>
    Starting = -1,
    Blank = (int)HsmState.Blank,
    Sealed = (int)HsmState.Sealed,
    Uninitialized = (int)HsmState.Uninitialized,
    Initialized = (int)HsmState.Initialized,
    Active = (int)HsmState.Active,
    Failed = (int)HsmState.Failed,
    Unaccepted = (int)HsmState.Unaccepted,
}

public static class HsmRunStates
{
    /// <summary>Whether the HSM runs and has opened its root of trust.</summary>
    public static bool IsUnsealed(this HsmRunState state) =>
        state is not (HsmRunState.Down or HsmRunState.Starting or HsmRunState.Sealed or HsmRunState.Failed);
}
