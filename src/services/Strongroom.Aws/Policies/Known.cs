namespace Strongroom.Aws.Policies;

/// <summary>What a forecast knows about a call, besides its caller. It never knows the call's other parameters.</summary>
[Flags]
public enum Known
{
    None = 0,

    /// <summary>The time, and the address from which the call comes.</summary>
    Origin = 1,

    /// <summary>The resource's ARN.</summary>
    Arn = 2,

    /// <summary>The resource's tags and other properties.</summary>
    Resource = 4,
}
