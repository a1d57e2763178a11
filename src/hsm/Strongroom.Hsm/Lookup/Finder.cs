using Strongroom.Files;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;

namespace Strongroom.Hsm.Lookup;

/// <summary>
/// Finds the objects that match a query and that the caller may see. Programs take the first match of a label or id,
/// and any user can choose any label. So in a search by name, the caller's own objects come first, and hide other
/// users' public objects.
/// </summary>
internal sealed class Finder(TokenObjects objects, Logins logins)
{
    /// <summary>Returns one page of C_FindObjects. Own objects and the others are each ordered by handle.</summary>
    /// <param name="query">Attributes with the values that the objects must have. Empty: all objects.</param>
    /// <param name="after">None, or the last handle of the previous page.</param>
    /// <param name="limit">1 to 4096.</param>
    /// <param name="keyTypes">Only keys of these types are returned; null: all types.</param>
    public FindPage Find(CallingInstance caller, Template query, ObjectHandle after, int limit, KeyType[]? keyTypes = null)
    {
        limit = Math.Clamp(limit, 1, ClusterLimits.MaxSearchPage);
        Login? login = logins.Current(caller);
        var search = new Search(caller, login, query, item => IsShown(item, keyTypes) && OpenAttributes.Match(item, query));
        List<ObjectHandle> found = HasOwnNamesake(search) ? FindOwnFirst(search, after, limit + 1) : Find(search, after, limit + 1);
        bool more = found.Count > limit;
        return new FindPage(more ? found.GetRange(0, limit) : found, more);
    }

    /// <summary>Returns the first matching objects, ordered by handle.</summary>
    /// <param name="narrow">Label, id and class that all matches must have. An index uses them to find candidates.</param>
    /// <param name="after">Only objects with higher handles are returned.</param>
    /// <param name="limit">Number of objects to return, if there are enough. The result can have more.</param>
    public List<ObjectHandle> Find(CallingInstance caller, Template narrow, Predicate<HsmObject> matches, ObjectHandle after, int limit)
    {
        var search = new Search(caller, logins.Current(caller), narrow, matches);
        return Find(HasOwnNamesake(search) ? search.Where(item => search.IsOwn(item) || search.IsShared(item)) : search, after, limit);
    }

    private static bool Names(Template query, AttributeType type) => query.TryGet(type, out ReadOnlyMemory<byte> value) && !value.IsEmpty;

    private bool HasOwnNamesake(Search search) =>
        search.Login is { Role: Role.CryptoUser }
        && (Names(search.Narrow, AttributeType.Label) || Names(search.Narrow, AttributeType.Id))
        && Find(search.Where(search.IsOwn), ObjectHandle.None, limit: 1).Count > 0;

    // If the last object of the previous page is gone, it counts as an own one. So a shared object may be repeated, but
    // none is skipped.
    private List<ObjectHandle> FindOwnFirst(Search search, ObjectHandle after, int limit)
    {
        Search shared = search.Where(item => !search.IsOwn(item) && search.IsShared(item));
        if (objects.TryGet(after, out HsmObject? last) && !search.IsOwn(last) && search.IsShared(last))
        {
            return Find(shared, after, limit);
        }

        List<ObjectHandle> own = Find(search.Where(search.IsOwn), after, limit);
        return own.Count >= limit ? own : [.. own, .. Find(shared, ObjectHandle.None, limit)];
    }

    private List<ObjectHandle> Find(Search search, ObjectHandle after, int limit)
    {
        var found = new List<ObjectHandle>();
        (CallingInstance caller, Login? login, Template narrow, Predicate<HsmObject> matches) = search;
        foreach (ObjectIndex index in IndexesFor(login))
        {
            Collect(index, narrow, matches, after, limit, found, (ObjectHandle handle, out HsmObject? item) => objects.TryGet(handle, out item));
        }

        Collect(caller.Objects.Index, narrow, matches, after, limit, found, (ObjectHandle handle, out HsmObject? item) =>
            caller.Objects.TryGet(handle, out item) && Standings.Of(login, item) != Standing.None
        );

        found.Sort();
        return found;
    }

    private static bool IsShown(HsmObject item, KeyType[]? keyTypes) => keyTypes is null || item.KeyType is not { } type || keyTypes.Contains(type);

    private delegate bool Lookup(ObjectHandle handle, out HsmObject? item);

    private static void Collect(
        ObjectIndex index,
        Template narrow,
        Predicate<HsmObject> matches,
        ObjectHandle after,
        int limit,
        List<ObjectHandle> found,
        Lookup lookup
    )
    {
        Span<ObjectHandle> candidates = stackalloc ObjectHandle[256];
        int left = limit;
        while (left > 0)
        {
            int count = index.Next(narrow, after, candidates);
            foreach (ObjectHandle handle in candidates[..count])
            {
                if (left > 0 && lookup(handle, out HsmObject? item) && item is not null && matches(item))
                {
                    found.Add(handle);
                    left--;
                }
            }

            if (count < candidates.Length)
            {
                return;
            }

            after = candidates[count - 1];
        }
    }

    // Admins may list all objects, so that they can mark keys as trusted. Crypto-users may list their own, shared and public objects, all
    // others only public ones.
    private IEnumerable<ObjectIndex> IndexesFor(Login? login) =>
        login?.Role switch
        {
            Role.Admin or Role.Auditor when Permissions.Check(login, Permission.ListAllObjects).IsOk => objects.All(),
            Role.CryptoUser => Present(
                new Viewer(Viewer.Kind.Everyone),
                new Viewer(Viewer.Kind.CryptoUsers),
                new Viewer(Viewer.Kind.Owner, login.User),
                new Viewer(Viewer.Kind.Shared, login.User)
            ),
            _ => Present(new Viewer(Viewer.Kind.Everyone)),
        };

    private IEnumerable<ObjectIndex> Present(params Viewer[] viewers)
    {
        foreach (Viewer viewer in viewers)
        {
            if (objects.IndexOf(viewer) is { } index)
            {
                yield return index;
            }
        }
    }

    private sealed record Search(CallingInstance Caller, Login? Login, Template Narrow, Predicate<HsmObject> Matches)
    {
        public Search Where(Predicate<HsmObject> condition) => this with { Matches = item => condition(item) && Matches(item) };

        public bool IsOwn(HsmObject item) => Standings.Of(Login, item) == Standing.Owner;

        // The standing of a public key does not show whether it is shared too.
        public bool IsShared(HsmObject item) => Login is not null && item.SharedWith.Contains(Login.User);
    }
}
