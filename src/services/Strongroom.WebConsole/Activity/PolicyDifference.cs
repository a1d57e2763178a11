using Strongroom.Aws.Policies;

namespace Strongroom.WebConsole.Activity;

/// <summary>Compares the policy that an event has set with the key's previous policy. The KMS stores no old policies, so both come from the log.</summary>
internal static class PolicyDifference
{
    private const string MaxEarlierEvents = "200";

    public static bool IsPolicyChange(TimelineEvent entry) =>
        entry is { IsOfCluster: false, Error: "" }
        && (entry.Action == "PutKeyPolicy" || (entry.Action == "ReplaceKeyPolicy" && entry.Logged["responseElements"].Flag("isReplaced")));

    /// <param name="change">An event for which <see cref="IsPolicyChange"/> is true.</param>
    public static async Task<Html> ShowAsync(Visit visit, TimelineEvent change)
    {
        var policy = PolicyOf(change);
        var search = new JsonObject
        {
            ["Limit"] = MaxEarlierEvents,
            ["Key"] = change.Target.ShortName(),
            ["Action"] = "Key",
            ["Show"] = "changes",
            ["Until"] = change.Time.ToString("O"),
        };
        var found = await visit.TryAsync("cloudtrail", "LookupEvents", search);
        if (found is null)
        {
            return Join(Hint("The previous policy is unknown, because the trail can't be searched now. This is the new policy:"), Code(policy));
        }

        var previous = found.Items("Events").Select(TimelineEvent.OfCall).Where(entry => KeyOf(entry) == change.Target).MaxBy(entry => entry.Time);
        var isOutcomeUnknown = previous is { Action: "ReplaceKeyPolicy" } && !IsPolicyChange(previous);
        if (previous is null || isOutcomeUnknown)
        {
            return Join(Hint("The previous policy was not found in the trail. This is the new policy:"), Code(policy));
        }

        var author = previous.Caller.NameFor(visit.Session.Person.Account);
        var warning = Notice("warn", "A part of the log can't be read, so another change may have come in between.");
        return Join(
            When(CallGaps.ListHidingChanges(found, previous.Time).Any(), warning),
            Hint($"Compared with the policy that {author} set with {previous.Action} on {Time(previous.Time, "seconds")}:"),
            TextDiff.Of(PolicyOf(previous), policy)
        );
    }

    // Returns the ARN of the key whose policy an event may have set.
    // Earlier releases did not log isReplaced, so ReplaceKeyPolicy counts unless that member is false.
    private static string? KeyOf(TimelineEvent entry) =>
        entry switch
        {
            { Error: not "" } => null,
            { Action: "PutKeyPolicy" or "CreateKey" or "CreateKeyWithId" } => entry.Target,
            { Action: "ReplaceKeyPolicy" } when entry.Logged["responseElements"].Text("isReplaced") != "false" => entry.Target,
            { Action: "ReplicateKey" } => (entry.Logged["responseElements"]?["replicaKeyMetadata"]).Text("arn"),
            _ => null,
        };

    // Returns the policy that an event has set, or else the default policy. It is indented for the diff.
    private static string PolicyOf(TimelineEvent entry)
    {
        var defaultPolicy = KeyOf(entry)?.Split(':') is ["arn", _, _, var region, var account, _] ? DefaultKeyPolicy.Create(account, region) : "";
        return (entry.Logged["requestParameters"].Text("policy").OrNull() ?? defaultPolicy).IndentedPolicy();
    }
}
