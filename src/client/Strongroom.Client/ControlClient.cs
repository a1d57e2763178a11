using System.ComponentModel;
using System.Net.Sockets;
using Strongroom.Client.Connections;
using Strongroom.Files;

namespace Strongroom.Client;

/// <summary>
/// Manages one HSM process over its Unix socket: creation, state and health. None of these functions can use a key.
/// Calls fail with <see cref="HsmRefusedException"/> if the HSM refuses, and with <see cref="HsmUnreachableException"/> if it does not
/// answer.
/// </summary>
/// <param name="socketPath">Path of the HSM's control.sock.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ControlClient(string socketPath) : IAsyncDisposable
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(60);

    // This request needs no time. If an HSM does not answer it, the HSM hangs, and the caller can try another one.
    private static readonly TimeSpan DescribeWithin = TimeSpan.FromSeconds(5);

    // A backup reads and writes up to a million keys, and reads them back.
    private static readonly TimeSpan BackupWithin = TimeSpan.FromHours(1);
    private readonly SemaphoreSlim _connecting = new(1, 1);
    private volatile bool _isDisposed;
    private Connection? _connection;
    private ulong _lastId;

    /// <summary>Returns state, health and counters.</summary>
    public Task<DescribeHsmReply> DescribeAsync(CancellationToken cancel = default) =>
        CallAsync<DescribeHsmRequest, DescribeHsmReply>(new(), cancel, DescribeWithin);

    /// <summary>Returns the HSM's state as structured data. See GetHsmReport in docs/reference/protocol.md.</summary>
    public Task<GetHsmReportReply> GetReportAsync(CancellationToken cancel = default) =>
        CallAsync<GetHsmReportRequest, GetHsmReportReply>(new(), cancel, DescribeWithin);

    /// <summary>Returns the certificate request (PEM) for the HSM's hardware identity. The ceremony signs it.</summary>
    public async Task<string> GetIdentityRequestAsync(CancellationToken cancel = default) =>
        (await CallAsync<GetIdentityRequestsRequest, GetIdentityRequestsReply>(new(), cancel).ConfigureAwait(false)).Csr;

    /// <summary>Installs the two hardware certificates (PEM).</summary>
    public Task InstallIdentityAsync(string ownerPem, string manufacturerPem, CancellationToken cancel = default) =>
        CallAsync<InstallIdentityRequest, InstallIdentityReply>(new(ownerPem, manufacturerPem), cancel);

    /// <summary>Creates the cluster. Returns the one-time code that activates it. The code can't be shown again.</summary>
    /// <param name="clusterId">The cluster's id, "cluster-…".</param>
    /// <param name="mode">FIPS or NON_FIPS.</param>
    public async Task<string> CreateClusterAsync(string clusterId, string mode, CancellationToken cancel = default) =>
        (await CallAsync<CreateClusterRequest, CreateClusterReply>(new(clusterId, mode), cancel).ConfigureAwait(false)).Code;

    /// <summary>
    /// Lets HSMs that are certified under the same roots join and leave the cluster without an admin's approval. Works only before the
    /// cluster is activated.
    /// </summary>
    public Task LetHsmsJoinAsync(CancellationToken cancel = default) => CallAsync<LetHsmsJoinRequest, LetHsmsJoinReply>(new(), cancel);

    /// <summary>Returns the cluster's certificates and certificate request as PEM. A value is empty if it does not exist yet.</summary>
    public Task<GetCertificatesReply> GetCertificatesAsync(CancellationToken cancel = default) =>
        CallAsync<GetCertificatesRequest, GetCertificatesReply>(new(), cancel);

    /// <summary>Initialises the cluster with its signed certificate and the customer's CA that signed it, both PEM.</summary>
    public Task InitializeAsync(string signedCertPem, string trustAnchorPem, CancellationToken cancel = default) =>
        CallAsync<InitializeRequest, InitializeReply>(new(signedCertPem, trustAnchorPem), cancel);

    /// <summary>Unlocks a root of trust that is protected by a passphrase. A wrong passphrase is refused after a delay.</summary>
    public Task UnsealAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel = default) =>
        CallAsync<UnsealRequest, UnsealReply>(new(passphrase), cancel);

    /// <summary>Writes a backup to the HSM's own machine.</summary>
    /// <remarks>Meanwhile, <see cref="DescribeAsync"/> of another client counts the records written so far.</remarks>
    /// <param name="path">Absolute path. An existing file is not overwritten.</param>
    public Task<BackupReply> BackupAsync(string path, CancellationToken cancel = default) =>
        CallAsync<BackupRequest, BackupReply>(new(path), cancel, BackupWithin);

    /// <summary>Like <see cref="BackupAsync(string, CancellationToken)"/>, but includes the KMS that uses the cluster.</summary>
    /// <param name="path">Absolute path. An existing file is not overwritten.</param>
    /// <param name="kmsStore">The store with the KMS's records, named as in hsm.json.</param>
    /// <param name="files">The KMS's other files.</param>
    public Task<BackupWithKmsReply> BackupAsync(string path, string kmsStore, WireBackupFile[] files, CancellationToken cancel = default) =>
        CallAsync<BackupWithKmsRequest, BackupWithKmsReply>(new(path, kmsStore, files), cancel, BackupWithin);

    /// <summary>Restores a backup into a blank HSM. See Restore in docs/reference/protocol.md.</summary>
    public Task RestoreAsync(string path, ReadOnlyMemory<byte> passphrase, string rootKeyFile, CancellationToken cancel = default) =>
        CallAsync<RestoreRequest, RestoreReply>(new(path, passphrase, rootKeyFile), cancel, BackupWithin);

    /// <summary>Restores a backup and its KMS into a blank HSM. See RestoreWithKms in docs/reference/protocol.md.</summary>
    public Task RestoreAsync(
        string path,
        ReadOnlyMemory<byte> passphrase,
        string rootKeyFile,
        string kmsStore,
        string folder,
        CancellationToken cancel = default
    ) => CallAsync<RestoreWithKmsRequest, RestoreWithKmsReply>(new(path, passphrase, rootKeyFile, kmsStore, folder), cancel, BackupWithin);

    /// <summary>
    /// Accepts a store that is older than the HSM remembers. Needs as many admins of the cluster as a change of its quorum values. A wrong
    /// password is refused after a delay.
    /// </summary>
    public Task<AcceptStoreReply> AcceptStoreAsync(WireAdminWord[] words, CancellationToken cancel = default) =>
        CallAsync<AcceptStoreRequest, AcceptStoreReply>(new(words), cancel, BackupWithin);

    /// <summary>Like <see cref="AcceptStoreAsync"/>, and turns the cluster's setting require-fips-provider off.</summary>
    public async Task<AcceptStoreReply> AcceptStoreAndWaiveAsync(WireAdminWord[] words, CancellationToken cancel = default)
    {
        var reply = await CallAsync<AcceptStoreAndWaiveRequest, AcceptStoreAndWaiveReply>(new(words), cancel, BackupWithin).ConfigureAwait(false);
        return new(reply.Epoch, reply.Sequence, reply.NewEpoch);
    }

    /// <summary>Returns a blank HSM's application to join a cluster. See RequestMembership in docs/reference/protocol.md.</summary>
    public async Task<ReadOnlyMemory<byte>> RequestMembershipAsync(string clusterId, CancellationToken cancel = default) =>
        (await CallAsync<RequestMembershipRequest, RequestMembershipReply>(new(clusterId), cancel).ConfigureAwait(false)).Application;

    /// <summary>Makes this member admit another HSM to the cluster.</summary>
    /// <param name="application">From <see cref="RequestMembershipAsync"/>.</param>
    /// <param name="ownerRoot">The ceremony's owner root, PEM.</param>
    /// <param name="manufacturerRoot">The ceremony's manufacturer root, PEM.</param>
    /// <param name="words">Approvals by admins. Empty if the cluster's setting auto-join is on.</param>
    /// <returns>The admission for <see cref="JoinAsync"/>.</returns>
    public async Task<ReadOnlyMemory<byte>> AdmitHsmAsync(
        ReadOnlyMemory<byte> application,
        string ownerRoot,
        string manufacturerRoot,
        WireAdminWord[] words,
        CancellationToken cancel = default
    ) => (await CallAsync<AdmitHsmRequest, AdmitHsmReply>(new(application, ownerRoot, manufacturerRoot, words), cancel).ConfigureAwait(false)).Admission;

    /// <summary>Like <see cref="AdmitHsmAsync"/>, for an HSM on another machine that got its hardware certificates after it had applied.</summary>
    /// <param name="application">From <see cref="RequestMembershipAsync"/>.</param>
    /// <param name="ownerCertificate">The new HSM's owner certificate for <see cref="InstallIdentityAsync"/>, PEM.</param>
    /// <param name="manufacturerCertificate">The new HSM's manufacturer certificate, PEM.</param>
    /// <param name="ownerRoot">The ceremony's owner root, PEM.</param>
    /// <param name="manufacturerRoot">The ceremony's manufacturer root, PEM.</param>
    /// <param name="words">Approvals by admins. Empty if the cluster's setting auto-join is on.</param>
    /// <returns>The admission for <see cref="JoinAsync"/>.</returns>
    public async Task<ReadOnlyMemory<byte>> AdmitRemoteHsmAsync(
        ReadOnlyMemory<byte> application,
        string ownerCertificate,
        string manufacturerCertificate,
        string ownerRoot,
        string manufacturerRoot,
        WireAdminWord[] words,
        CancellationToken cancel = default
    )
    {
        var request = new AdmitRemoteHsmRequest(application, ownerCertificate, manufacturerCertificate, ownerRoot, manufacturerRoot, words);
        return (await CallAsync<AdmitRemoteHsmRequest, AdmitRemoteHsmReply>(request, cancel).ConfigureAwait(false)).Admission;
    }

    /// <summary>Makes the admitted HSM open the cluster's store and start to serve.</summary>
    public Task JoinAsync(ReadOnlyMemory<byte> admission, CancellationToken cancel = default) =>
        CallAsync<JoinRequest, JoinReply>(new(admission), cancel, BackupWithin);

    /// <summary>
    /// The first step to remove an HSM: this member, which stays, allows the other one to leave. Then call <see cref="EraseAsync"/> at the
    /// leaving HSM and <see cref="WithdrawHsmAsync"/> at this one. Can be repeated.
    /// </summary>
    /// <param name="hsm">Id of the HSM that leaves.</param>
    /// <param name="words">Approvals by admins. Empty if the cluster's setting auto-join is on.</param>
    /// <exception cref="HsmRefusedException">Nothing has changed. <see cref="Status.LastHsm"/> or <see cref="Status.LastHolder"/>: no other
    /// HSM would have the keys of the cluster or of its KMS.</exception>
    public Task ReleaseHsmAsync(string hsm, WireAdminWord[] words, CancellationToken cancel = default) =>
        CallAsync<ReleaseHsmRequest, ReleaseHsmReply>(new(hsm, words), cancel);

    /// <summary>
    /// Destroys the HSM's keys and returns a receipt for <see cref="WithdrawHsmAsync"/>. Refused for the same reasons as
    /// <see cref="ReleaseHsmAsync"/>, and if no HSM that stays answers.
    /// </summary>
    /// <param name="hsm">Id of this HSM.</param>
    public async Task<ReadOnlyMemory<byte>> EraseAsync(string hsm, CancellationToken cancel = default) =>
        (await CallAsync<EraseRequest, EraseReply>(new(hsm), cancel).ConfigureAwait(false)).Receipt;

    /// <summary>Makes this member remove another HSM from the cluster.</summary>
    /// <param name="hsm">Id of the other HSM.</param>
    /// <param name="receipt">From <see cref="EraseAsync"/>. Null if the HSM is lost.</param>
    /// <param name="words">Approvals by admins.</param>
    /// <returns>The cluster's new epoch.</returns>
    public async Task<ulong> WithdrawHsmAsync(string hsm, ReadOnlyMemory<byte>? receipt, WireAdminWord[] words, CancellationToken cancel = default) =>
        (await CallAsync<WithdrawHsmRequest, WithdrawHsmReply>(new(hsm, receipt, words), cancel).ConfigureAwait(false)).Epoch;

    /// <summary>Checks the admins' approvals of a repair of the KMS, and returns a proof for the KMS.</summary>
    /// <param name="statement">The repair, in one line. Second factors sign its SHA-256.</param>
    /// <param name="words">Approvals by admins.</param>
    public async Task<ReadOnlyMemory<byte>> ApproveRepairAsync(string statement, WireAdminWord[] words, CancellationToken cancel = default) =>
        (await CallAsync<ApproveRepairRequest, ApproveRepairReply>(new(statement, words), cancel).ConfigureAwait(false)).Approval;

    /// <summary>Installs a new certificate of the cluster, also after the present one has expired. See RenewCertificate in docs/reference/protocol.md.</summary>
    public Task RenewCertificateAsync(string certificatePem, string trustAnchorPem, WireAdminWord[] words, CancellationToken cancel = default) =>
        CallAsync<RenewCertificateRequest, RenewCertificateReply>(new(certificatePem, trustAnchorPem, words), cancel);

    /// <summary>Registers or replaces a CA for client certificates, and returns its reference.</summary>
    /// <remarks>Also works if no client has a valid certificate. With <c>replaces</c> = 0, no CA is replaced.</remarks>
    public async Task<ulong> RenewTrustAnchorAsync(string certificatesPem, ulong replaces, WireAdminWord[] words, CancellationToken cancel = default) =>
        (await CallAsync<RenewTrustAnchorRequest, RenewTrustAnchorReply>(new(certificatesPem, replaces, words), cancel).ConfigureAwait(false)).Reference;

    /// <summary>Installs new hardware certificates from the same roots. All four are PEM.</summary>
    public Task RenewIdentityAsync(string owner, string manufacturer, string ownerRoot, string manufacturerRoot, CancellationToken cancel = default) =>
        CallAsync<RenewIdentityRequest, RenewIdentityReply>(new(owner, manufacturer, ownerRoot, manufacturerRoot), cancel);

    /// <summary>Returns one page of the settings that the cluster's machines share. See ReadSharedRecords in docs/reference/protocol.md.</summary>
    public Task<ReadSharedRecordsReply> ReadSharedRecordsAsync(ulong known, string after, CancellationToken cancel = default) =>
        CallAsync<ReadSharedRecordsRequest, ReadSharedRecordsReply>(new(known, after), cancel, DescribeWithin);

    /// <summary>Writes a shared setting if the settings still have this version.</summary>
    /// <returns>The new version, or 0 if the settings have another version and nothing was written.</returns>
    public async Task<ulong> WriteSharedRecordAsync(ulong version, WireSharedRecord record, CancellationToken cancel = default) =>
        (await CallAsync<WriteSharedRecordRequest, WriteSharedRecordReply>(new(version, record), cancel).ConfigureAwait(false)).Version;

    /// <summary>Authenticates a backup that this HSM has made, and returns how new it is.</summary>
    public Task<InspectBackupReply> InspectBackupAsync(string path, CancellationToken cancel = default) =>
        CallAsync<InspectBackupRequest, InspectBackupReply>(new(path, default, RootKeyFile: ""), cancel, BackupWithin);

    /// <summary>Counts the cluster's keys that were created or changed after the commit with this sequence.</summary>
    public async Task<ulong> CountNewKeysAsync(ulong sequence, CancellationToken cancel = default) =>
        (await CallAsync<CountNewKeysRequest, CountNewKeysReply>(new(sequence), cancel, DescribeWithin).ConfigureAwait(false)).Keys;

    /// <summary>Returns the heads of a backup that this HSM has made, for <see cref="CompareBackupsAsync"/>.</summary>
    public Task<ProveBackupReply> ProveBackupAsync(string path, CancellationToken cancel = default) =>
        CallAsync<ProveBackupRequest, ProveBackupReply>(new(path), cancel, BackupWithin);

    /// <summary>Has the HSM sign the head in a backup's proof. See SignBackup in docs/reference/protocol.md.</summary>
    public Task<SignBackupReply> SignBackupAsync(ReadOnlyMemory<byte> proof, CancellationToken cancel = default) =>
        CallAsync<SignBackupRequest, SignBackupReply>(new(proof), cancel, BackupWithin);

    /// <summary>Tells the HSM about the newest backups, so that it can detect a rolled-back store.</summary>
    /// <remarks>The HSM stops if an authentic backup has a commit that the store lacks.</remarks>
    public Task<CompareBackupsReply> CompareBackupsAsync(WireBackupProof[] backups, CancellationToken cancel = default) =>
        CallAsync<CompareBackupsRequest, CompareBackupsReply>(new(backups), cancel, DescribeWithin);

    /// <summary>Backs up one side of a forked history, instead of the store that the HSM serves.</summary>
    public Task<BackupCopyReply> BackupCopyAsync(BackupCopyRequest request, CancellationToken cancel = default) =>
        CallAsync<BackupCopyRequest, BackupCopyReply>(request, cancel, BackupWithin);

    /// <summary>Makes a restored cluster skip the epochs up to this one, because other backups use them.</summary>
    public Task SkipEpochsAsync(ulong last, CancellationToken cancel = default) => CallAsync<SkipEpochsRequest, SkipEpochsReply>(new(last), cancel);

    /// <summary>Makes the HSM restart into the installed program without being sealed.</summary>
    /// <returns>Why it can't, or null.</returns>
    public async Task<string?> RestartAsync(string program, bool checkOnly, CancellationToken cancel = default)
    {
        var reply = await CallAsync<RestartRequest, RestartReply>(new(program, checkOnly), cancel).ConfigureAwait(false);
        return reply.Obstacle == "" ? null : reply.Obstacle;
    }

    /// <summary>Makes the HSM check the approvals of a job, and do its part.</summary>
    public Task RunJobAsync(RunJobRequest request, CancellationToken cancel = default) => CallAsync<RunJobRequest, RunJobReply>(request, cancel);

    /// <summary>Finds or creates the approval request for some operations.</summary>
    /// <returns>Null if there is none and <paramref name="request"/> does not ask to create it.</returns>
    public async Task<WirePendingRequest?> OpenRequestAsync(OpenRequestRequest request, CancellationToken cancel = default)
    {
        var reply = await CallAsync<OpenRequestRequest, OpenRequestReply>(request, cancel).ConfigureAwait(false);
        return reply.Requests is [var found] ? found : null;
    }

    /// <summary>Checks admins' passwords before a procedure changes anything. Permits nothing.</summary>
    /// <param name="words">The admins' credentials. Admins with a second factor are skipped.</param>
    /// <param name="copy">Path of a SQLite copy of the store, or empty. Used only if the HSM does not serve.</param>
    public Task CheckAdminsAsync(WireAdminWord[] words, string copy, CancellationToken cancel = default) =>
        CallAsync<CheckAdminsRequest, CheckAdminsReply>(new(words, copy), cancel);

    /// <summary>Approves an open request with the credentials of as many admins as it needs.</summary>
    public Task ApproveWithPasswordsAsync(string id, WireAdminWord[] words, string answer, CancellationToken cancel = default) =>
        CallAsync<ApproveWithPasswordsRequest, ApproveWithPasswordsReply>(new(id, words, answer), cancel);

    /// <summary>Has the HSM record and sign a checkpoint of a trail.</summary>
    public Task<AnchorTrailReply> AnchorTrailAsync(AnchorTrailRequest request, CancellationToken cancel = default) =>
        CallAsync<AnchorTrailRequest, AnchorTrailReply>(request, cancel);

    /// <summary>Lists the newest signed checkpoint of each trail.</summary>
    public Task<ListTrailsReply> ListTrailsAsync(CancellationToken cancel = default) => CallAsync<ListTrailsRequest, ListTrailsReply>(new(), cancel);

    /// <summary>Returns the times at which the former HSMs left the cluster.</summary>
    public Task<ListDeparturesReply> ListDeparturesAsync(CancellationToken cancel = default) =>
        CallAsync<ListDeparturesRequest, ListDeparturesReply>(new(), cancel);

    /// <summary>Asks whether the user who has signed a query may read the logs.</summary>
    /// <param name="request">From <see cref="HsmClient.SignReading"/>.</param>
    public Task<PermitReadingReply> PermitReadingAsync(PermitReadingRequest request, CancellationToken cancel = default) =>
        CallAsync<PermitReadingRequest, PermitReadingReply>(request, cancel);

    /// <summary>Enrols a KMS server. An empty public key withdraws the server, and orders a new metadata key.</summary>
    /// <returns>The oldest epoch that is safe: its metadata key is unknown to all withdrawn servers.</returns>
    public async Task<ulong> ChangeKmsServerAsync(string name, ReadOnlyMemory<byte> publicKey, WireAdminWord[] words, CancellationToken cancel = default) =>
        (await CallAsync<ChangeKmsServerRequest, ChangeKmsServerReply>(new(name, publicKey, words), cancel).ConfigureAwait(false)).Epoch;

    /// <summary>Closes the connection.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        if (_connection is { } connection)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<TReply> CallAsync<TRequest, TReply>(TRequest request, CancellationToken cancel, TimeSpan? within = null)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var connection = await ConnectAsync(cancel).ConfigureAwait(false);
        return await connection.CallAsync<TRequest, TReply>(Interlocked.Increment(ref _lastId), request, within ?? AnswerWithin, cancel).ConfigureAwait(false);
    }

    private async Task<Connection> ConnectAsync(CancellationToken cancel)
    {
        await _connecting.WaitAsync(cancel).ConfigureAwait(false);
        using var releasedOnExit = new EnteredSemaphore(_connecting);
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (_connection is { IsOpen: true } open)
        {
            return open;
        }

        if (_connection is { } broken)
        {
            _connection = null;
            await broken.DisposeAsync().ConfigureAwait(false);
        }

        Socket socket;
        try
        {
            socket = await UnixSocketClient.ConnectAsync(socketPath, cancel).ConfigureAwait(false);
        }
        catch (SocketException e)
        {
            var cause = File.Exists(socketPath) ? e.Message : "it is not running or is still starting";
            throw new HsmUnreachableException($"no HSM answers at {socketPath}: {cause}", mayHaveTakenEffect: false, e);
        }

        // This channel has no Hello and no position. Each request names the client's version in place of the epoch.
        var version = new SeenPosition();
        version.Advance(epoch: ProtocolLimits.Versions[^1], sequence: 0);
        return _connection = new Connection(new NetworkStream(socket, ownsSocket: true), socketPath, version);
    }
}
