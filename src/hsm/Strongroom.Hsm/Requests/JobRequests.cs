using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Hsm.SharedRecords;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Requests;

/// <summary>Tells an HSM what admins and share holders have permitted it to do without a person.</summary>
public sealed class JobRequests
{
    private static readonly Cause Unapproved = new(Rv.FunctionRejected, "the job is not open, or admins have not approved it");

    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly JobRules _rules;

    internal JobRequests(ClusterView state, Committer committer, JobRules rules)
    {
        _state = state;
        _committer = committer;
        _rules = rules;
    }

    /// <summary>Returns the arguments of an approved job, and a permission that ends when the job is cancelled.</summary>
    /// <param name="content">The job's record as the caller knows it.</param>
    public async ValueTask<Outcome<(JsonNode Arguments, Mandate Mandate)>> PermitAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancel)
    {
        if (await _committer.TryCatchUpAsync(cancel) is { IsOk: false } storeFailure)
        {
            return storeFailure.Cause;
        }

        return FindArguments() is { } arguments ? (arguments, new Mandate(Refuse)) : Unapproved;

        JsonNode? FindArguments()
        {
            SharedRecord? job = _state.Shared.ByName.GetValueOrDefault(JobRules.Prefix + name);
            bool isUnchanged = job is not null && job.Content.Span.SequenceEqual(content.Span);
            return isUnchanged ? _rules.FindApproved(name) : null;
        }

        Cause? Refuse(ISealedView view) => view.Version(JobRules.MarkPrefix + name) is null || FindArguments() is null ? Unapproved : null;
    }

    /// <summary>Whether the cluster's settings have a receiver of the audit logs at this address.</summary>
    public bool HasReceiver(string address) => RetentionRules.HasReceiver(_state.Shared, address);

    /// <summary>Records that the holders of both share sets agree to the replacement, if that job is approved.</summary>
    public async ValueTask<Outcome> RecordConsentAsync(string presentSet, string newSet, CancellationToken cancel) =>
        _rules.FindApproved(Files.JobNames.Shares) is null
            ? Outcome.Ok
            : await _committer.TryAsync(_ => Proposal.Write(Outcome.Ok, Change.Put(JobRules.ConsentPath, HashConsent(presentSet, newSet))), cancel);

    /// <summary>Whether the last consent that <see cref="RecordConsentAsync"/> recorded is for these two sets.</summary>
    public bool HaveHoldersAgreed(string presentSet, string newSet) =>
        _state.ModuleRecords.GetValueOrDefault(JobRules.ConsentPath)?.Content.Span.SequenceEqual(HashConsent(presentSet, newSet)) == true;

    // Includes the job's record, so that the share holders' consent ends when the job is cancelled.
    private byte[] HashConsent(string presentSet, string newSet)
    {
        SharedRecord? job = _state.Shared.ByName.GetValueOrDefault(JobRules.Prefix + Files.JobNames.Shares);
        byte[] jobContent = job?.Content.ToArray() ?? [];
        return SHA256.HashData([.. Encoding.UTF8.GetBytes($"{presentSet}\n{newSet}\n"), .. jobContent]);
    }
}
