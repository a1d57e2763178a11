using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class KmsServerWithdrawalTests
{
    [Theory]
    [InlineData(3UL, false)]
    [InlineData(2UL, true)]
    public async Task Rotation_is_advised_only_when_the_HSM_has_ordered_none(ulong after, bool isAdvised)
    {
        await using var site = new ScriptedServingHsm();
        var ordered = 1UL;

        // A rotation that is ordered while admins sign still gives the withdrawn server its key.
        site.Meanwhile = () => ordered = 2;
        site.Hsm.On((GetKmsRotationRequest _) => new GetKmsRotationReply(ordered, 2, 0));
        site.Hsm.On<WithdrawKmsServerRequest, WithdrawKmsServerReply>(_ =>
        {
            ordered = after;
            return new();
        });

        var withdrawal = new KmsServerWithdrawal(site.Layout, site.Admin, site.ApproveAsync, site.Folder);
        await withdrawal.RunAsync("kms-b", TestContext.Current.CancellationToken);

        Assert.StartsWith("approve WithdrawKmsServer kms-b", site.Calls, StringComparison.Ordinal);
        Assert.Equal(isAdvised, site.Printed.Contains("kms rotate", StringComparison.Ordinal));
        Assert.Equal(!isAdvised, site.Printed.Contains("The other servers replace the key", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("kms-own", true)]
    [InlineData("kms-b", false)]
    public async Task Named_server_is_withdrawn_and_only_the_own_one_is_told_how_to_enrol(string server, bool isOwn)
    {
        await using var site = new ScriptedServingHsm();
        var files = new KmsFiles(site.Layout);
        Directory.CreateDirectory(files.Folder);
        files.Write(new(KmsRecord.CurrentFormat, site.Cluster.Cluster, "kms-own"));
        site.Hsm.On((GetKmsRotationRequest _) => new GetKmsRotationReply(2, 2, 0));
        site.Note((WithdrawKmsServerRequest asked) => $"withdraw {asked.Name}", new WithdrawKmsServerReply());
        var withdrawal = new KmsServerWithdrawal(site.Layout, site.Admin, site.ApproveAsync, site.Folder);

        await withdrawal.RunAsync(server, TestContext.Current.CancellationToken);

        var command = OwnCommand.In(site.Layout, "kms enable", "--cluster", site.Cluster.Cluster);
        Assert.Equal($"approve WithdrawKmsServer {server}; withdraw {server}", site.Calls);
        Assert.Equal(isOwn, site.Printed.Contains(command, StringComparison.Ordinal));
    }
}
