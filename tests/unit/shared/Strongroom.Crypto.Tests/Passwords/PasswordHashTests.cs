namespace Strongroom.Crypto.Tests.Passwords;

public sealed class PasswordHashTests
{
    [Theory]
    [InlineData(
        "",
        "",
        16,
        1,
        1,
        "77D6576238657B203B19CA42C18A0497F16B4844E3074AE8DFDFFA3FEDE21442FCD0069DED0948F8326A753A0FC81F17E8D3E0FB2E0D3628CF35E20C38D18906"
    )]
    [InlineData(
        "password",
        "NaCl",
        1024,
        8,
        16,
        "FDBABE1C9D3472007856E7190D01E9FE7C6AD7CBC8237830E77376634B3731622EAF30D92E22A3886FF109279D9830DAC727AFB94A83EE6D8360CBDFA2CC0640"
    )]
    public void Scrypt_gives_the_results_of_RFC_7914(string password, string salt, ulong n, uint r, uint p, string expected)
    {
        var output = new byte[64];
        PasswordDerivation.Scrypt(System.Text.Encoding.ASCII.GetBytes(password), System.Text.Encoding.ASCII.GetBytes(salt), n, r, p, output);
        Assert.Equal(expected, Convert.ToHexString(output));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Verify_accepts_only_the_right_password(bool fips)
    {
        var record = await PasswordHash.CreateAsync("correct horse"u8.ToArray(), fips, TestContext.Current.CancellationToken);
        Assert.Equal(PasswordHash.RecordSize, record.Length);
        Assert.True(await PasswordHash.VerifyAsync("correct horse"u8.ToArray(), record, TestContext.Current.CancellationToken));
        Assert.False(await PasswordHash.VerifyAsync("correct horsf"u8.ToArray(), record, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Create_gives_different_records_for_the_same_password() =>
        Assert.NotEqual(
            await PasswordHash.CreateAsync("correct horse"u8.ToArray(), fips: false, TestContext.Current.CancellationToken),
            await PasswordHash.CreateAsync("correct horse"u8.ToArray(), fips: false, TestContext.Current.CancellationToken)
        );

    [Theory]
    [InlineData(PasswordCost.Login, false, 1 << 15)]
    [InlineData(PasswordCost.Login, true, 210_000)]
    [InlineData(PasswordCost.RootOfTrust, false, 1 << 17)]
    [InlineData(PasswordCost.RootOfTrust, true, 1_000_000)]
    [InlineData(PasswordCost.DevelopmentLogin, false, 1 << 12)]
    [InlineData(PasswordCost.DevelopmentLogin, true, 10_000)]
    public void Work_for_each_guess_is_unchanged(PasswordCost cost, bool fips, uint work) => Assert.Equal(work, PasswordParameters.Draw(cost, fips).Cost);

    [Fact]
    public void Verify_refuses_a_record_with_excessive_work_before_computing()
    {
        var encoded = PasswordParameters.Draw(PasswordCost.Login, fips: false).Encoded.ToArray();
        encoded[4] = 0x20; // N = 2^21
        encoded[3] = 0;
        Assert.Throws<CryptoException>(() => PasswordParameters.Parse(encoded));
        Assert.Throws<CryptoException>(() => PasswordParameters.Parse(encoded.AsSpan(1)));
    }
}
