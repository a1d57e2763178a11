using System.Globalization;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>
/// The procedure of <c>strongroom kms rotate</c>: replaces the identity of this KMS server, and the key that encrypts the KMS's records. The server finishes
/// an interrupted rotation by itself. A repeated command begins another one.
/// </summary>
/// <param name="admin">A client that is logged in as an admin of the KMS's cluster.</param>
/// <param name="approve">Runs a change with the approvals that the cluster's quorum requires.</param>
public sealed class KmsRotation(
    Layout layout,
    HsmClient admin,
    Func<ApprovedChange, Func<Task>, Task> approve,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    private static readonly TimeSpan MaxStandstill = TimeSpan.FromSeconds(60);
    private readonly KmsFiles _files = new(layout);
    private readonly KmsMaintenance _kms = new(layout, time);
    private ulong _epoch;

    internal Procedure Procedure =>
        new(
            "kms rotate",
            [
                Check("check that this server is enrolled", RequireEnrolledAsync),
                Change("enrol a new identity, with the admins' approvals", BeginAsync),
                Ensure("wait until all records have the new key", AwaitEndAsync)
                    .Reporting(() => $"all records of the KMS are encrypted under metadata key {_epoch}"),
            ]
        )
        {
            TakesLock = false,
        };

    /// <summary>Begins a rotation, and waits until the old identity is withdrawn and all records are encrypted under the new key.</summary>
    /// <exception cref="RefusalException">The rotation makes no progress. It continues by itself when the cause is gone.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        await new ProcedureRunner(layout, progress, time).RunAsync(Procedure, cancel);
        progress.Done($"{_files.Require().Server} has a new identity, and the HSMs refuse the old one");
        var enrolled = await admin.ListKmsServersAsync(cancel);
        var others = enrolled.Where(server => !_files.IsServerEnrolledIn([server])).Select(server => server.Name).ToArray();
        if (others is not [])
        {
            progress.Line($"These servers keep their identities, and also get the new key: {string.Join(", ", others)}.");
        }

        var days = (await ReadRotationAsync(cancel)).Days;
        if (days > 0)
        {
            progress.Line($"The schedule repeats this in {Plural.Of(days, "day")}.");
        }

        progress.Line("To see when the HSMs destroy the older keys:");
        progress.Command(OwnCommand.In(layout, "kms domain-key list", "--cluster", _files.Require().Cluster));
    }

    /// <summary>Enrols a new identity. The KMS server and the HSMs do the rest in the background.</summary>
    public async Task BeginAsync(CancellationToken cancel)
    {
        var kms = _files.Require();
        var openRequests = await ListRequestsAsync(cancel);
        byte[] nextKey;
        using (_files.TakeLock())
        {
            // Keep the identity of an earlier run if an open approval request already names its key.
            bool IsRequested(byte[] key) =>
                openRequests.Any(request => request.Acts.EndsWith(OperationTexts.Target(kms.Server, key), StringComparison.Ordinal));
            nextKey = _files.RenewNextIdentity(IsRequested);
        }

        // The lock is not held while admins sign. If the server replaces nextKey meanwhile, their approval is invalid.
        await approve(new(ApprovedOperation.RotateKmsKey, kms.Server) { Key = nextKey }, async () =>
        {
            using var heldLock = _files.TakeLock();
            await admin.CallAsync<RotateKmsKeyRequest, RotateKmsKeyReply>(new(kms.Server, _files.PrepareNextIdentity()), cancel);
            await _files.UseNextIdentityAsync(cancel);
        });
    }

    /// <summary>Describes what the rotation waits for. Returns null if it is finished.</summary>
    public async Task<string?> FindRemainingAsync(CancellationToken cancel)
    {
        if (!_files.IsServerEnrolledIn(await admin.ListKmsServersAsync(cancel)))
        {
            return "the KMS server to confirm its new identity";
        }

        var rotation = await ReadRotationAsync(cancel);
        var serverProgress = (await _kms.ReadAsync(cancel)).Rotation;
        if (UsesNewKey(rotation, serverProgress))
        {
            return DescribeRecordsLeft(serverProgress);
        }

        return await admin.ListTokenEpochsAsync(cancel) is [.., { Begun: 0, WaitsFor: { Length: > 0 } hsms }]
            ? $"{hsms} to receive the new key"
            : "the KMS server to use the new key";
    }

    /// <summary>Lets every KMS server rotate at an interval, without further approvals.</summary>
    /// <param name="days">The interval; null: never.</param>
    public async Task ScheduleAsync(int? days, CancellationToken cancel)
    {
        await ReadRotationAsync(cancel); // Refuses if an HSM is too old for rotations.
        var dayCount = days ?? 0; // In the protocol, 0 means never.
        await approve(new(ApprovedOperation.ScheduleKmsRotation, dayCount.ToString(CultureInfo.InvariantCulture)), () =>
            admin.CallAsync<ScheduleKmsRotationRequest, ScheduleKmsRotationReply>(new((ulong)dayCount), cancel)
        );
        var interval = Plural.Of(dayCount, "day");
        var schedule = $"each KMS server replaces its identity and the metadata key every {interval}";
        progress.Done(days is null ? "the KMS has no schedule for rotations" : schedule);
    }

    internal static bool UsesNewKey(GetKmsRotationReply rotation, RotationProgress done) =>
        rotation.Reached >= rotation.Wanted && done.Epoch >= rotation.Wanted;

    internal static string? DescribeRecordsLeft(RotationProgress done) => done.Left == 0 ? null : $"the KMS to re-encrypt {Plural.Of(done.Left, "record")}";

    private async Task RequireEnrolledAsync(CancellationToken cancel)
    {
        var kms = _files.Require();
        await ReadRotationAsync(cancel); // Refuses if an HSM is too old for rotations.
        if (!(await admin.ListKmsServersAsync(cancel)).Any(server => server.Name == kms.Server))
        {
            throw new RefusalException(
                $"{kms.Server} is not enrolled in {kms.Cluster}. Enrol it, and then repeat this command:",
                OwnCommand.In(layout, "kms enable", "--cluster", kms.Cluster)
            );
        }
    }

    private async Task AwaitEndAsync(CancellationToken cancel)
    {
        var standstill = new PollTimer(MaxStandstill, time);
        var lastRemaining = "";
        while (await FindRemainingAsync(cancel) is { } remaining)
        {
            if (remaining != lastRemaining)
            {
                progress.Working($"waiting for {remaining}");
                standstill = new PollTimer(MaxStandstill, time);
                lastRemaining = remaining;
            }
            else if (standstill.IsOver || (await _kms.ReadAsync(cancel)).Older is not null)
            {
                throw new RefusalException(
                    $"The rotation is not finished: it waits for {remaining}. It continues by itself when all HSMs and this KMS server serve. To see why one does not, run:",
                    OwnCommand.In(layout, "status")
                );
            }

            await standstill.PauseAsync(cancel);
        }

        _epoch = (await ReadRotationAsync(cancel)).Wanted;
    }

    private async Task<GetKmsRotationReply> ReadRotationAsync(CancellationToken cancel) =>
        await admin.CallAsync<GetKmsRotationRequest, GetKmsRotationReply>(new(), cancel);

    private async Task<WirePendingRequest[]> ListRequestsAsync(CancellationToken cancel) =>
        (await admin.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), cancel)).Requests;
}
