using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Lookup;

/// <summary>
/// Searches among objects of two users with the same labels and ids. The other user's objects have the lowest handles.
/// </summary>
public sealed class NamesakeTests
{
    private static readonly UserId Caller = new(1);
    private static readonly UserId Other = new(2);

    private readonly FinderTests.ManyKeys _world = new(users: 1, keys: 0);

    public NamesakeTests()
    {
        Add(1, Other, ObjectClass.PublicKey, "demo");
        Add(2, Other, ObjectClass.Certificate, "demo");
        Add(3, Other, ObjectClass.Certificate, "partly");
        Add(4, Other, ObjectClass.PrivateKey, "demo", isShared: true);
        Add(5, Other, ObjectClass.PublicKey, "demo", isShared: true);
        Add(6, Other, ObjectClass.PublicKey, "");
        Add(7, Other, ObjectClass.PublicKey, "theirs");
        Add(11, Caller, ObjectClass.PublicKey, "demo");
        Add(12, Caller, ObjectClass.Certificate, "demo");
        Add(13, Caller, ObjectClass.PrivateKey, "demo");
        Add(14, Caller, ObjectClass.PublicKey, "");
        Add(15, Caller, ObjectClass.PrivateKey, "partly");
    }

    [Theory]
    [InlineData("demo", null, new ulong[] { 11, 12, 13, 4, 5 })]
    [InlineData("demo", nameof(ObjectClass.PublicKey), new ulong[] { 11, 5 })]
    [InlineData("demo", nameof(ObjectClass.Certificate), new ulong[] { 12 })]
    [InlineData("demo", nameof(ObjectClass.PrivateKey), new ulong[] { 13, 4 })]
    [InlineData("partly", nameof(ObjectClass.Certificate), new ulong[] { 3 })]
    [InlineData("partly", null, new ulong[] { 15 })]
    [InlineData("theirs", null, new ulong[] { 7 })]
    [InlineData("", null, new ulong[] { 14, 6 })]
    [InlineData(null, nameof(ObjectClass.PublicKey), new ulong[] { 11, 14, 5, 1, 6, 7 })]
    [InlineData(null, null, new ulong[] { 11, 12, 13, 14, 15, 4, 5, 1, 2, 3, 6, 7 })]
    public void Own_objects_come_first_and_an_own_match_of_a_name_hides_unshared_ones(string? name, string? objectClass, ulong[] expected)
    {
        foreach (AttributeType type in (AttributeType[])[AttributeType.Label, AttributeType.Id])
        {
            RawAttribute[] byName = name is null ? [] : [type.Is(name)];
            RawAttribute[] byClass = objectClass is null ? [] : [AttributeType.Class.Is(Enum.Parse<ObjectClass>(objectClass))];
            Template query = FinderTests.ManyKeys.Query([.. byName, .. byClass]);

            Assert.All(Enumerable.Range(1, expected.Length + 1), limit => Assert.Equal(expected, ReadPages(query, default, limit)));

            // The search of cloudhsm-cli has the same objects in the same order.
            List<FoundObject> filtered = _world.Finder.Find(_world.Caller, query, item => OpenAttributes.Match(item, query), default, int.MaxValue);
            Assert.Equal(expected, filtered.Select(match => match.Handle.Value));
        }
    }

    [Theory]
    [InlineData(11, new ulong[] { 12, 13, 4, 5 })]
    [InlineData(13, new ulong[] { 4, 5 })]
    public void Next_page_skips_nothing_when_the_last_object_was_destroyed(ulong last, ulong[] expected)
    {
        _world.Objects.Remove(new ObjectHandle(last));

        Assert.Equal(expected, ReadPages(FinderTests.ManyKeys.Query(AttributeType.Label.Is("demo")), new ObjectHandle(last), limit: 1));
    }

    [Fact]
    public void Pages_repeat_and_skip_nothing_when_each_last_object_is_destroyed()
    {
        List<ulong> found = [];
        FindPage page;
        do
        {
            page = _world.Finder.Find(_world.Caller, FinderTests.ManyKeys.Query(), new ObjectHandle(found.LastOrDefault()), limit: 2);
            found.AddRange(page.Handles.Select(handle => handle.Value));
            _world.Objects.Remove(page.Handles[^1]);
        } while (page.More);

        Assert.Equal([11, 12, 13, 14, 15, 4, 5, 1, 2, 3, 6, 7], found);
    }

    [Theory]
    [InlineData(false, "user", null, new ulong[] { 11, 12, 14 })]
    [InlineData(false, "USER", null, new ulong[] { 11, 12, 14 })]
    [InlineData(false, "unknown", null, new ulong[] { })]
    [InlineData(false, null, null, new ulong[] { 1, 2, 3, 5, 6, 7, 8, 11, 12, 14 })]
    [InlineData(false, "user", "demo", new ulong[] { 11, 12, 5 })]
    [InlineData(false, "user", "theirs", new ulong[] { 7 })]
    [InlineData(false, "user", "hidden", new ulong[] { })]
    [InlineData(true, "", null, new ulong[] { 11, 12, 13, 14, 15, 16 })]
    [InlineData(true, "unknown", "theirs", new ulong[] { 7 })]
    public void Search_for_a_user_offers_no_other_objects_as_own_ones(bool isLoggedIn, string? user, string? label, ulong[] expected)
    {
        Add(8, Other, ObjectClass.PublicKey, "hidden");
        Add(16, Caller, ObjectClass.PublicKey, "hidden");
        _world.Objects.Put(_world.Objects.Find(new ObjectHandle(16))! with { Flags = ObjectFlags.Token | ObjectFlags.Private });
        CallingInstance caller = isLoggedIn ? _world.Caller : new(default, new Budget());

        FindPage page = _world.Finder.Find(
            caller,
            FinderTests.ManyKeys.Query(label is null ? [] : [AttributeType.Label.Is(label)]),
            default,
            100,
            forUser: user
        );

        Assert.Equal(expected, page.Handles.Select(handle => handle.Value));
    }

    private ulong[] ReadPages(Template query, ObjectHandle after, int limit)
    {
        FindPage page = _world.Finder.Find(_world.Caller, query, after, limit);
        return [.. page.Handles.Select(handle => handle.Value), .. page.More ? ReadPages(query, page.Handles[^1], limit) : []];
    }

    private void Add(ulong handle, UserId owner, ObjectClass objectClass, string name, bool isShared = false) =>
        _world.Objects.Put(
            new HsmObject
            {
                Handle = new ObjectHandle(handle),
                Class = objectClass,
                KeyType = objectClass is ObjectClass.PublicKey or ObjectClass.PrivateKey ? KeyType.Ec : null,
                Flags = ObjectFlags.Token,
                Owner = owner,
                SharedWith = isShared ? [Caller] : [],
                Attributes = AttributeBlob.Pack(
                    new Dictionary<AttributeType, ReadOnlyMemory<byte>>
                    {
                        [AttributeType.Label] = TestHsm.Bytes(name),
                        [AttributeType.Id] = TestHsm.Bytes(name),
                    }
                ),
            }
        );
}
