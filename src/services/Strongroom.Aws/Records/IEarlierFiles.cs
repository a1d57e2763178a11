namespace Strongroom.Aws.Records;

/// <summary>The files in which release 0.1 stored the facts that are records now. They are read only until the first write of the records.</summary>
public interface IEarlierFiles
{
    /// <summary>Returns their content as records, or null if there are no such files.</summary>
    LocalRecords? Read();

    /// <summary>Throws if servers of that release still use the files, because these servers would miss the change.</summary>
    void RequireUnused();
}
