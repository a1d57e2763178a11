namespace Strongroom.Crypto.Tests.Keys;

public sealed class Ed25519VariantTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(31)]
    [InlineData(33)]
    public void Sign_refuses_a_seed_of_another_length(int length) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Ed25519Variant.Sign(new byte[length], Ed25519Form.Prehash, [], "data"u8, new byte[64]));
}
