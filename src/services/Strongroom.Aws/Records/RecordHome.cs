namespace Strongroom.Aws.Records;

/// <summary>Where the deployment's records are committed. The numbers are stored.</summary>
public enum RecordHome
{
    /// <summary>In this machine's file, because no KMS has imported them.</summary>
    File = 0,

    /// <summary>In the store of a KMS that runs only on this machine. While the KMS does not serve, changes are queued.</summary>
    OwnKms = 1,

    /// <summary>In the store of a KMS with several machines. While the KMS does not serve, this machine's copy must not be used.</summary>
    SharedKms = 2,
}
