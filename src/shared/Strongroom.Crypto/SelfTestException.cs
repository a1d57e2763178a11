namespace Strongroom.Crypto;

/// <summary>
/// A known-answer test or a pairwise consistency test failed. Results of this process can't be trusted any more, so the code that catches
/// this must stop the HSM.
/// </summary>
public sealed class SelfTestException(string test, string reason) : CryptoException($"Self-test '{test}' failed: {reason}")
{
    /// <summary>Name of the failed test.</summary>
    public string Test { get; } = test;
}
