namespace Strongroom.Files;

/// <summary>A file is neither UTF-8 nor UTF-16. The message names the file, the position and the encoding in which it was probably saved.</summary>
public sealed class UnreadableTextException : IOException
{
    /// <summary>Creates the exception without a cause.</summary>
    public UnreadableTextException() { }

    /// <summary>The message says what is wrong, where, and how to fix it.</summary>
    public UnreadableTextException(string message)
        : base(message) { }

    /// <summary>The message says what is wrong, where, and how to fix it.</summary>
    public UnreadableTextException(string message, Exception innerException)
        : base(message, innerException) { }
}
