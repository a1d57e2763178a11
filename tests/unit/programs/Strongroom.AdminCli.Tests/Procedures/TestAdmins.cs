using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>The two admins of a <see cref="TestSite"/>. Both must approve each change.</summary>
/// <param name="safe">The folder with their keys and the CAs. Nothing in it has a passphrase, because checking one takes long.</param>
internal sealed class TestAdmins(string safe)
{
    public static string[] Names => ["admin", "alice"];

    public static byte[] Password => "a password"u8.ToArray();

    public static WireAdminWord[] Credentials => [.. Names.Select(name => new WireAdminWord(name, Password, null))];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static Task<HsmClient> LoginAsync(TestMachine machine) =>
        UserLogin.LoginAsync(new(machine.Layout), machine.Cluster, Role.Admin, Names[0], [Password], Task.FromResult, Cancel);

    public void CreateKeys()
    {
        new CeremonyRoots(safe).Create("Example", [], DateTimeOffset.UtcNow);
        QuickAuthority.Create(new(safe));
        foreach (var name in Names)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            PrivateFile.Write(Path.Combine(safe, $"{name}.key"), key.ExportPkcs8PrivateKeyPem());
        }
    }

    /// <summary>Runs a command. Whenever it ends because its request waits, the admins approve that at <paramref name="machine"/>, and repeat it.</summary>
    public async Task RunApprovedAsync(TestMachine machine, Func<Task> command)
    {
        while (true)
        {
            try
            {
                await command();
                return;
            }
            catch (Exception refused) when (refused is RefusalException or HsmRefusedException)
            {
                if (!await ApproveRequestsAsync(machine))
                {
                    throw;
                }
            }
        }
    }

    /// <summary>Makes a change in the login of the first admin, with an approved request.</summary>
    public async Task ApproveAsync(TestMachine machine, ApprovedChange change, Func<Task> operation)
    {
        await new PendingRequests(machine.Layout, machine.Cluster).OpenAsync(change.OperationTextOf(Names[0]), "", QuorumService.Cluster, Cancel);
        await ApproveRequestsAsync(machine);
        await operation();
    }

    // Returns false if no request has waited.
    private async Task<bool> ApproveRequestsAsync(TestMachine machine)
    {
        await using var client = await machine.ConnectAsync();
        var open = (await client.CallAsync<ListRequestsRequest, ListRequestsReply>(new(), Cancel)).Requests;
        var waiting = Array.FindAll(open, request => PendingRequests.DescribeWait(request) is not null);
        foreach (var request in waiting)
        {
            var answer = await AnswerAsync(client, request);
            foreach (var name in Names)
            {
                using var key = ApprovalKeyFile.Open(Path.Combine(safe, $"{name}.key"));
                await RequestApproval.ApproveAsync(client, machine.Cluster.Cluster, request, name, key, name == Names[0] ? answer : "", Cancel);
            }
        }

        return waiting is not [];
    }

    private async Task<string> AnswerAsync(HsmClient client, WirePendingRequest request)
    {
        if (request.Question is "")
        {
            return "";
        }

        if (RenewalRequest.Find(request) is not { } renewal)
        {
            return HsmCertificates.Issue(new CeremonyRoots(safe), request.Question, [], DateTimeOffset.UtcNow).Text;
        }

        var trust = await client.CallAsync<GetClusterTrustRequest, GetClusterTrustReply>(new(), Cancel);
        return renewal.Answer(request.Question, trust.Key, new(safe), new(safe), [], DateTimeOffset.UtcNow);
    }
}
