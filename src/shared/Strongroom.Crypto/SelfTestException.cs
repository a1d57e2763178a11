namespace Strongroom.Crypto;

/// <summary>A known-answer or pairwise consistency test failed. Stop the HSM: its results can't be trusted.</summary>
public sealed class SelfTestException(string test, string reason) : CryptoException($"Self-test '{test}' failed: {reason}")
{
    /// <summary>Name of the failed test.</summary>
    public string Test { get; } = test;
}
