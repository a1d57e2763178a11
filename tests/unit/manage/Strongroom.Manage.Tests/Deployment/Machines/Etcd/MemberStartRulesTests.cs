using Strongroom.Deployment.Machines.Etcd.Pods;

namespace Strongroom.Manage.Tests.Deployment.Machines.Etcd;

public sealed class MemberStartRulesTests
{
    [Theory]
    [InlineData("Started Unknown Unknown", null, "StartWithData")]
    [InlineData("Started Empty Empty", null, "StartWithData")]
    [InlineData("Empty Empty Empty", null, "BecomeFounder")]
    [InlineData("Empty Founder Empty", null, "BecomeFounder")]
    [InlineData("Empty Founder Founder", null, "BecomeFounder")]
    [InlineData("Founder Founder Empty", null, "Wait")]
    [InlineData("Founder Founder Unknown", null, "Wait")]
    [InlineData("Founder Founder Founder", null, "StartAsFounder")]
    [InlineData("Founder Started Unknown", null, "StartAsFounder")]
    [InlineData("Founder Started Empty", null, "StartAsFounder")]
    [InlineData("Founder Started Started", true, "RemoveOldMember")]
    [InlineData("Empty Started Started", true, "RemoveOldMember")]
    [InlineData("Empty Started Started", false, "StartAsNewMember")]
    public void Next_step_follows_from_the_pods_and_the_list_of_members(string pods, bool? isListed, string step)
    {
        var states = pods.Split(' ').Select(name => Enum.Parse<MemberPodState>(name)).ToArray();

        Assert.Equal(step, MemberStartRules.Decide(states[0], [states[1], states[2]], isListed).ToString());
        Assert.Equal(step, MemberStartRules.Decide(states[0], [states[2], states[1]], isListed).ToString());
    }

    [Fact]
    public void Empty_pod_waits_for_a_majority_when_another_pod_may_have_data() =>
        Assert.All(
            from survivor in new[] { MemberPodState.Unknown, MemberPodState.Started }
            from third in Enum.GetValues<MemberPodState>()
            select MemberStartRules.Decide(MemberPodState.Empty, [survivor, third], isListed: null),
            step => Assert.Equal(MemberStartStep.Wait, step)
        );
}
