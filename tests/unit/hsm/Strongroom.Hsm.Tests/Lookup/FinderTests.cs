using Strongroom.Files;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Lookup;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Time;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Lookup;

public sealed class FinderTests
{
    [Fact]
    public async Task Each_caller_finds_exactly_the_visible_objects()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        TestInstance alice = await hsm.UserAsync("alice");
        TestInstance bob = await hsm.UserAsync("bob");
        ObjectHandle secret = await hsm.AesAsync(alice, AttributeType.Token.Is(true), AttributeType.Label.Is("same"), AttributeType.Private.Is(false));
        KeyPairHandles pair = await hsm.EcPairAsync(
            alice,
            [AttributeType.Token.Is(true), AttributeType.Label.Is("same"), AttributeType.Id.Is([1])],
            [AttributeType.Token.Is(true), AttributeType.Id.Is([1])]
        );
        ObjectHandle bobs = await hsm.AesAsync(bob, AttributeType.Token.Is(true), AttributeType.Label.Is("same"));
        Assert.Equal(Sorted(secret, pair.Public, pair.Private), hsm.Find(alice));
        Assert.Equal([bobs, pair.Public], hsm.Find(bob));
        Assert.Equal(Sorted(secret, pair.Public), hsm.Find(alice, AttributeType.Label.Is("same")));
        Assert.Equal([pair.Private], hsm.Find(alice, AttributeType.Id.Is([1]), AttributeType.Class.Is(ObjectClass.PrivateKey)));
        Assert.Equal([pair.Public], hsm.Find(bob, AttributeType.Id.Is([1]), AttributeType.Label.Is("same")));
        Assert.Equal([secret], hsm.Find(alice, AttributeType.ValueLen.Is(32UL)));
        Assert.Equal([pair.Private], hsm.Find(alice, AttributeType.AlwaysAuthenticate.Is(false)));
        Assert.Equal(
            Sorted(pair.Public, pair.Private),
            hsm.Module.Objects.Find(alice.Caller, alice.ReadWrite, [], default, 10, [KeyType.Rsa, KeyType.Ec]).Value.Handles
        );
        Assert.Empty(hsm.Find(alice, AttributeType.Value.Is(new byte[32])));
        Assert.Empty(hsm.Find(hsm.Nobody()));
        Assert.Equal(4, hsm.Find(await hsm.AdminAsync()).Count);
        Assert.Equal(Rv.AttributeTypeInvalid, hsm.Module.Objects.Find(alice.Caller, alice.ReadWrite, [((AttributeType)0x9999).Is(true)], default, 10).Rv);
    }

    [Fact]
    public void Next_page_continues_after_the_previous_one()
    {
        var world = new ManyKeys(users: 3, keys: 6000);
        var all = new List<ObjectHandle>();
        FindPage page;
        do
        {
            page = world.Finder.Find(world.Caller, ManyKeys.Query(), all.Count == 0 ? default : all[^1], 1000);
            all.AddRange(page.Handles);
        } while (page.More);
        Assert.Equal(2000, all.Count);
        Assert.Equal(all.Order().Distinct(), all);
    }

    [Fact]
    public void Label_finds_the_users_only_key_among_many()
    {
        // bench/run measures how long such a search takes.
        var world = new ManyKeys(users: 100, keys: 100_000);

        Assert.Single(world.Finder.Find(world.Caller, ManyKeys.Query(AttributeType.Label.Is("key-4200")), default, 16).Handles);
    }

    private static IEnumerable<ObjectHandle> Sorted(params ObjectHandle[] handles) => handles.Order();

    /// <summary>Keys of several users, without a store.</summary>
    internal sealed class ManyKeys
    {
        public ManyKeys(int users, int keys)
        {
            var clock = new Clock(TimeProvider.System, BootClock.System);
            var state = new ClusterView(clock);
            state.Users.Put(new UserRecord(new UserId(1), "user", Role.CryptoUser, default, 1));
            for (int key = 0; key < keys; key++)
            {
                Objects.Put(
                    new HsmObject
                    {
                        Handle = new ObjectHandle((ulong)key * 2654435761 % 4294967296 + 1),
                        Class = ObjectClass.SecretKey,
                        KeyType = KeyType.Aes,
                        Flags = ObjectFlags.Token,
                        Owner = new UserId((ulong)(key % users) + 1),
                        Attributes = AttributeBlob.Pack(
                            new Dictionary<AttributeType, ReadOnlyMemory<byte>> { [AttributeType.Label] = System.Text.Encoding.ASCII.GetBytes($"key-{key}") }
                        ),
                    }
                );
            }

            var logins = new Logins(state, clock, _ => { }, _ => { });
            Finder = new Finder(Objects, state.Users, logins);
            Logins.TryLogIn(Caller, new Login(new UserId(1), "user", Role.CryptoUser, 1, default));
        }

        public Finder Finder { get; }

        public TokenObjects Objects { get; } = new();

        public CallingInstance Caller { get; } = new(default, new Budget());

        public static Template Query(params RawAttribute[] attributes) => Template.Decode(attributes).Value;
    }
}
