using Strongroom.Deployment;

namespace Strongroom.Manage.Tests.Deployment;

public sealed class ManagedMemberTests
{
    [Theory]
    [InlineData(false, null, null)]
    [InlineData(false, "machine join", "machine join")]
    [InlineData(true, "machine join", "machine recover")]
    public void Unfinished_names_a_recovery_before_a_transfer(bool isRecovering, string? transfer, string? command) =>
        Assert.Equal(command, new ManagedMember("a", "127.0.0.1", "store") { IsRecovering = isRecovering, Transfer = transfer }.Unfinished);
}
