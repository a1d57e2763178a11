namespace Strongroom.KeyFiles;

/// <summary>A file, or a part of it, that <see cref="KeyFileReader"/> has not read.</summary>
/// <param name="Kind">For example "file" or "private key".</param>
/// <param name="Remedy">The words of a command that the reason introduces. They are not quoted.</param>
public sealed record SkippedEntry(string Kind, string Name, string Reason, params string[] Remedy)
{
    /// <summary>True if nothing is wrong with the file, but entries of this kind can't be imported.</summary>
    public bool IsUnsupported { get; init; }

    internal bool IsDamaged { get; init; }
}
