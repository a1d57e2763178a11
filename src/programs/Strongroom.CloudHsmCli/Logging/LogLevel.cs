namespace Strongroom.CloudHsmCli.Logging;

/// <summary>How much is logged. Each level includes the levels before it.</summary>
internal enum LogLevel
{
    Off,

    /// <summary>Commands that failed.</summary>
    Error,

    /// <summary>Commands whose answer was incomplete.</summary>
    Warn,

    /// <summary>All commands.</summary>
    Info,

    /// <summary>Also the names of the options.</summary>
    Debug,

    /// <summary>Also how long each command took.</summary>
    Trace,
}
