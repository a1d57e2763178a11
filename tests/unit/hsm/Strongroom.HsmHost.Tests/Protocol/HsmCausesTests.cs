using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Hsm.Outcomes;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The client finds the same reason in the code of a refusal as in its text, which is all that version 4 has.</summary>
public sealed class HsmCausesTests
{
    [Fact]
    public void Refusals_about_approvals_have_their_reasons()
    {
        Assert.Equal(RefusalReason.ApprovalNeeded, ReasonOf(Refusals.QuorumNeeded));
        Assert.Equal(RefusalReason.TooFewAdmins, ReasonOf(AdminRefusals.TooFew(2)));
        Assert.Equal(RefusalReason.TooFewAdmins, ReasonOf(AdminRefusals.TooFewToAccept(2)));
        Assert.Equal(RefusalReason.ApprovalNeeded, ReasonOf(Refusals.QuorumNeededToDestroy));
        Assert.Equal(RefusalReason.ApprovalNeeded, ReasonOf(AdminRefusals.NotRequested(Refusals.StoreFull)));
        Assert.Equal(RefusalReason.Other, ReasonOf(Refusals.PinWrong));
    }

    [Fact]
    public void Operation_of_a_login_keeps_its_reason_when_it_opens_a_request()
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

    [Fact]
    public void HSM_protocol_and_client_have_the_same_codes()
    {
        Assert.Equal(
            Enum.GetValues<RefusalCode>().Select(code => (code.ToString(), (int)code)),
            Enum.GetValues<CauseCode>().Select(code => (code.ToString(), (int)code))
        );
        Assert.All(Enum.GetValues<RefusalCode>(), code => Assert.Equal(code.ToString(), ReasonOf(code).ToString()));
        Assert.Equal(RefusalReason.Other, ReasonOf((RefusalCode)1000));
    }

    private static RefusalReason ReasonOf(RefusalCode code) => HsmCauses.ReasonOf(code, Refusals.QuorumNeeded.Text);

    private static RefusalReason ReasonOf(Cause cause)
    {
        var fromText = new HsmRefusedException("Test", (ulong)cause.Rv, cause.Text).Reason;
        Assert.Equal(fromText, ReasonOf((RefusalCode)cause.Code));
        return fromText;
    }
}
