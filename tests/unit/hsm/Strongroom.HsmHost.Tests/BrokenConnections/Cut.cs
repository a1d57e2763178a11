namespace Strongroom.HsmHost.BrokenConnections;

/// <summary>When a connection breaks.</summary>
internal enum Cut
{
    Never,
    BeforeRequest,

    /// <summary>The repetition can arrive while the first attempt runs.</summary>
    AfterRequest,
    BeforeReply,

    /// <summary>Like <see cref="BeforeReply"/>, and all further connections lead to the other HSM.</summary>
    WithHsm,
}
