namespace Strongroom.Aws.Policies;

/// <summary>The facts of a call that a forecast knows, besides its caller. It never knows the call's other parameters.</summary>
[Flags]
public enum Known
{
    None = 0,

    /// <summary>The time, and the address from which the call comes.</summary>
    Origin = 1,

    Arn = 2,

    /// <summary>The resource's tags and other properties.</summary>
    Resource = 4,

    /// <summary>The caller's unique id, which for a role includes the session's name.</summary>
    Session = 8,

    All = Origin | Arn | Resource | Session,

    /// <summary>The alias by which the call names its key, or that it uses none.</summary>
    Alias = 16,

    /// <summary>The whole encryption context.</summary>
    EncryptionContext = 32,
}
