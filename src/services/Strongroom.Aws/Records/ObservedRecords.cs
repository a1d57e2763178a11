using Strongroom.Aws.Identities;
using Strongroom.Aws.WebIdentity;

namespace Strongroom.Aws.Records;

/// <summary>
/// The records in which servers note what they have seen: issuers' keys, and the uses of access keys. Nobody asks for
/// these writes, and no restore needs them.
/// </summary>
public static class ObservedRecords
{
    public static bool Contains(string path)
    {
        var folder = path.Split('/')[0];
        return folder == PublishedKeys.Kind.Folder || folder == SharedKeyUses.Folder;
    }
}
