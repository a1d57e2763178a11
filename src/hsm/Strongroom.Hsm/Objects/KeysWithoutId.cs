namespace Strongroom.Hsm.Objects;

/// <summary>The private keys with an empty CKA_ID, by owner. Programs that pair keys by id can't tell them apart.</summary>
internal sealed class KeysWithoutId
{
    // The size of a report is limited.
    private const int MaxUsers = 32;
    private const int MaxKeysOfUser = 8;

    // The thread that applies commits writes the index, and reports read it.
    private readonly Lock _lock = new();
    private readonly OrderedIndex _byOwner = new();

    /// <param name="old">Null if the object is new.</param>
    /// <param name="item">Null if the object is removed.</param>
    public void Replace(HsmObject? old, HsmObject? item)
    {
        lock (_lock)
        {
            if (old is not null && LacksId(old))
            {
                _byOwner.Remove(old.Owner.Value, old.Handle);
            }

            if (item is not null && LacksId(item))
            {
                _byOwner.Add(item.Owner.Value, item.Handle);
            }
        }
    }

    /// <summary>Returns the references of the first such keys, for each user who has several.</summary>
    public Dictionary<string, string[]> Describe(IEnumerable<(UserId Id, string Name)> users) =>
        users.Select(user => (user.Name, Keys: ReadReferences(user.Id))).Where(user => user.Keys.Length > 1).Take(MaxUsers).ToDictionary();

    private string[] ReadReferences(UserId owner)
    {
        var handles = new ObjectHandle[MaxKeysOfUser];
        lock (_lock)
        {
            int count = _byOwner.ReadHandles(owner.Value, ObjectHandle.None, handles);
            return [.. handles.Take(count).Select(handle => handle.ToString())];
        }
    }

    private static bool LacksId(HsmObject item) => item.Class == ObjectClass.PrivateKey && item.Attributes.Get(AttributeType.Id).IsEmpty;
}
