namespace Strongroom.Platform.Tests.Network;

public sealed class ClusterLimitsTests
{
    [Fact]
    public void C_library_has_the_same_limit_of_hsms() =>
        Assert.Contains(
            $"#define SR_MAX_HSMS {ClusterLimits.MaxHsms} ",
            File.ReadAllText(Path.Combine(Repository.Folder, "native/pkcs11/base/config.h")),
            StringComparison.Ordinal
        );
}
