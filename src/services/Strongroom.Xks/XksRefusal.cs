namespace Strongroom.Xks;

/// <summary>An error of the specification.</summary>
/// <param name="name">for example ValidationException</param>
/// <param name="message">for the administrators on both sides</param>
internal sealed class XksRefusal(int status, string name, string message) : Exception(message)
{
    public int Status => status;

    public string Name => name;

    public static XksRefusal Invalid(string message) => new(400, "ValidationException", message);

    public static XksRefusal NoPath() => new(404, "InvalidUriPathException", "There is no key store at this path.");

    public static XksRefusal NoKey(string message) => new(404, "KeyNotFoundException", message);

    public static XksRefusal Internal(string message) => new(500, "InternalException", message);

    public static XksRefusal TimedOut(string message) => new(503, "DependencyTimeoutException", message);
}
