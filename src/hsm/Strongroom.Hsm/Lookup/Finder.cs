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
    /// <summary>Returns a page of C_FindObjects, by handle. A search by label or id lists own objects first.</summary>
    /// <param name="query">Attributes with the values that the objects must have. Empty: all objects.</param>
    /// <param name="after">None, or the last handle of the previous page.</param>
    /// <param name="limit">1 to 4096.</param>
    /// <param name="keyTypes">Only keys of these types are returned; null: all types.</param>
    public FindPage Find(CallingInstance caller, Template query, ObjectHandle after, int limit, KeyType[]? keyTypes = null)
    {
        limit = Math.Clamp(limit, 1, ClusterLimits.MaxSearchPage);
        Login? login = logins.Current(caller);
        var search = new Search(caller, login, query, item => PassesKeyTypeFilter(item, keyTypes) && OpenAttributes.Match(item, query));
        int wanted = limit + 1; // One more match shows whether another page follows.
        List<ObjectHandle> found = OwnsMatchByName(search) ? FindOwnFirst(search, after, wanted) : Find(search, after, wanted);
        bool hasMore = found.Count > limit;
        return new FindPage(hasMore ? found.GetRange(0, limit) : found, hasMore);
    }

    /// <summary>Returns the first matching objects, ordered by handle.</summary>
    /// <param name="narrow">Label, id and class that all matches must have. An index uses them to find candidates.</param>
    /// <param name="after">Only objects with higher handles are returned.</param>
    /// <param name="limit">Applies to each index that is searched, so the result can be longer.</param>
    public List<ObjectHandle> Find(CallingInstance caller, Template narrow, Predicate<HsmObject> matches, ObjectHandle after, int limit)
    {
        var search = new Search(caller, logins.Current(caller), narrow, matches);
        bool IsOwnOrShared(HsmObject item) => search.IsOwn(item) || search.IsShared(item);
        return Find(OwnsMatchByName(search) ? search.Where(IsOwnOrShared) : search, after, limit);
    }

    private static bool HasValue(Template query, AttributeType type) => query.TryGet(type, out ReadOnlyMemory<byte> value) && !value.IsEmpty;

    // Whether a crypto-user searches by label or id and owns a match. The search then omits others' public objects.
    private bool OwnsMatchByName(Search search) =>
        search.Login is { Role: Role.CryptoUser }
        && (HasValue(search.Narrow, AttributeType.Label) || HasValue(search.Narrow, AttributeType.Id))
        && Find(search.Where(search.IsOwn), ObjectHandle.None, limit: 1).Count > 0;

    // Lists the caller's own matches, then the shared ones. The object `after` shows in which group the previous page
    // ended. If that object is gone, assume the own group: this may repeat a shared object, but skips none.
    private List<ObjectHandle> FindOwnFirst(Search search, ObjectHandle after, int limit)
    {
        bool IsOnlyShared(HsmObject item) => !search.IsOwn(item) && search.IsShared(item);
        Search shared = search.Where(IsOnlyShared);
        if (objects.TryGet(after, out HsmObject? last) && IsOnlyShared(last))
        {
            return Find(shared, after, limit);
        }

        List<ObjectHandle> owned = Find(search.Where(search.IsOwn), after, limit);
        return owned.Count >= limit ? owned : [.. owned, .. Find(shared, ObjectHandle.None, limit)];
    }

    private List<ObjectHandle> Find(Search search, ObjectHandle after, int limit)
    {
        var found = new List<ObjectHandle>();
        foreach (ObjectIndex index in IndexesFor(search.Login))
        {
            AddMatchesFromIndex(index, search, after, limit, found, objects.Find);
        }

        AddMatchesFromIndex(search.Caller.Objects.Index, search, after, limit, found, search.FindVisibleSessionObject);

        found.Sort();
        return found;
    }

    // Objects without a key type always pass.
    private static bool PassesKeyTypeFilter(HsmObject item, KeyType[]? keyTypes) => keyTypes is null || item.KeyType is not { } type || keyTypes.Contains(type);

    // Adds up to `limit` matches to `found`. Reads the index in batches, until a batch is not full.
    private static void AddMatchesFromIndex(
        ObjectIndex index,
        Search search,
        ObjectHandle after,
        int limit,
        List<ObjectHandle> found,
        Func<ObjectHandle, HsmObject?> find
    )
    {
        Span<ObjectHandle> candidates = stackalloc ObjectHandle[256];
        int stillWanted = limit;
        while (stillWanted > 0)
        {
            int count = index.ReadCandidates(search.Narrow, after, candidates);
            foreach (ObjectHandle handle in candidates[..count])
            {
                if (stillWanted > 0 && find(handle) is { } item && search.Matches(item))
                {
                    found.Add(handle);
                    stillWanted--;
                }
            }

            if (count < candidates.Length)
            {
                return;
            }

            after = candidates[count - 1];
        }
    }

    // Admins and auditors can list all objects. Admins need this to mark keys as trusted. Crypto-users can list their
    // own, shared and public objects. Everyone else can list only public objects.
    private IEnumerable<ObjectIndex> IndexesFor(Login? login) =>
        login?.Role switch
        {
            Role.Admin or Role.Auditor when Permissions.Check(login, Permission.ListAllObjects).IsOk => objects.AllIndexes(),
            Role.CryptoUser => FindIndexes(
                new Viewer(Viewer.Kind.Everyone),
                new Viewer(Viewer.Kind.CryptoUsers),
                new Viewer(Viewer.Kind.Owner, login.User),
                new Viewer(Viewer.Kind.Shared, login.User)
            ),
            _ => FindIndexes(new Viewer(Viewer.Kind.Everyone)),
        };

    private IEnumerable<ObjectIndex> FindIndexes(params Viewer[] viewers) => viewers.Select(objects.IndexOf).OfType<ObjectIndex>();

    private sealed record Search(CallingInstance Caller, Login? Login, Template Narrow, Predicate<HsmObject> Matches)
    {
        public Search Where(Predicate<HsmObject> condition) => this with { Matches = item => condition(item) && Matches(item) };

        public HsmObject? FindVisibleSessionObject(ObjectHandle handle) =>
            Caller.Objects.Find(handle) is { } item && Standings.Of(Login, item) != Standing.None ? item : null;

        public bool IsOwn(HsmObject item) => Standings.Of(Login, item) == Standing.Owner;

        // Standings.Of can't answer this, because it does not show that a public key is also shared.
        public bool IsShared(HsmObject item) => Login is not null && item.SharedWith.Contains(Login.User);
    }
}
