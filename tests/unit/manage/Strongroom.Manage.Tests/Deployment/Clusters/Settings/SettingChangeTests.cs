using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings;

public sealed class SettingChangeTests
{
    [Fact]
    public async Task Change_is_needed_only_for_a_known_setting_with_another_value()
    {
        await using var site = new ScriptedServingHsm();
        site.Hsm.On((ListSettingsRequest _) => new ListSettingsReply([new("a", "on"), new("b", "off")]));

        Assert.False(await IsNeededAsync("a", "on"));
        Assert.True(await IsNeededAsync("a", "off"));
        Assert.True(await IsNeededAsync("b", new('1', 16)));
        await Assert.ThrowsAsync<RefusalException>(() => IsNeededAsync("b", new('1', 17)));
        Assert.Equal("Its settings are: a, b", (await Assert.ThrowsAsync<RefusalException>(() => IsNeededAsync("c", "on"))).Remedy);

        Task<bool> IsNeededAsync(string name, string value) => SettingChange.IsNeededAsync(site.Admin, new(name, value), TestContext.Current.CancellationToken);
    }
}
