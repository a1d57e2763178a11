using Strongroom.Devices.ExternalKeys;

namespace Strongroom.Manage.Tests.Devices;

public sealed class DeviceKeyTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false, "'other' with the serial 1")]
    public void Refusal_names_polkit_only_if_the_module_finds_no_token(bool namesPolkit, params string[] found) =>
        Assert.Equal(namesPolkit, DeviceKey.TokenAbsentError(found).Remedy!.Contains("polkit", StringComparison.Ordinal));
}
