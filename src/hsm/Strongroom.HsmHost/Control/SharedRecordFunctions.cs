using Strongroom.Hsm;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.Protocol;

namespace Strongroom.HsmHost.Control;

/// <summary>Functions for the records that the cluster's machines share. These are not steps of the life cycle, so they don't wait for a backup.</summary>
internal sealed class SharedRecordFunctions(RunningHsm running)
{
    private const int PageRecords = 1000;
    private const int PageBytes = 512 << 10;

    private Module? ActiveModule => running.State == HsmState.Active ? running.Cluster?.Module : null;

    private string InactiveCause => $"the HSM is {running.State.ToString().ToLowerInvariant()}";

    // Returns a page of records, or none if the caller has the current version.
    // A failure goes into the reply instead of a refusal. Refusals are logged, and the servers ask every second.
    public async Task<ReadSharedRecordsReply> ReadAsync(ReadSharedRecordsRequest request, CancellationToken cancel)
    {
        if (ActiveModule is not { } module)
        {
            return WithoutRecords(InactiveCause);
        }

        if (await module.FindStoreTroubleAsync(cancel) is { } trouble)
        {
            return WithoutRecords(ProtocolText.Cut($"the HSM can't read the cluster's store: {trouble}"));
        }

        var (version, age, records) = module.SharedRecords.Read();
        var page = new List<WireSharedRecord>();
        var bytes = 0;
        var isFull = false;
        var isUpToDate = version == request.Known;
        var wanted = isUpToDate ? [] : records.Where(record => string.CompareOrdinal(record.Name, request.After) > 0);
        foreach (var record in wanted)
        {
            isFull = page.Count == PageRecords || bytes >= PageBytes;
            if (isFull)
            {
                break;
            }

            page.Add(new(record.Name, record.Content));
            bytes += record.Name.Length + record.Content.Length;
        }

        return new(Cause: "", version, (ulong)age.TotalSeconds, [.. page], More: isFull);

        static ReadSharedRecordsReply WithoutRecords(string cause) => new(cause, Version: 0, Age: 0, [], More: false);
    }

    public async Task<Outcome<OpenRequestReply>> OpenRequestAsync(OpenRequestRequest request, CancellationToken cancel)
    {
        var module = ActiveModule ?? throw new NotNowException(InactiveCause);

        // Called only to refresh from the store, because admins may have just approved the request at another HSM.
        await module.FindStoreTroubleAsync(cancel);
        var service = (Hsm.Settings.QuorumService)Math.Min(request.Service, int.MaxValue);
        if (!request.Create)
        {
            var found = module.Approvals.Find(request.Acts, service);
            return new OpenRequestReply(found is null ? [] : [PendingRequests.ToWire(found)]);
        }

        var opened = await module.Approvals.OpenAsync(request.Acts, request.Question, service, cancel);
        return opened.IsOk ? new OpenRequestReply([PendingRequests.ToWire(opened.Value)]) : opened.Cause;
    }

    public async Task<Outcome<ApproveWithPasswordsReply>> ApproveAsync(ApproveWithPasswordsRequest request, AdminCredential[] admins, CancellationToken cancel)
    {
        var module = ActiveModule ?? throw new NotNowException(InactiveCause);
        return (await module.AdminPasswords.ApproveAsync(request.Id, admins, request.Answer, cancel)).With(new ApproveWithPasswordsReply());
    }

    public async Task<Outcome<ChangeKmsServerReply>> ChangeKmsServerAsync(ChangeKmsServerRequest request, AdminCredential[] admins, CancellationToken cancel)
    {
        var module = ActiveModule ?? throw new NotNowException(InactiveCause);
        if (request.PublicKey.Length is not (0 or InstanceKey.Size)) // An empty key withdraws the server.
        {
            return KmsServers.WrongKeyLength;
        }

        InstanceKey? key = request.PublicKey.IsEmpty ? null : new InstanceKey(request.PublicKey.Span);
        var changed = await module.KmsServers.ChangeAsync(request.Name, key, admins, cancel);
        return changed.IsOk ? new ChangeKmsServerReply(changed.Value) : changed.Cause;
    }

    public async Task<Outcome<WriteSharedRecordReply>> WriteAsync(WriteSharedRecordRequest request, CancellationToken cancel)
    {
        var module = ActiveModule ?? throw new NotNowException(InactiveCause);
        var written = await module.SharedRecords.WriteAsync(request.Version, new SharedRecord(request.Record.Name, request.Record.Content.ToArray()), cancel);
        return written.IsOk ? new WriteSharedRecordReply(written.Value) : written.Cause;
    }
}
