using Strongroom.Aws.Policies;

namespace Strongroom.WebConsole.Activity;

/// <summary>Compares the policy that an event has set with the key's previous policy. The KMS stores no old policies, so both come from the log.</summary>
internal static class PolicyDifference
{
    private const string MaxEarlierEvents = "200";

    public static bool IsChange(TimelineEvent one) =>
        one is { IsOfCluster: false, Error: "" }
        && (one.Action == "PutKeyPolicy" || (one.Action == "ReplaceKeyPolicy" && one.Logged["responseElements"].Flag("isReplaced")));

    /// <param name="change">An event for which <see cref="IsChange"/> is true.</param>
    public static async Task<Html> OfAsync(Visit visit, TimelineEvent change)
    {
        var policy = PolicyOf(change);
        var found = await visit.TryAsync(
            "cloudtrail",
            "LookupEvents",
            new()
            {
                ["Limit"] = MaxEarlierEvents,
                ["Key"] = change.Target.ShortName(),
                ["Action"] = "Key",
                ["Show"] = "changes",
                ["Until"] = change.Time.ToString("O"),
            }
        );
        var previous = found.Items("Events").Select(TimelineEvent.OfCall).Where(one => KeyOf(one) == change.Target).MaxBy(one => one.Time);
        if (previous is null || (previous.Action == "ReplaceKeyPolicy" && !IsChange(previous)))
        {
            return Join(Hint("The previous policy was not found in the trail. This is the new policy:"), Code(policy));
        }

        var author = previous.Caller.NameFor(visit.Session.Person.Account);
        return Join(
            When(
                CallGaps.OfChanges(found, previous.Time).Any(),
                Notice("warn", "A part of the log can't be read, so another change may have come in between.")
            ),
            Hint($"Compared with the policy that {author} set with {previous.Action} on {Time(previous.Time, "seconds")}:"),
            TextDiff.Of(PolicyOf(previous), policy)
        );
    }

    // Returns the ARN of the key whose policy an event may have set. Earlier releases did not log whether ReplaceKeyPolicy had its approval.
    private static string? KeyOf(TimelineEvent one) =>
        one switch
        {
            { Error: not "" } => null,
            { Action: "PutKeyPolicy" or "CreateKey" or "CreateKeyWithId" } => one.Target,
            { Action: "ReplaceKeyPolicy" } when one.Logged["responseElements"].Text("isReplaced") != "false" => one.Target,
            { Action: "ReplicateKey" } => (one.Logged["responseElements"]?["replicaKeyMetadata"]).Text("arn"),
            _ => null,
        };

    // Both policies get the same layout, so that only changes of their content are shown.
    private static string PolicyOf(TimelineEvent one)
    {
        var standard = KeyOf(one)?.Split(':') is ["arn", _, _, var region, var account, _] ? DefaultKeyPolicy.Of(account, region) : "";
        return (one.Logged["requestParameters"].Text("policy").OrNull() ?? standard).IndentedPolicy();
    }
}
