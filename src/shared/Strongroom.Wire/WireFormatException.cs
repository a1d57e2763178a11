namespace Strongroom.Wire;

/// <summary>The other side has violated the protocol. The connection is then closed. Log the message.</summary>
public sealed class WireFormatException : Exception
{
    public WireFormatException() { }

    public WireFormatException(string message)
        : base(message) { }

    public WireFormatException(string message, Exception innerException)
        : base(message, innerException) { }
}
