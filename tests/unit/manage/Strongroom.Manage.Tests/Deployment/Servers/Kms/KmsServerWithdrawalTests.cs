using Strongroom.Deployment.Servers.Kms;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class KmsServerWithdrawalTests
{
    [Theory]
    [InlineData(3UL, false, false)]
    [InlineData(2UL, false, true)]
    [InlineData(2UL, true, true)]
    public async Task Rotation_is_advised_only_when_the_HSM_has_ordered_none(ulong after, bool isOld, bool isAdvised)
    {
        await using var site = new ScriptedServingHsm();
        var ordered = 2UL;
        site.Hsm.On((GetKmsRotationRequest _) => new GetKmsRotationReply(ordered, 2, 0));
        site.Hsm.On<WithdrawKmsServerRequest, WithdrawKmsServerReply>(_ =>
        {
            ordered = after;
            return new();
        });
        if (isOld)
        {
            site.Hsm.Refuse(Function.GetKmsRotation, Ckr.FunctionNotSupported, "unknown function");
        }

        var withdrawal = new KmsServerWithdrawal(site.Layout, site.Admin, site.ApproveAsync, site.Folder);
        await withdrawal.RunAsync("kms-b", TestContext.Current.CancellationToken);

        Assert.StartsWith("approve WithdrawKmsServer kms-b", site.Calls, StringComparison.Ordinal);
        Assert.Equal(isAdvised, site.Printed.Contains("kms rotate", StringComparison.Ordinal));
    }
}
