using Strongroom.Volumes;

namespace Strongroom.Manage.Tests.Volumes;

public sealed class VolumeControlTests
{
    [Theory]
    [InlineData(null, true, VolumeKind.Luks2)]
    [InlineData(VolumeKind.Luks2, false, VolumeKind.Luks2)]
    [InlineData(VolumeKind.Ext4, false, VolumeKind.Ext4)]
    [InlineData(VolumeKind.Ext4, true, VolumeKind.Ext4)]
    public void Kind_is_ext4_only_when_the_user_has_named_it(VolumeKind? named, bool hasDeviceMapper, VolumeKind expected) =>
        Assert.Equal(expected, VolumeControl.ChooseKind(named, hasDeviceMapper));

    [Fact]
    public void Kind_must_be_named_when_there_is_no_device_mapper()
    {
        var refusal = Assert.Throws<VolumeException>(() => VolumeControl.ChooseKind(named: null, hasDeviceMapper: false));
        Assert.Contains("--kind ext4", refusal.Remedy, StringComparison.Ordinal);
    }
}
