namespace Strongroom.Files;

/// <summary>A file is not UTF-8, nor what its byte-order mark announces. The message names the file.</summary>
public sealed class UnreadableTextException : IOException
{
    /// <summary>Creates the exception without a cause.</summary>
    public UnreadableTextException() { }

    /// <summary>The message says what is wrong, and how to fix it.</summary>
    public UnreadableTextException(string message)
        : base(message) { }

    /// <summary>The message says what is wrong, and how to fix it.</summary>
    public UnreadableTextException(string message, Exception innerException)
        : base(message, innerException) { }
}
