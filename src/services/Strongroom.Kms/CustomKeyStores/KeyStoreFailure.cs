namespace Strongroom.Kms.CustomKeyStores;

/// <summary>A key store can't be connected.</summary>
/// <param name="code">AWS's name for the cause, which DescribeCustomKeyStores shows.</param>
/// <param name="message">The message for the log.</param>
internal sealed class KeyStoreFailure(string code, string message) : Exception(message)
{
    public const string Internal = "INTERNAL_ERROR";

    public string Code => code;
}
