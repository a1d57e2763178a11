namespace Strongroom.CloudHsmCli.Logging;

/// <summary>How often a new log file is started. Times are in UTC.</summary>
internal enum LogInterval
{
    Never,
    Hourly,
    Daily,
    Weekly,
}
