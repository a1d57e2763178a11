using Strongroom.Hsm.Audit;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class RedirectionTests
{
    private const Rv AskAnother = (Rv)Status.Behind;

    [Fact]
    public void Approvals_use_the_admins_part_of_a_full_log() => Assert.Equal(RoomClaim.Admin, RoomClaims.Of(Functions.Find(Function.ApproveRequest)!));

    [Theory]
    [InlineData(Function.Login, true, AskAnother)]
    [InlineData(Function.GenerateKey, true, AskAnother)]
    [InlineData(Function.DestroyObject, true, AskAnother)]
    [InlineData(Function.Login, false, Rv.DeviceError)]
    [InlineData(Function.SetPin, true, Rv.DeviceError)]
    public void Repeatable_request_goes_to_another_HSM_when_the_store_does_not_answer(Function function, bool hasOthers, Rv expected) =>
        Assert.Equal(expected, Create(hasOthers).Apply(Refusals.StoreBusy, function).Rv);

    [Fact]
    public void Change_that_may_have_been_made_is_not_redirected() =>
        Assert.Same(Refusals.CommitUnknown, Create().Apply(Refusals.CommitUnknown, Function.DestroyObject));

    [Theory]
    [InlineData(true, true, AskAnother)]
    [InlineData(true, false, Rv.DeviceMemory)]
    [InlineData(false, true, Rv.DeviceMemory)]
    public void Full_log_redirects_only_when_another_HSM_may_have_space(bool hasOthers, bool mayOthersLog, Rv expected) =>
        Assert.Equal(Refusals.AuditFull with { Rv = expected }, Create(hasOthers, mayOthersLog).Apply(Refusals.AuditFull, Function.Perform));

    [Fact]
    public void Full_log_redirects_Echo_only_if_another_HSM_may_have_space()
    {
        Assert.NotNull(Create().RedirectEcho());
        Assert.Null(Create(mayOthersLog: false).RedirectEcho());
    }

    [Theory]
    [InlineData(Function.Login, false)]
    [InlineData(Function.LoginWithMfa, false)]
    [InlineData(Function.ListAudit, false)]
    [InlineData(Function.GetHealth, false)]
    [InlineData(Function.ListHsms, false)]
    [InlineData(Function.DestroyObject, true)]
    [InlineData(Function.GetAttributes, true)]
    [InlineData(Function.SealData, true)]
    public void Only_changes_and_uses_of_keys_need_room_in_the_log(Function function, bool needsRoom) =>
        Assert.Equal(needsRoom, RoomClaims.Of(Functions.Find(function)!) is not null);

    [Fact]
    public void Limit_of_one_HSM_redirects_a_request_twice_and_then_refuses_it()
    {
        var (redirection, caller, request) = (Create(), new CallingInstance(default, new Budget()), 0UL);
        foreach (var cause in (Cause[])[KeyRefusals.ArenaFull, Refusals.TooManyQuorumTokens, Refusals.StateDiskFull])
        {
            Assert.Equal([AskAnother, AskAnother, cause.Rv], Answers(cause, Function.Perform));
            Assert.DoesNotContain(AskAnother, Answers(cause, Function.Finish));
        }

        Assert.DoesNotContain(AskAnother, Answers(Refusals.StoreFull, Function.GenerateKey));

        Rv[] Answers(Cause cause, Function function) => [.. Enumerable.Repeat(++request, 3).Select(id => redirection.Apply(cause, function, caller, id).Rv)];
    }

    private static Redirection Create(bool hasOthers = true, bool mayOthersLog = true) => new(() => hasOthers, () => mayOthersLog);
}
