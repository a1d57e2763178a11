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
    }

    /// <summary>Returns the groups that can find this object. <see cref="Authorization.Standings"/> applies the same rules to one caller.</summary>
    public static IEnumerable<Viewer> ViewersOf(HsmObject item)
    {
        if (item.IsForEveryone)
        {
            yield return new Viewer(Kind.Everyone);
            yield break;
        }

        if (item.Class == ObjectClass.PublicKey)
        {
            yield return new Viewer(Kind.CryptoUsers);
            yield break;
        }

        yield return new Viewer(Kind.Owner, item.Owner);
        foreach (UserId user in item.SharedWith)
        {
            yield return new Viewer(Kind.Shared, user);
        }
    }
}
