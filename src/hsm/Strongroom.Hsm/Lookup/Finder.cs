using Strongroom.Files;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Lookup;

/// <summary>
/// Finds the objects that match a query and that the caller may see. Programs take the first match, and any user can choose any label. So
/// the caller's own objects come first, then the shared ones, then all others. An own match of a label or id also hides the others.
/// </summary>
internal sealed class Finder(TokenObjects objects, UserTable users, Logins logins)
{
    /// <summary>Returns a page of C_FindObjects.</summary>
    /// <param name="query">Attributes with the values that the objects must have. Empty: all objects.</param>
    /// <param name="after">None, or the last handle of the previous page.</param>
    /// <param name="limit">1 to 4096.</param>
    /// <param name="keyTypes">Only keys of these types are returned; null: all types.</param>
    /// <param name="forUser">CKA_SR_FOR_USER: a search without label and id returns only own objects. Before a login, those of this user.</param>
    public FindPage Find(CallingInstance caller, Template query, ObjectHandle after, int limit, KeyType[]? keyTypes = null, string? forUser = null)
    {
        limit = Math.Clamp(limit, 1, ClusterLimits.MaxSearchPage);
        Search search = Begin(caller, query, item => PassesKeyTypeFilter(item, keyTypes) && OpenAttributes.Match(item, query), forUser);
        List<FoundObject> found = Find(search, after, limit + 1); // One more match shows whether another page follows.
        bool hasMore = found.Count > limit;
        if (hasMore)
        {
            caller.PageEnds.Add(found[limit - 1]);
        }

        return new FindPage([.. found.Take(limit).Select(match => match.Handle)], hasMore);
    }

    /// <summary>Returns the next matching objects.</summary>
    /// <param name="narrow">Label, id and class that all matches must have. An index uses them to find candidates.</param>
    /// <param name="after">None, or the last handle of the previous page.</param>
    public List<FoundObject> Find(CallingInstance caller, Template narrow, Predicate<HsmObject> matches, ObjectHandle after, int limit) =>
        Find(Begin(caller, narrow, matches, forUser: null), after, limit);

    /// <summary>Returns the matches with the next higher handles, whoever owns them.</summary>
    public List<FoundObject> FindByHandle(CallingInstance caller, Template narrow, Predicate<HsmObject> matches, ObjectHandle after, int limit) =>
        Find(new Search(caller, logins.Current(caller), narrow, matches), after, limit);

    private static bool HasValue(Template query, AttributeType type) => query.TryGet(type, out ReadOnlyMemory<byte> value) && !value.IsEmpty;

    private Search Begin(CallingInstance caller, Template narrow, Predicate<HsmObject> matches, string? forUser)
    {
        var search = new Search(caller, logins.Current(caller), narrow, matches);
        if (search.Login is { Role: Role.CryptoUser } login)
        {
            return search with { User = login.User, ListsOnlyOwn = forUser is not null };
        }

        // An unknown name gets the same answers as a user without objects.
        return search.Login is null && forUser is not null
            ? search with
            {
                User = users.FindByRawName(Role.CryptoUser, forUser)?.Id ?? UserId.None,
                ListsOnlyOwn = true,
            }
            : search;
    }

    private List<FoundObject> Find(Search search, ObjectHandle after, int limit)
    {
        var found = new List<FoundObject>();
        Search visible = search.Where(search.CanSee);
        for (SearchGroup group = FirstGroup(search, after); group <= SearchGroup.Others && found.Count < limit && !IsHidden(search, group); group++)
        {
            foreach (ObjectHandle handle in FindInGroup(visible, group, after, limit - found.Count))
            {
                found.Add(new FoundObject(group, handle));
            }

            after = ObjectHandle.None;
        }

        return found;
    }

    // If nothing shows the group of the previous page's last object, assume the first group. This may repeat objects, but skips none.
    private SearchGroup FirstGroup(Search search, ObjectHandle after)
    {
        if (search.User is null)
        {
            return SearchGroup.Others;
        }

        if (search.Caller.PageEnds.GroupOf(after) is { } remembered)
        {
            return remembered;
        }

        HsmObject? last = after.IsSession ? search.Caller.Objects.Find(after) : objects.Find(after);
        return last is not null && search.CanSee(last) ? search.GroupOf(last) : SearchGroup.Own;
    }

    private bool IsHidden(Search search, SearchGroup group)
    {
        if (search.User is null || group == SearchGroup.Own)
        {
            return false;
        }

        // Any user can share a key, so a list of own objects also omits the shared ones.
        if (!HasValue(search.Narrow, AttributeType.Label) && !HasValue(search.Narrow, AttributeType.Id))
        {
            return search.ListsOnlyOwn;
        }

        // An own public key hides its namesakes even before the login that makes it visible.
        return group == SearchGroup.Others && FindInGroup(search, SearchGroup.Own, ObjectHandle.None, limit: 1).Any();
    }

    private IEnumerable<ObjectHandle> FindInGroup(Search search, SearchGroup group, ObjectHandle after, int limit)
    {
        var found = new List<ObjectHandle>();
        Search inGroup = search.Where(item => search.GroupOf(item) == group);
        foreach (ObjectIndex index in IndexesFor(search, group))
        {
            AddMatchesFromIndex(index, inGroup, after, limit, found, objects.Find);
        }

        AddMatchesFromIndex(search.Caller.Objects.Index, inGroup.Where(search.CanSee), after, limit, found, search.Caller.Objects.Find);
        found.Sort();
        return found.Take(limit);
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

    private IEnumerable<ObjectIndex> IndexesFor(Search search, SearchGroup group)
    {
        if (search.User is not { } user)
        {
            return VisibleIndexes(search.Login);
        }

        if (group == SearchGroup.Others)
        {
            var everyone = new Viewer(Viewer.Kind.Everyone);
            return search.Login is null ? FindIndexes(everyone) : FindIndexes(everyone, new Viewer(Viewer.Kind.CryptoUsers));
        }

        bool isOwn = group == SearchGroup.Own;
        var ofPublicObjects = new Viewer(isOwn ? Viewer.Kind.OwnerOfPublic : Viewer.Kind.SharedPublic, user);
        return search.Login is null
            ? FindIndexes(ofPublicObjects)
            : FindIndexes(ofPublicObjects, new Viewer(isOwn ? Viewer.Kind.Owner : Viewer.Kind.Shared, user));
    }

    // Admins and auditors can list all objects. Admins need this to mark keys as trusted. Crypto-users can list their
    // own, shared and public objects. Everyone else can list only public objects.
    private IEnumerable<ObjectIndex> VisibleIndexes(Login? login) =>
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
        /// <summary>The user whose objects come first. Null: all objects are in the last group.</summary>
        public UserId? User { get; init; }

        public bool ListsOnlyOwn { get; init; }

        public Search Where(Predicate<HsmObject> condition) => this with { Matches = item => condition(item) && Matches(item) };

        public bool CanSee(HsmObject item) => Standings.Of(Login, item) != Standing.None;

        public SearchGroup GroupOf(HsmObject item)
        {
            if (User is not { } user)
            {
                return SearchGroup.Others;
            }

            // The caller has created all its session objects, maybe during an earlier login.
            if (item.Owner == user || (Login is null && item.Handle.IsSession))
            {
                return SearchGroup.Own;
            }

            return item.SharedWith.Contains(user) ? SearchGroup.Shared : SearchGroup.Others;
        }
    }
}
