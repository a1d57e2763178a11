using Strongroom.Aws.Delegation;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Serving;

/// <summary>A route's permission and quorum service, or why it has none. Authorizer and Visit enforce them.</summary>
internal sealed class RouteAccess
{
    private RouteAccess(Guard kind, string[] permissions, QuorumService? quorum, string reason, string? logged)
    {
        if (permissions.Length == 0 || quorum is null) // A route that lacks either protection must say why.
        {
            ArgumentException.ThrowIfNullOrWhiteSpace(reason);
        }

        Kind = kind;
        Permissions = permissions;
        Quorum = quorum;
        Reason = reason;
        Logged = logged;
    }

    public enum Guard
    {
        /// <summary>The route needs no session, and can't call an API.</summary>
        Open,

        /// <summary>The route needs only a session. It can call only operations that read, and the APIs check each call.</summary>
        Session,

        /// <summary>The APIs check the permissions and log the calls. The route can change nothing with other operations.</summary>
        Api,

        /// <summary>The console acts itself. The permission is checked before the route runs.</summary>
        Console,

        /// <summary>The console acts at a cluster's HSMs. The permission is checked for that cluster before the route runs.</summary>
        Cluster,
    }

    public Guard Kind { get; }

    /// <summary>The first is always needed. The others are needed for optional fields.</summary>
    public IReadOnlyList<string> Permissions { get; }

    /// <summary>The service whose approvals the HSMs may require. Only a route that has one can request approvals.</summary>
    public QuorumService? Quorum { get; }

    /// <summary>Why the route has no permission or no quorum service.</summary>
    public string Reason { get; }

    /// <summary>The event to log, such as signin:ClusterLogin. Null if the route has no event of its own.</summary>
    public string? Logged { get; }

    public bool IsRegional => Permissions.Any(permission => permission.Split(':')[0] is "kms" or "cloudhsm");

    public static RouteAccess Open(string reason) => new(Guard.Open, [], quorum: null, reason, logged: null);

    public static RouteAccess Session(string reason, string? logged = null) => new(Guard.Session, [], quorum: null, reason, logged);

    public static RouteAccess Api(string permission, params string[] optional) =>
        new(Guard.Api, [permission, .. optional], quorum: null, "AWS's APIs have no approvals.", logged: null);

    public static RouteAccess Console(string permission, string? logged) =>
        new(Guard.Console, [permission], quorum: null, "Only clusters have quorums.", logged);

    public static RouteAccess Cluster(string permission, string? logged, string whyNoQuorum) =>
        new(Guard.Cluster, [permission], quorum: null, whyNoQuorum, logged);

    public static RouteAccess Cluster(string permission, string logged, QuorumService quorum) => new(Guard.Cluster, [permission], quorum, reason: "", logged);

    public bool AllowsCall(string api, string operation)
    {
        var isDeclared = Kind == Guard.Api && Permissions.Contains($"{api}:{operation}");
        return Kind != Guard.Open && (DelegatedCall.IsReadOnly(operation) || isDeclared);
    }
}
