namespace Strongroom.Hsm.Objects;

/// <summary>A group of users that can see an object. Each has an <see cref="ObjectIndex"/>.</summary>
internal readonly record struct Viewer(Viewer.Kind Who, UserId User = default)
{
    public enum Kind
    {
        /// <summary>Everybody, even without a login: for certificates, data objects and public keys whose CKA_PRIVATE is false.</summary>
        Everyone,

        /// <summary>Every crypto-user: for public keys.</summary>
        CryptoUsers,

        Owner,

        Shared,

        /// <summary>The owner of an object that others can also see. This index lets a search find own objects first.</summary>
        OwnerOfPublic,

        /// <summary>A user with whom such an object is shared.</summary>
        SharedPublic,
    }

    /// <summary>Returns the groups that can find this object. <see cref="Authorization.Standings"/> applies the same rules to one caller.</summary>
    public static IEnumerable<Viewer> ViewersOf(HsmObject item)
    {
        bool isPublic = item.IsForEveryone || item.Class == ObjectClass.PublicKey;
        if (isPublic)
        {
            yield return new Viewer(item.IsForEveryone ? Kind.Everyone : Kind.CryptoUsers);
        }

        yield return new Viewer(isPublic ? Kind.OwnerOfPublic : Kind.Owner, item.Owner);
        foreach (UserId user in item.SharedWith)
        {
            yield return new Viewer(isPublic ? Kind.SharedPublic : Kind.Shared, user);
        }
    }
}
