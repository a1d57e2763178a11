using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Files;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.SharedRecords;

/// <summary>
/// Decides who can open and finish a job. Other machines act on a job without a person, so it needs an admin even in a cluster without a quorum.
/// </summary>
internal sealed class JobRules(ClusterView state, string hsm)
{
    public const string Prefix = "jobs/";

    /// <summary>The records with the hash of each approved job. A stored job without such a record is not approved.</summary>
    public const string MarkPrefix = ModuleRecord.Prefix + "jobs/";

    /// <summary>The record which shows that the share holders have agreed to the open job.</summary>
    public const string ConsentPath = MarkPrefix + JobNames.Shares + "/holders";

    private const string PartPrefix = "job-parts/";
    private const string IdentityPrefix = "hsm-identities/";

    private static readonly Cause NotOwnPart = new(Rv.ActionProhibited, "only an HSM's own machine can report its part of a job");
    private static readonly Cause Unfinished = new(Rv.ActionProhibited, "an HSM has not finished its part of the job");

    public static bool AppliesTo(string record) => record.StartsWith(Prefix, StringComparison.Ordinal) || IsPerHsmRecord(record);

    /// <summary>Deletes all jobs. An older store that admins accept may lack the cancellation of a job.</summary>
    public static async Task CancelAllAsync(Committer committer, ClusterView state, CancellationToken cancel)
    {
        var jobs = state.Shared.ByName.Keys.Where(name => name.StartsWith(Prefix, StringComparison.Ordinal));
        var marks = state.ModuleRecords.Keys.Where(path => path.StartsWith(MarkPrefix, StringComparison.Ordinal));
        var paths = jobs.Select(name => SharedRecord.Prefix + name).Concat(marks);
        Change[] deletions = [.. paths.Select(Change.Delete)];
        if (deletions is not [])
        {
            await committer.CommitAsync(_ => Proposal.Write(true, deletions), cancel);
        }
    }

    /// <summary>Returns the arguments of an open job that admins have approved. Otherwise returns null.</summary>
    public JsonNode? FindApproved(string name)
    {
        if (state.Shared.ByName.GetValueOrDefault(Prefix + name) is not { } job)
        {
            return null;
        }

        var mark = state.ModuleRecords.GetValueOrDefault(MarkPrefix + name);
        bool isApproved = mark is not null && mark.Content.Span.SequenceEqual(SHA256.HashData(job.Content.Span));
        return isApproved ? ArgumentsOf(SharedJson.Read(job)) : null;
    }

    /// <summary>
    /// Returns the approval that writing or deleting a job's record needs, or its refusal. Opening a job other than a
    /// restart also stores its hash as a mark of approval. Deleting or finishing the job removes that mark.
    /// </summary>
    public Requirement FindRequirement(ISealedView view, SharedRecord record)
    {
        bool isDeletion = record.Content.IsEmpty;
        if (IsPerHsmRecord(record.Name))
        {
            // Any machine can continue a job, by deleting the part that has failed.
            bool isOwnPart = record.Name.EndsWith($"/{hsm}", StringComparison.Ordinal);
            return isDeletion || isOwnPart ? Requirement.None : new Requirement(Refusal: NotOwnPart);
        }

        string name = record.Name[Prefix.Length..];
        if (name is not (JobNames.Restart or JobNames.Shares or JobNames.Certificates or JobNames.Repository or JobNames.Receiver))
        {
            return isDeletion ? Requirement.None : throw new FormatException("this release does not know the job");
        }

        string[] marks = name == JobNames.Shares ? [MarkPrefix + name, ConsentPath] : [MarkPrefix + name];
        Requirement removesMarks = new() { Changes = [.. marks.Where(mark => view.Version(mark) is not null).Select(Change.Delete)] };
        if (isDeletion)
        {
            return removesMarks;
        }

        if (SharedJson.Read(record) is not { } job || (string?)job["name"] != name)
        {
            throw new FormatException("its name is wrong");
        }

        if ((bool?)job["is_done"] == true)
        {
            bool haveAllFinished = state.Membership.Members.Keys.All(member => HasFinished(name, member, job));
            return haveAllFinished ? removesMarks : new(Refusal: Unfinished);
        }

        if (name == JobNames.Restart)
        {
            return Requirement.None;
        }

        JsonNode arguments = ArgumentsOf(job) ?? throw new FormatException("it has no arguments");
        return new(Describe(name, arguments)) { Changes = [Change.Put(MarkPrefix + name, SHA256.HashData(record.Content.Span))] };
    }

    /// <summary>Whether a record sets the repository of an approved job, and leaves the region key as it is.</summary>
    public bool ApprovesRepository(SharedRecord record) =>
        FindApproved(JobNames.Repository) is { } job
        && record.Name == RetentionRules.Regions + (string?)job["region"]
        && SharedJson.ReadSetting(record) is { } after
        && JsonNode.DeepEquals(after["store"], job["store"])
        && JsonNode.DeepEquals(after["key"], SharedJson.ReadSetting(state.Shared.ByName.GetValueOrDefault(record.Name))?["key"]);

    private static bool IsPerHsmRecord(string record) =>
        record.StartsWith(PartPrefix, StringComparison.Ordinal) || record.StartsWith(IdentityPrefix, StringComparison.Ordinal);

    private static JsonNode? ArgumentsOf(JsonNode? job) => SharedJson.Parse((string?)job?["arguments"]);

    private static string Describe(string name, JsonNode arguments) =>
        name switch
        {
            JobNames.Shares => OperationTexts.JobBeginning + DescribeShares(arguments),
            JobNames.Certificates => OperationTexts.RenewCertificates(
                (arguments["hsms"]?.AsArray() ?? []).Select(id => (string?)id ?? ""),
                (bool?)arguments["with_cluster"] ?? false
            ),
            JobNames.Repository =>
                $"{OperationTexts.JobBeginning}move the backups of {arguments["region"]?.ToJsonString()} to this repository: {RetentionRules.DescribeStore(arguments["store"])}",
            JobNames.Receiver => OperationTexts.JobBeginning + DescribeReceiver(arguments),
            _ => throw new FormatException("this release does not know the job"),
        };

    private static string DescribeReceiver(JsonNode receiver)
    {
        string logs = (bool?)receiver["calls"] == true ? "the audit logs and the trail" : "the audit logs";
        string nameAndAddress = $"{receiver["name"]?.ToJsonString()} at {receiver["to"]?.ToJsonString()}";
        return $"send {logs} to the receiver {nameAndAddress} {RetentionRules.DescribeConnection(receiver)}";
    }

    // Describes the new share set for approvers. Its id is a hash of the set's public key, which each HSM checks.
    private static string DescribeShares(JsonNode arguments)
    {
        JsonNode shareSet = SharedJson.Parse((string?)arguments["share_set"]) ?? throw new FormatException("it has no set");
        string[] holders = [.. (shareSet["holders"]?.AsArray() ?? []).Select(holder => (string?)holder?["name"] ?? "")];
        string summary = $"{(string?)shareSet["id"]} ({(int?)shareSet["threshold"]} of {holders.Length})";
        return $"replace the shares by set {summary}, held by {OperationTexts.Escape(string.Join(", ", holders))}";
    }

    private bool HasFinished(string name, string member, JsonNode job) =>
        SharedJson.Read(state.Shared.ByName.GetValueOrDefault($"{PartPrefix}{name}/{member}")) is { } part
        && JsonNode.DeepEquals(part["job_id"], job["id"])
        && (string?)part["state"] == "Finished";
}
