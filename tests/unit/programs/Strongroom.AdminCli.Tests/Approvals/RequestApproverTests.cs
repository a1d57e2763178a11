using Strongroom.AdminCli.Approvals;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Approvals;

public sealed class RequestApproverTests
{
    private static readonly WirePendingRequest Request = new(7, "id", 1, "an act", "", "", "", 0, false);

    [Fact]
    public async Task Approval_that_is_gone_is_explained()
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RunAsync("Quorum approval is required"));

        Assert.StartsWith("Request 7 no longer permits this change.", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("there is no such user")]
    [InlineData("Quorum approval is required: request 8 (code 1234-5678-9012) now waits for 2 more admin(s)")]
    public async Task Other_refusals_of_an_approved_operation_are_passed_on(string cause) =>
        Assert.Equal(cause, (await Assert.ThrowsAsync<HsmRefusedException>(() => RunAsync(cause))).Cause);

    private static Task RunAsync(string cause) => RequestApprover.RunApprovedAsync(Request, () => throw new HsmRefusedException("DeleteUser", 0x200, cause));
}
