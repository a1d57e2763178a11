using System.Globalization;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.WebConsole.Activity;

/// <summary>An event of a trail or of an HSM's audit log.</summary>
/// <param name="User">An IAM principal's ARN, or a cluster's user.</param>
/// <param name="Target">The key, user or cluster that it concerns.</param>
/// <param name="Error">Empty if it succeeded.</param>
/// <param name="Logged">The whole event as its log has it.</param>
internal sealed record TimelineEvent(DateTimeOffset Time, string Source, string User, string Action, string Target, string Error, JsonNode Logged)
{
    private static readonly string[] TargetParameters =
    [
        "keyId",
        "objectId",
        "uniqueIdentifier",
        "clientName",
        "aliasName",
        "customKeyStoreId",
        "customKeyStoreName",
        "groupName",
        "userName",
        "roleName",
        "roleArn",
        "hsmId",
        "backupId",
        "clusterId",
    ];

    /// <summary>Whether the user is a cluster's user. Such a user can have the same name as an IAM user.</summary>
    public bool IsOfCluster => Logged["hsm"] is not null;

    /// <summary>The ARN of the user who assumed the role. Unlike the session's name, the caller can't choose it. Empty for other callers.</summary>
    public string AssumedBy => TrueCaller.Of(Logged).AssumedBy;

    public TrueCaller Caller => new(User, AssumedBy);

    /// <summary>The caller's account. Empty if the caller has none.</summary>
    public string Account => Logged["userIdentity"].Text("accountId");

    public string Address => Logged.Text(IsOfCluster ? "address" : "sourceIPAddress");

    /// <summary>Empty for the events of an HSM.</summary>
    public string Request => Logged.Text("requestID");

    public static TimelineEvent OfCall(JsonNode call) =>
        new(
            DateTimeOffset.Parse(call.Text("eventTime"), CultureInfo.InvariantCulture),
            call.Text("eventSource").Split('.')[0],
            TrueCaller.Of(call).Arn,
            call.Text("eventName"),
            FindTarget(call),
            call.Text("errorCode"),
            call
        );

    public static TimelineEvent OfAudit(JsonNode entry) =>
        new(
            DateTimeOffset.Parse(entry.Text("time"), CultureInfo.InvariantCulture),
            entry.Text("hsm"),
            entry.Text("user"),
            entry.Text("operation"),
            entry.Text("keyReference").OrNull() ?? entry.Text("targetUser"),
            entry.Text("result") is "CKR_OK" ? "" : entry.Text("result"),
            entry
        );

    // Returns the call's first resource, or else its first parameter that names a target, or "".
    private static string FindTarget(JsonNode call)
    {
        var resources = call.Items("resources").Select(resource => resource.Text("ARN"));
        var parameters = TargetParameters.Select(name => call["requestParameters"].Text(name));
        return resources.Concat(parameters).FirstOrDefault(target => target.Length > 0, "");
    }
}
