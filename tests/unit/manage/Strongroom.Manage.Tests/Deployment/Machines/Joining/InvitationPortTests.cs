using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.Manage.Tests.Deployment.Machines.Joining;

[Collection(nameof(ScriptedClusters))]
public sealed class InvitationPortTests(TestHsm hsm)
{
    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Invitation_is_printed_only_when_this_machine_answers()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        var invitation = new Invitation(cluster.Layout, cluster.List, _clock);

        var command = await invitation.CreateAsync(TimeSpan.FromHours(3), Cancel).WaitAsync(Waiting.Limit, Cancel);

        Assert.StartsWith($"strongroom join {cluster.All[0].Address} --zone ZONE --token ", command);
        Assert.Equal(_clock.Now.AddHours(3), JoinToken.Parse(command.Split(' ')[^1]).Expires);

        cluster.Report("a", null);
        var silent = invitation.CreateAsync(TimeSpan.FromHours(1), Cancel);
        _clock.Advance(TimeSpan.FromSeconds(31));
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => silent.WaitAsync(Waiting.Limit, Cancel));
        Assert.StartsWith("This machine does not answer on port", refusal.Message);
    }

    [Fact]
    public async Task Offer_is_refused_when_a_port_of_the_new_machine_is_closed()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader voter");
        cluster.List.Delete(cluster.All[1]);
        var token = JoinToken.Create(cluster.Folder.Cluster.Id, cluster.List.Files, _clock.Now.AddHours(1)).Text;
        var question = new JoinQuestion(token, InstalledPrograms.Version, _clock.Now, "b", cluster.All[1].Address, [MachinePort.Port, 2380, 1]);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            new Invitation(cluster.Layout, cluster.List, _clock).OfferAsync(question, IPAddress.Loopback, Cancel)
        );

        Assert.Equal("a can't reach this machine on port 2380.", refusal.Message);
    }

    [Fact]
    public async Task Invitation_asks_for_an_external_key_when_the_cluster_has_one()
    {
        await using var cluster = new ScriptedCluster(hsm, "leader");
        cluster.Folder.AddHsm(root: "pkcs11");

        var invitation = new Invitation(cluster.Layout, cluster.List, _clock);
        var command = await invitation.CreateAsync(TimeSpan.FromHours(1), Cancel).WaitAsync(Waiting.Limit, Cancel);

        Assert.Contains(" --zone ZONE --external-key KEY --external-key-env FILE --token ", command);
    }
}
