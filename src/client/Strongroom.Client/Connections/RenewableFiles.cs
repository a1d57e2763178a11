using System.Runtime.InteropServices;
using Strongroom.Files;

namespace Strongroom.Client.Connections;

/// <summary>A value from PEM files that can be renewed while the program runs.</summary>
internal sealed class RenewableFiles<T>
{
    private readonly string[] _paths;
    private readonly Func<string[], T> _parse;

    // Guards the value and the hash of the texts that it was parsed from.
    private readonly Lock _lock = new();
    private byte[] _hash = [];

    /// <summary>Reads the files for the first time. Unlike <see cref="ReadAgain"/>, this throws if they are not usable.</summary>
    /// <param name="parse">Gets the text of each file.</param>
    public RenewableFiles(string[] paths, Func<string[], T> parse)
    {
        _paths = [.. paths.Select(Path.GetFullPath)];
        _parse = parse;
        Last = default!;
        Read();
    }

    /// <summary>The value of the last usable files.</summary>
    public T Last { get; private set; }

    /// <summary>Returns the value of the files as they are now, or the last value if they are not usable.</summary>
    public T ReadAgain()
    {
        lock (_lock)
        {
            try
            {
                Read();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or CryptographicException or ArgumentException)
            {
                // A renewal replaces the files one after the other, so for a moment they may be missing or not match.
            }

            return Last;
        }
    }

    // Parses only changed files, because Windows stores each parsed key until the program ends.
    private void Read()
    {
        string[] texts = [.. _paths.Select(SavedText.ReadPemFile)];
        byte[] hash = [.. texts.SelectMany(text => SHA256.HashData(MemoryMarshal.AsBytes(text.AsSpan())))];
        if (!hash.AsSpan().SequenceEqual(_hash))
        {
            Last = _parse(texts);
            _hash = hash;
        }
    }
}
