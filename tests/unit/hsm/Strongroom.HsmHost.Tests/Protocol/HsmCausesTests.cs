using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Hsm.Outcomes;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The client recognizes the texts that the HSM really sends.</summary>
public sealed class HsmCausesTests
{
    [Fact]
    public void Refusals_about_approvals_have_their_reasons()
    {
        Assert.Equal(RefusalReason.ApprovalNeeded, ReasonOf(Refusals.QuorumNeeded));
        Assert.Equal(RefusalReason.TooFewAdmins, ReasonOf(AdminRefusals.TooFew(2)));
        Assert.Equal(RefusalReason.TooFewAdmins, ReasonOf(AdminRefusals.TooFewToAccept(2)));
        Assert.Equal(RefusalReason.Other, ReasonOf(Refusals.PinWrong));
    }

    [Fact]
    public void Operation_of_a_login_keeps_its_released_reason_when_it_opens_a_request()
    {
        var cause = AdminRefusals.Requested(AdminRefusals.RequestWaits(3, "an act", 2));

        Assert.Equal((RefusalReason.ApprovalNeeded, OperationTexts.Code("an act")), (ReasonOf(cause), HsmCauses.RequestCodeOf(cause.Text)));
        Assert.DoesNotContain(") waits", cause.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Pending_request_has_its_code()
    {
        var cause = AdminRefusals.RequestWaits(3, "an act", 2);

        Assert.Equal(RefusalReason.ApprovalPending, ReasonOf(cause));
        Assert.Equal(OperationTexts.Code("an act"), HsmCauses.RequestCodeOf(cause.Text));
    }

    [Fact]
    public void Missing_second_factor_has_its_admin_and_statement()
    {
        var cause = AdminRefusals.SecondFactorMissing("bob", "a different admin's act");

        Assert.Equal(RefusalReason.SecondFactorMissing, ReasonOf(cause));
        Assert.Equal(("bob", "a different admin's act"), HsmCauses.MissingSignatureOf(cause.Text));
    }

    private static RefusalReason ReasonOf(Cause cause) => new HsmRefusedException("Test", (ulong)cause.Rv, cause.Text).Reason;
}
