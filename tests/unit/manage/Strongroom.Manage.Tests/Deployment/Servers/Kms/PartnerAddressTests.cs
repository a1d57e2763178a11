using Strongroom.Deployment;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class PartnerAddressTests
{
    private static readonly byte[] Key = [.. Enumerable.Range(1, 32).Select(number => (byte)number)];

    [Fact]
    public void Key_follows_the_signature() => Assert.Equal(Key, PartnerAddress.KeyOf([.. new byte[64], 0x82, 0x01, 0x58, 0x20, .. Key]));

    [Theory]
    [InlineData(64, "82025820")]
    [InlineData(64, "8201581F")]
    [InlineData(64, "82015821")]
    [InlineData(64, "821BFFFFFFFFFFFFFFFF5820")]
    [InlineData(63, "82015820")]
    [InlineData(0, "")]
    public void Damaged_address_is_refused(int signature, string header) =>
        Assert.Throws<RefusalException>(() => PartnerAddress.KeyOf([.. new byte[signature], .. Convert.FromHexString(header), .. Key]));
}
