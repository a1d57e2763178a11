namespace Strongroom.Kms.CustomKeyStores;

/// <summary>An external key store proxy refused a request, did not answer, or gave an answer that its specification does not allow.</summary>
/// <param name="name">The proxy's own name for the error, or one of the names in this class.</param>
/// <param name="message">The message for the log.</param>
internal sealed class ProxyRefusal(string name, string message) : Exception(message)
{
    public const string Unreachable = "Unreachable";
    public const string TimedOut = "TimedOut";
    public const string Tls = "Tls";
    public const string Malformed = "Malformed";

    private const string NotReachable = "XksProxyUriUnreachableException";
    private const string NotUnderstood = "XksProxyInvalidResponseException";
    private const string StoreState = "CustomKeyStoreInvalidStateException";
    private const string BadKey = "XksKeyInvalidConfigurationException";

    private static readonly Meaning Unclear = new(
        NotUnderstood,
        StoreState,
        "XKS_PROXY_INVALID_RESPONSE",
        "AWS KMS cannot interpret the response from the external key store proxy. If you see this error repeatedly, report it to your external key store proxy administrator."
    );

    // This is the table in the specification of the proxy API. Clients do not get the proxy's own message, which is only for the log.
    private static readonly Dictionary<string, Meaning> Meanings = new(StringComparer.Ordinal)
    {
        ["ValidationException"] = Unclear,
        ["InvalidStateException"] = Unclear with
        {
            Creation = BadKey,
            Text = "The external key is not enabled in the external key manager. Enable it there, and try again.",
        },
        ["InvalidCiphertextException"] = Unclear with
        {
            Text = "The external key store proxy can't decrypt this ciphertext with this encryption context: one of them was changed.",
        },
        ["InvalidKeyUsageException"] = Unclear with
        {
            Creation = BadKey,
            Text = "The external key does not allow this use. Allow it in the external key manager, and try again.",
        },
        ["AuthenticationFailedException"] = new(
            "XksProxyIncorrectAuthenticationCredentialException",
            StoreState,
            "INVALID_CREDENTIALS",
            "The external key store proxy does not accept the credential of this key store. Give the key store the one that the proxy has."
        ),
        ["AccessDeniedException"] = new(
            NotUnderstood,
            "KMSInvalidStateException",
            "XKS_PROXY_ACCESS_DENIED",
            "The external key store proxy denies this caller this use of the external key. Ask the proxy's administrator to allow it."
        ),
        ["KeyNotFoundException"] = Unclear with
        {
            Creation = "XksKeyNotFoundException",
            Text = "The external key store proxy does not find the external key. If its id is wrong, create another KMS key with the right one.",
        },
        ["InvalidUriPathException"] = new(
            "XksProxyInvalidConfigurationException",
            StoreState,
            "XKS_PROXY_INVALID_CONFIGURATION",
            "The external key store proxy does not know the URI path of this key store. Update the path."
        ),
        ["UnsupportedOperationException"] = Unclear with
        {
            Text = "The external key store proxy does not support this operation. If this persists, tell the proxy's administrator.",
        },
        ["DependencyTimeoutException"] = TooSlow(
            "The external key manager did not answer its proxy in time. Try again; if this persists, tell the proxy's administrator."
        ),
        ["ThrottlingException"] = TooSlow("The external key store proxy gets too many requests. Use the keys of this key store less often."),
        ["InternalException"] = Unclear with
        {
            Text = "The external key store proxy can't use its external key manager. Ask the proxy's administrator whether that is available.",
        },
        [Unreachable] = NoAnswer(
            "XKS_PROXY_NOT_REACHABLE",
            "The external key store proxy can't be reached. Check that it runs, and the URI endpoint of this key store."
        ),
        [Tls] = NoAnswer(
            "XKS_PROXY_INVALID_TLS_CONFIGURATION",
            "There is no TLS connection to the external key store proxy. Check its certificate: name, expiry date and issuer."
        ),
        [TimedOut] = TooSlow("The external key store proxy did not answer in time. Try again; if this persists, tell the proxy's administrator."),
    };

    /// <summary>The errors and texts that clients get for an error of a proxy.</summary>
    /// <param name="Setup">The error of CreateCustomKeyStore and UpdateCustomKeyStore.</param>
    /// <param name="Creation">The error of CreateKey. If an existing key is used, the error is always KMSInvalidStateException.</param>
    /// <param name="Connection">The error code in DescribeCustomKeyStores if the store can't be connected because of this error.</param>
    /// <param name="Text">The text for clients: the cause, and what to do.</param>
    internal sealed record Meaning(string Setup, string Creation, string Connection, string Text);

    public Meaning ForClients { get; } = Meanings.GetValueOrDefault(name, Unclear);

    private static Meaning NoAnswer(string connection, string text) => new(NotReachable, StoreState, connection, text);

    private static Meaning TooSlow(string text) => NoAnswer("XKS_PROXY_TIMED_OUT", text);
}
