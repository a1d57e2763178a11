using System.Security.Authentication;
using Grpc.Core;
using Strongroom.Store.Etcd.Gate;

namespace Strongroom.Store.Etcd;

/// <summary>Why one member did not execute a request.</summary>
/// <param name="Why">The reason in a few words, for a message.</param>
/// <param name="DidNothing">Whether the request certainly had no effect.</param>
/// <param name="Lasts">Whether somebody has to change a certificate first. Then it is useless to try again immediately.</param>
internal readonly record struct MemberFailure(string Why, bool DidNothing, bool Lasts);

/// <summary>Explains failed calls. Many of etcd's errors can be recognised only by their text (see api/v3rpc/rpctypes/error.go of etcd).</summary>
internal static class EtcdErrors
{
    /// <summary>Whether the requested revision was compacted, or is newer than the store.</summary>
    public static bool IsOutsideHistory(RpcException failed) => failed.StatusCode == StatusCode.OutOfRange;

    /// <summary>Whether the answer is longer than this client accepts.</summary>
    public static bool IsTooLong(RpcException failed) =>
        failed.StatusCode == StatusCode.ResourceExhausted && failed.Status.Detail.StartsWith("Received message exceeds", StringComparison.Ordinal);

    /// <summary>Returns the exception for a request that every member would refuse. Returns null if another member may execute it.</summary>
    public static StoreException? FindFinalRefusal(RpcException failed, EtcdLocation location) =>
        failed.StatusCode switch
        {
            _ when IsRefusedByLearner(failed) => null,
            StatusCode.ResourceExhausted when failed.Status.Detail == GateQuota.ReservedMessage => new StoreFullException(
                $"{location} ({GateQuota.ReservedMessage})",
                failed
            ),
            StatusCode.ResourceExhausted when failed.Status.Detail.Contains("database space exceeded", StringComparison.Ordinal) => new StoreFullException(
                $"{location} (etcd's quota is used up; docs/operate/etcd.md says how to make room)",
                failed
            ),
            StatusCode.ResourceExhausted when failed.Status.Detail.Contains("too many requests", StringComparison.Ordinal) => new StoreBusyException(
                $"{location}: etcd has too much to do and did not take the request."
            ),
            StatusCode.PermissionDenied
            or StatusCode.Unauthenticated
            or StatusCode.InvalidArgument
            or StatusCode.FailedPrecondition
            or StatusCode.Unimplemented => new StoreAwayException($"{location}: etcd refuses the HSM's request: {failed.Status.Detail}", failed),
            _ => null,
        };

    /// <summary>Explains a failure that concerns only one member.</summary>
    public static MemberFailure Explain(RpcException failed, EtcdLocation location)
    {
        if (failed is GateException explained)
        {
            return explained.Failure;
        }

        var causes = new List<Exception>();
        for (var cause = failed.Status.DebugException; cause is not null; cause = cause.InnerException)
        {
            causes.Add(cause);
        }
        if (causes.OfType<StoreAwayException>().FirstOrDefault() is { } unreadableFile)
        {
            return new(unreadableFile.Message, DidNothing: true, Lasts: true);
        }

        if (causes.OfType<AuthenticationException>().LastOrDefault() is { } untrusted)
        {
            return new($"its certificate does not fit {location.Ca} or its address ({untrusted.Message})", DidNothing: true, Lasts: true);
        }

        // In TLS 1.3, a server refuses a client's certificate after the client has completed its handshake. Depending on timing, the reason is lost.
        if (causes.Exists(cause => cause.Message.Contains("did not complete the HTTP/2 handshake", StringComparison.Ordinal)))
        {
            return new($"it ended the connection at once, as it does when it refuses the certificate {location.Certificate}", DidNothing: true, Lasts: true);
        }
        var neverConnected = causes
            .OfType<HttpRequestException>()
            .Any(cause => cause.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError);
        var didNothing = neverConnected || IsRefusedByLearner(failed) || failed.Status.Detail == "etcdserver: no leader";
        return new(causes.Count > 0 ? causes[^1].Message : failed.Status.Detail, didNothing, Lasts: false);
    }

    // The status code is Unavailable until etcd 3.5, and FailedPrecondition from 3.6.
    private static bool IsRefusedByLearner(RpcException failed) => failed.Status.Detail.Contains("rpc not supported for learner", StringComparison.Ordinal);
}
