namespace Strongroom.Wire;

/// <summary>
/// The other side sent something that does not follow the protocol. The connection is then closed. Write the message to the
/// log.
/// </summary>
public sealed class WireFormatException : Exception
{
    public WireFormatException() { }

    public WireFormatException(string message)
        : base(message) { }

    public WireFormatException(string message, Exception innerException)
        : base(message, innerException) { }
}
