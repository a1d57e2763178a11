namespace Strongroom.Crypto;

/// <summary>One known-answer test.</summary>
/// <param name="Source">The document or file that contains the vector.</param>
/// <param name="Expected">The expected answer, in upper-case hexadecimal.</param>
internal sealed record KnownAnswer(string Name, string Source, string Expected, Func<byte[]> Compute)
{
    /// <summary>Whether the vector has a key or salt that is too short for a FIPS module. The module tests that algorithm itself.</summary>
    public bool IsTooWeakForFips => Name.StartsWith("HMAC", StringComparison.Ordinal) || Name.StartsWith("PBKDF2", StringComparison.Ordinal);

    /// <exception cref="SelfTestException">The answer is different, or can't be computed.</exception>
    public void Run()
    {
        byte[] answer;
        try
        {
            answer = Compute();
        }
        catch (CryptoException failure) when (failure is not SelfTestException)
        {
            throw new SelfTestException(Name, $"{failure.Message} (vector: {Source})");
        }

        if (Convert.ToHexString(answer) != Expected)
        {
            throw new SelfTestException(Name, $"the answer differs from the published one ({Source})");
        }
    }
}
