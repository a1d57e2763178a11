namespace Strongroom.Trail;

/// <summary>The files of one trail in the backup repository, as they were listed at one time.</summary>
public interface ITrailArchive
{
    /// <summary>Where the files are, for messages.</summary>
    string Location { get; }

    IReadOnlySet<string> Names { get; }

    /// <summary>Returns the length of a file that no longer grows. Null for other names.</summary>
    long? FindFinalLength(string name);

    /// <summary>Returns a seekable stream. It throws <see cref="InvalidDataException"/> for damaged data, and <see cref="IOException"/> in an outage.</summary>
    /// <exception cref="FileNotFoundException">The repository does not have the file.</exception>
    Stream Open(string name);
}
