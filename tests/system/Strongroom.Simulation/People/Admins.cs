using System.Globalization;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Simulation.People;

/// <summary>The cluster's three admins, who give their passwords and sign approvals.</summary>
internal sealed class Admins(Site site)
{
    public const string Quorum = $"{Model.Cluster}/quorum";

    public static readonly string[] Names = ["admin", "alice", "bob"];

    private readonly Dictionary<string, byte[]> _keys = [];
    private int _logins;

    /// <summary>A new array each time, because the commands clear it.</summary>
    public static byte[] Password => "a password"u8.ToArray();

    /// <summary>If set, one admin fewer than the quorum takes part in each act.</summary>
    public bool AreTooFew { get; set; }

    public WireAdminWord[] Credentials => [.. Taking(QuorumService.Cluster).Select(name => new WireAdminWord(name, Password, null))];

    public void CreateKeys()
    {
        foreach (var name in Names)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            PrivateFile.Write(Path.Combine(Site.Safe, $"{name}.key"), key.ExportPkcs8PrivateKeyPem());
            _keys[name] = key.ExportPkcs8PrivateKey();
        }
    }

    public Task<HsmClient> LoginAsync() => LoginAsync(Names[Interlocked.Increment(ref _logins) % Names.Length]);

    public async Task ChangeAsync(ApprovedChange change, Func<HsmClient, Task> act)
    {
        await using var admin = await LoginAsync();
        await ApproveAsync(admin, change, () => act(admin));
    }

    /// <param name="name">The admin who acts. Null: the next one.</param>
    public async Task ChangeAsync(QuorumService service, Func<HsmClient, Task> act, string? name = null)
    {
        await using var admin = await (name is null ? LoginAsync() : LoginAsync(name));
        await SignAsync(admin, service, () => admin.GenerateQuorumTokenAsync(service, key: null));
        await act(admin);
    }

    public async Task ApproveAsync(HsmClient admin, ApprovedChange change, Func<Task> act)
    {
        var service = change.Role is null ? QuorumService.Cluster : QuorumService.User;
        await SignAsync(admin, service, () => admin.GenerateQuorumTokenAsync(change.Operation, change.Target, change.Role));
        await act();
    }

    /// <summary>Runs a command that opens a request, approves that on the given machine, and repeats the command.</summary>
    public async Task RunApprovedAsync(Host member, Func<Task> command, CancellationToken cancel)
    {
        try
        {
            await command();
        }
        catch (RefusalException refused)
        {
            Transcript.Add(refused.Message);
            if (!await ApproveRequestsAsync(member, cancel))
            {
                throw;
            }

            await command();
        }
    }

    // Does what `strongroom approve` does for each request, until it has enough approvals. Returns whether a request was waiting.
    private async Task<bool> ApproveRequestsAsync(Host member, CancellationToken cancel)
    {
        site.Here = member;
        await using var client = await site.Clusters.ConnectAsync(site.Cluster, cancel);
        var requests = (await client.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), cancel)).Requests;
        foreach (var listed in requests)
        {
            var request = listed;
            foreach (var name in Names.TakeWhile(_ => PendingRequests.DescribeWait(request) is not null))
            {
                using var key = ApprovalKey.FromPkcs8(_keys[name]);
                var certificates = request is { Question: not "", Answer: "" }
                    ? HsmCertificates.Issue(new CeremonyRoots(Site.Safe), request.Question, [], DateTimeOffset.UtcNow)
                    : null;
                request = await RequestApproval.ApproveAsync(client, site.ClusterId, request, name, key, certificates?.Text ?? "", cancel);
            }
        }

        return requests.Any(request => PendingRequests.DescribeWait(request) is not null);
    }

    private Task<HsmClient> LoginAsync(string name) =>
        UserLogin.LoginAsync(site.Clusters, site.Cluster, Role.Admin, name, [Password], Task.FromResult, CancellationToken.None);

    private async Task SignAsync(HsmClient admin, QuorumService service, Func<Task<ReadOnlyMemory<byte>>> generate)
    {
        // An act that has failed leaves its token, and each admin can have only one.
        await admin.DeleteQuorumTokensAsync(all: false);
        var request = await generate();
        try
        {
            await admin.ApproveQuorumTokenAsync(request, [.. Taking(service).Select(Approval)]);
        }
        catch (HsmRefusedException) when (AreTooFew)
        {
            // They try the act anyway.
        }

        WireApproval Approval(string name)
        {
            using var key = ApprovalKey.FromPkcs8(_keys[name]);
            return new(name, (ulong)Role.Admin, key.Sign(SHA256.HashData(request.Span)));
        }
    }

    // The stories change only the quorum of the service "cluster".
    private string[] Taking(QuorumService service) =>
        !AreTooFew
            ? Names
            : Names[..(service == QuorumService.Cluster ? site.Model.Facts[Quorum].Min(value => int.Parse(value, CultureInfo.InvariantCulture)) - 1 : 1)];
}
