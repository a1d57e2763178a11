using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Sessions;

public sealed class SweeperTests
{
    [Fact]
    public async Task Sweep_destroys_only_the_session_keys_of_instances_that_have_left()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        (TestInstance leaving, TestInstance staying) = (await hsm.UserAsync("alice"), await hsm.UserAsync("alice"));
        RawAttribute encrypts = AttributeType.Encrypt.Is(true);
        ObjectHandle stored = await hsm.AesAsync(leaving, encrypts, AttributeType.Token.Is(true));
        ObjectHandle kept = await hsm.AesAsync(staying, encrypts);
        await hsm.AesAsync(leaving, encrypts);
        Assert.Equal(2, hsm.Find(leaving).Count);
        hsm.Module.Logins.Detach(leaving.Caller);

        // The sweeper's timer starts in the background, so one step of the clock may come too early for it.
        await Waiting.UntilAsync(() =>
        {
            hsm.Clock.Advance(SessionLimits.Linger / 6);
            return leaving.Caller.Objects.Count == 0;
        });

        Assert.Equal([stored, kept], hsm.Find(staying).OrderBy(handle => handle != stored));
        Assert.All([stored, kept], key => Assert.True(hsm.Perform(staying, Use.Encrypt, TestCalls.AesCbcPad, key, [1]).IsOk));
    }

    [Fact]
    public async Task Session_keys_are_kept_for_a_day_when_the_HSM_has_ended_the_connection()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance idle = await hsm.UserAsync("alice");
        await hsm.AesAsync(idle, AttributeType.Encrypt.Is(true));
        hsm.Module.Logins.Detach(idle.Caller, isCutOff: true);

        hsm.Clock.Advance(TimeSpan.FromHours(23));
        hsm.Module.Parts.Instances.Sweep();
        Assert.Equal(1, idle.Caller.Objects.Count);

        hsm.Clock.Advance(TimeSpan.FromHours(1));
        hsm.Module.Parts.Instances.Sweep();
        await Waiting.UntilAsync(() => idle.Caller.Objects.Count == 0);
    }
}
