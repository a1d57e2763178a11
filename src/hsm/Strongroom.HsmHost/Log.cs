using Microsoft.Extensions.Logging;

namespace Strongroom.HsmHost;

/// <summary>
/// The log messages of an HSM. Their numbers are: 1000 to 1099 for its life cycle, 1100 to 1199 for the control socket, 1300 to 1399 for
/// forwarding the audit log, 2000 to 2099 for the data listener. The content of frames is never logged.
/// All messages are in one class, so that builds are reproducible: if there were several classes, the generated code would not have a fixed
/// order.
/// </summary>
internal static partial class Log
{
    [LoggerMessage(1000, LogLevel.Information, "{Hsm} starts, version {Version}, root of trust: {RootOfTrust}")]
    public static partial void Starting(ILogger logger, string hsm, string version, string rootOfTrust);

    [LoggerMessage(1001, LogLevel.Warning, "{Banner}")]
    public static partial void Banner(ILogger logger, string banner);

    [LoggerMessage(1002, LogLevel.Information, "{Hsm} is {State}")]
    public static partial void Reached(ILogger logger, string hsm, string state);

    [LoggerMessage(1003, LogLevel.Information, "sealed: {Cause} (strongroom-hsm unseal --state {State})")]
    public static partial void Sealed(ILogger logger, string cause, string state);

    [LoggerMessage(1034, LogLevel.Information, "cryptography by {Module}")]
    public static partial void FipsModule(ILogger logger, string module);

    [LoggerMessage(1030, LogLevel.Information, "took the share of {Holder}, {Given} of {Needed}")]
    public static partial void ShareGiven(ILogger logger, string holder, int given, int needed);

    [LoggerMessage(1031, LogLevel.Warning, "the root of trust is now {Description}")]
    public static partial void RootOfTrustChanged(ILogger logger, string description);

    [LoggerMessage(1032, LogLevel.Critical, "ZEROIZED {Reason}")]
    public static partial void Zeroized(ILogger logger, string reason);

    [LoggerMessage(1033, LogLevel.Error, "the TPM's counter was not advanced, and the next start may need recovery shares: {Cause}")]
    public static partial void NotCounted(ILogger logger, string cause);

    [LoggerMessage(1004, LogLevel.Warning, "a wrong passphrase was given, {Times} in a row")]
    public static partial void WrongPassphrase(ILogger logger, int times);

    [LoggerMessage(1005, LogLevel.Information, "cluster {Cluster} was created in {Mode} mode")]
    public static partial void ClusterCreated(ILogger logger, string cluster, string mode);

    [LoggerMessage(1006, LogLevel.Information, "cluster {Cluster} was opened at epoch {Epoch}, sequence {Sequence}, in {Milliseconds} ms")]
    public static partial void Opened(ILogger logger, string cluster, ulong epoch, ulong sequence, long milliseconds);

    [LoggerMessage(1007, LogLevel.Information, "stops: {Cause}")]
    public static partial void Stopping(ILogger logger, string cause);

    [LoggerMessage(1010, LogLevel.Critical, "UNACCEPTED, serves nothing: {Cause} For the next step, run: strongroom status")]
    public static partial void Unaccepted(ILogger logger, string cause);

    [LoggerMessage(1011, LogLevel.Warning, "{Admin} accepted the store as it was at epoch {Epoch}, sequence {Sequence}; epoch {NewEpoch} has begun")]
    public static partial void Accepted(ILogger logger, string admin, ulong epoch, ulong sequence, ulong newEpoch);

    [LoggerMessage(1012, LogLevel.Warning, "an acceptance with a wrong name or password was refused, {Times} in a row")]
    public static partial void WrongAdmin(ILogger logger, int times);

    [LoggerMessage(1013, LogLevel.Information, "backed up to {Path}: {Records} records at epoch {Epoch}, sequence {Sequence}, read back and verified")]
    public static partial void BackedUp(ILogger logger, string path, ulong records, ulong epoch, ulong sequence);

    [LoggerMessage(1113, LogLevel.Error, "the HSM can't decrypt {Count} of the keys in the backup {Path}, such as {Keys}")]
    public static partial void BackedUpUnusableKeys(ILogger logger, string path, int count, string keys);

    [LoggerMessage(1014, LogLevel.Warning, "restored from {Path}: {Records} records at epoch {Epoch}, sequence {Sequence}")]
    public static partial void Restored(ILogger logger, string path, ulong records, ulong epoch, ulong sequence);

    [LoggerMessage(1015, LogLevel.Information, "{Cluster} has a new certificate, which new connections get")]
    public static partial void CertificateTaken(ILogger logger, string cluster);

    [LoggerMessage(1016, LogLevel.Warning, "this HSM's copy of the cluster's members and certificate could not be written; the next start does it: {Cause}")]
    public static partial void MembershipNotKept(ILogger logger, string cause);

    [LoggerMessage(1017, LogLevel.Warning, "{Hsm} was admitted to the cluster")]
    public static partial void Admitted(ILogger logger, string hsm);

    [LoggerMessage(1018, LogLevel.Warning, "{Hsm} was taken out of the cluster, which is at epoch {Epoch} now")]
    public static partial void Withdrawn(ILogger logger, string hsm, ulong epoch);

    [LoggerMessage(1019, LogLevel.Warning, "ERASED: the keys of this HSM are destroyed")]
    public static partial void Erased(ILogger logger);

    [LoggerMessage(1020, LogLevel.Warning, "waits: {Cause}")]
    public static partial void Waits(ILogger logger, string cause);

    [LoggerMessage(1021, LogLevel.Warning, "could not ask the other HSMs whether they use the same store; asking again: {Cause}")]
    public static partial void HeadsNotCompared(ILogger logger, string cause);

    [LoggerMessage(1009, LogLevel.Warning, "{Text}")]
    public static partial void Audit(ILogger logger, string text);

    [LoggerMessage(1008, LogLevel.Critical, "FAILED, serves no longer: {Cause}")]
    public static partial void Failed(ILogger logger, string cause, Exception? exception);

    [LoggerMessage(1100, LogLevel.Information, "{Function} done")]
    public static partial void ControlDone(ILogger logger, Function function);

    [LoggerMessage(1101, LogLevel.Warning, "{Function} refused: {Cause}")]
    public static partial void ControlRefused(ILogger logger, Function function, string cause);

    [LoggerMessage(1102, LogLevel.Warning, "control connection closed: {Cause}")]
    public static partial void ControlClosed(ILogger logger, string cause);

    [LoggerMessage(1103, LogLevel.Error, "{Function} failed inside the HSM")]
    public static partial void ControlFailed(ILogger logger, Function function, Exception exception);

    [LoggerMessage(1300, LogLevel.Warning, "audit: {Text}")]
    public static partial void Forwarding(ILogger logger, string text);

    [LoggerMessage(2000, LogLevel.Information, "serving applications on {Address}, certificate {Subject}, key SHA-256 {Key}")]
    public static partial void Listening(ILogger logger, string address, string subject, string key);

    [LoggerMessage(2001, LogLevel.Warning, "{Address}: connection closed: {Cause}")]
    public static partial void ConnectionClosed(ILogger logger, string address, string cause);

    [LoggerMessage(2002, LogLevel.Warning, "{Address}: turned away: {Cause}")]
    public static partial void TurnedAway(ILogger logger, string address, string cause);

    [LoggerMessage(2004, LogLevel.Debug, "{Address}: connection ended: {Cause}")]
    public static partial void ConnectionEnded(ILogger logger, string address, string cause);

    [LoggerMessage(2005, LogLevel.Error, "{Address}: request {Id}, {Function}, failed inside the HSM")]
    public static partial void RequestFailed(ILogger logger, string address, ulong id, Function function, Exception exception);

    [LoggerMessage(2006, LogLevel.Warning, "{Address}: TLS handshake failed: {Cause}")]
    public static partial void HandshakeFailed(ILogger logger, string address, string cause);

    [LoggerMessage(2007, LogLevel.Warning, "{Address}: closed an idle connection to make room, because there are {Max} {Limit}")]
    public static partial void Evicted(ILogger logger, string address, int max, string limit);
}
