namespace Strongroom.Kms.Keys;

/// <summary>The states of a key, with AWS's names.</summary>
internal enum KeyState
{
    /// <summary>The custom key store has not created the key yet.</summary>
    Creating,
    Enabled,
    Disabled,
    PendingImport,
    PendingDeletion,

    /// <summary>The key is a multi-Region primary. It will be deleted after its replicas.</summary>
    PendingReplicaDeletion,

    /// <summary>The custom key store of the key is not connected.</summary>
    Unavailable,
}

/// <summary>What an operation requires of a key, from AWS's table. Each value includes the earlier ones.</summary>
internal enum KeyNeed
{
    /// <summary>Any state is accepted.</summary>
    None,

    /// <summary>The key exists and will not be deleted.</summary>
    NotEnding,

    /// <summary>The key also has its key material.</summary>
    HasMaterial,

    /// <summary>The key is also enabled.</summary>
    Usable,
}

internal static class KeyStates
{
    /// <param name="isAvailable">Whether the key store that has the key is connected.</param>
    public static KeyState Of(KeyRecord key, bool isAvailable = true)
    {
        if (key.IsBeingCreated)
        {
            return KeyState.Creating;
        }

        if (key.DeletionWait is not null)
        {
            return key is { IsPrimary: true, ReplicaRegions.Length: > 0 } ? KeyState.PendingReplicaDeletion : KeyState.PendingDeletion;
        }

        if (key.Current is null || Array.Exists(key.Materials, material => material is { HasToken: false, IsPending: false }))
        {
            return KeyState.PendingImport;
        }

        if (!isAvailable)
        {
            return KeyState.Unavailable;
        }

        return key.IsDisabled ? KeyState.Disabled : KeyState.Enabled;
    }

    public static void Require(KeyRecord key, KeyNeed need, bool isAvailable = true)
    {
        var state = Of(key, isAvailable);
        var refusedState = state switch
        {
            KeyState.Creating when need >= KeyNeed.NotEnding => "creating",
            KeyState.PendingDeletion when need >= KeyNeed.NotEnding => "pending deletion",
            KeyState.PendingReplicaDeletion when need >= KeyNeed.NotEnding => "pending replica deletion",
            KeyState.PendingImport when need >= KeyNeed.HasMaterial => "pending import",
            KeyState.Unavailable => "unavailable",
            _ => null,
        };
        if (refusedState is not null)
        {
            throw KmsErrors.KeyInState(key.Arn, refusedState);
        }

        if (need == KeyNeed.Usable && state == KeyState.Disabled)
        {
            throw new AwsException("DisabledException", $"{key.Arn} is disabled.");
        }
    }
}
