namespace Strongroom.KeyFiles;

/// <summary>A file contains no usable key. The message names the file and the cause.</summary>
public sealed class KeyFileException(string message, Exception? inner = null) : Exception(message, inner);
