using Microsoft.Extensions.Logging;

namespace Strongroom.Deployment;

/// <summary>
/// The log messages of the supervisor: events 1000 to 1099. All messages are in one class, because two builds must be identical and the code that is
/// generated for several classes has no fixed order.
/// </summary>
internal static partial class Log
{
    [LoggerMessage(1000, LogLevel.Information, "supervisor {Pid} of {Directory} started")]
    public static partial void SupervisorStarted(this ILogger log, int pid, string directory);

    [LoggerMessage(1001, LogLevel.Information, "supervisor stops: {Cause}")]
    public static partial void SupervisorStops(this ILogger log, string cause);

    [LoggerMessage(1002, LogLevel.Information, "{Name} started as process {Pid}")]
    public static partial void Started(this ILogger log, string name, int pid);

    [LoggerMessage(1003, LogLevel.Warning, "{Name} {Cause}; starting it again in {Seconds} s")]
    public static partial void Ended(this ILogger log, string name, string cause, double seconds);

    [LoggerMessage(1004, LogLevel.Information, "{Name} stopped")]
    public static partial void Stopped(this ILogger log, string name);

    [LoggerMessage(1005, LogLevel.Warning, "{Name} (process {Pid}) did not end within {Seconds} s of SIGTERM and is killed")]
    public static partial void Killed(this ILogger log, string name, int pid, double seconds);

    [LoggerMessage(1006, LogLevel.Warning, "a request on supervisor.sock failed: {Cause}")]
    public static partial void RequestFailed(this ILogger log, string cause);

    [LoggerMessage(
        1008,
        LogLevel.Warning,
        "process {Pid} was stopped while it wrote the store of {Cluster}, and the cluster's other HSMs wait for it: restarting it"
    )]
    public static partial void StillWriterEnded(this ILogger log, int pid, string cluster);

    [LoggerMessage(1011, LogLevel.Information, "{Name} is already running as process {Pid}; taking it over")]
    public static partial void TakenOver(this ILogger log, string name, int pid);

    [LoggerMessage(1012, LogLevel.Error, "another supervisor runs for {Directory}; strongroom stop --dir {Directory} ends it")]
    public static partial void AnotherSupervisor(this ILogger log, string directory);

    [LoggerMessage(1007, LogLevel.Error, "strongroom.json could not be loaded: {Cause}")]
    public static partial void ReloadFailed(this ILogger log, string cause);

    [LoggerMessage(1031, LogLevel.Information, "{Hsm} serves at {Address} now; DIR/client names the new address")]
    public static partial void HsmMoved(this ILogger log, string hsm, string address);

    [LoggerMessage(1032, LogLevel.Warning, "it is not known whether HSMs serve at other addresses now: {Cause}")]
    public static partial void AddressesNotFollowed(this ILogger log, string cause);

    [LoggerMessage(1033, LogLevel.Warning, "the expiry dates of KMIP clients were not saved, so warnings may be outdated: {Cause}")]
    public static partial void KmipDatesNotWritten(this ILogger log, string cause);

    [LoggerMessage(1030, LogLevel.Warning, "the clusters' use was not measured: {Cause}; the next measurement includes it")]
    public static partial void NotMetered(this ILogger log, string cause);

    [LoggerMessage(1040, LogLevel.Warning, "{Name} is not started again: it {Cause}")]
    public static partial void EndedForGood(this ILogger log, string name, string cause);

    [LoggerMessage(1044, LogLevel.Warning, "{Job} has failed, and is tried again: {Cause}")]
    public static partial void ForkStepFailed(this ILogger log, string job, string cause);

    [LoggerMessage(1041, LogLevel.Information, "{Step}")]
    public static partial void MachineStep(this ILogger log, string step);

    [LoggerMessage(1042, LogLevel.Warning, "this machine's member of etcd is not as it should be: {Cause}")]
    public static partial void MemberNotKept(this ILogger log, string cause);

    [LoggerMessage(1048, LogLevel.Warning, "forwarding calls: {Text}")]
    public static partial void ForwardingCalls(this ILogger log, string text);

    [LoggerMessage(1043, LogLevel.Warning, "{Job} fails, and is tried again: {Cause}")]
    public static partial void TrailJobFailed(this ILogger log, string job, string cause);

    [LoggerMessage(1090, LogLevel.Warning, "a program was not started: {Cause}")]
    public static partial void LaunchFailed(this ILogger log, string cause);

    [LoggerMessage(1098, LogLevel.Error, "a call on the port for other machines failed")]
    public static partial void PortCallFailed(this ILogger log, Exception cause);

    [LoggerMessage(1099, LogLevel.Warning, "etcd's files were not shared: {Cause}")]
    public static partial void NotShared(this ILogger log, string cause);

    [LoggerMessage(1096, LogLevel.Information, "job: {Step}")]
    public static partial void JobStep(this ILogger log, string step);

    [LoggerMessage(1097, LogLevel.Warning, "this machine can't do its part of a job now: {Cause}")]
    public static partial void JobNotRun(this ILogger log, string cause);

    [LoggerMessage(EventId = 1091, Message = "new finding {Code}: {Cause}")]
    public static partial void FindingBegan(this ILogger log, LogLevel level, string code, string cause);

    [LoggerMessage(1092, LogLevel.Information, "the finding {Code} about {Subject} has ended")]
    public static partial void FindingEnded(this ILogger log, string code, string subject);

    [LoggerMessage(1093, LogLevel.Error, "some files may still name the place from which this folder was moved: {Cause}")]
    public static partial void MoveNotFollowed(this ILogger log, string cause);
}
