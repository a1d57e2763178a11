using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class RepeatedInputTests : EmptyDeployment
{
    [Fact]
    public async Task File_is_read_once_for_each_kind_only_after_Keep()
    {
        Assert.Equal("first", await RepeatedInput.ReadTextAsync(Put("input", "first"), Cancel));
        Assert.Equal("second", await RepeatedInput.ReadTextAsync(Put("input", "second"), Cancel));

        RepeatedInput.EnableCache();
        Assert.Equal("third", await RepeatedInput.ReadTextAsync(Put("input", "third"), Cancel));
        RepeatedInput.EnableCache();

        Assert.Equal("third", await RepeatedInput.ReadTextAsync(Put("input", "fourth"), Cancel));
        Assert.Equal("other", await RepeatedInput.ReadTextAsync(Put("other", "other"), Cancel));
        Assert.Equal("fourth", RepeatedInput.Read("secret", At("input"), Text));
    }
}
