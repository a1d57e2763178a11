using System.Text;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class ServerInputsTests : EmptyDeployment
{
    [Fact]
    public async Task Key_policy_is_read_when_it_is_saved_as_utf16()
    {
        await File.WriteAllTextAsync(At("policy.json"), """{"Statement":[]}""", Encoding.Unicode, Cancel);

        Assert.Equal("""{"Statement":[]}""", await ServerInputs.ReadKeyPolicyAsync(At("policy.json"), Cancel));
    }
}
