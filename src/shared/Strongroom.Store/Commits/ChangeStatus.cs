namespace Strongroom.Store.Commits;

public enum ChangeStatus
{
    /// <summary>Durable, and recorded in the anchor.</summary>
    Committed,

    /// <summary>The change's function decided to write nothing.</summary>
    Refused,

    /// <summary>The store did not answer, and its history was compacted before the commit could be searched for. The change may have been made.</summary>
    Unknown,
}
