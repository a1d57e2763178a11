using Strongroom.AdminCli.Kms;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Volumes;

namespace Strongroom.AdminCli.Tests.Kms;

[Collection(typeof(AloneInProcess))]
public sealed class VolumeCommandTests
{
    [Theory]
    [InlineData(null, VolumeKind.Ext4, true)]
    [InlineData("ext4", VolumeKind.Ext4, false)]
    [InlineData(null, VolumeKind.Luks2, false)]
    public async Task Create_warns_only_when_ext4_was_not_chosen(string? kindOption, VolumeKind kind, bool warns)
    {
        var printed = await Printed.OfAsync(() => VolumeCommand.WarnOfWeakDefault(kindOption, kind));

        Assert.Equal(warns, printed.Errors.Contains("stay unencrypted", StringComparison.Ordinal));
    }
}
