using System.Text;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Time;

namespace Strongroom.Hsm.Tests.KeyLifecycle;

public sealed class CreationTests
{
    [Theory]
    [InlineData(false, false, 1)]
    [InlineData(true, false, 0)]
    [InlineData(false, true, 0)]
    public async Task Pair_leaves_no_half_when_the_hsm_has_no_room_for_its_session_objects(bool isPublicToken, bool isPrivateToken, int room)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        Tally allObjects = alice.Caller.Budget.Objects;
        int ofOthers = SessionLimits.Objects - room;
        Assert.True(allObjects.TryAdd(ofOthers));

        Assert.Equal(Refusals.TooManyObjects, (await GeneratePair()).Cause);
        Assert.Empty(hsm.Find(alice));
        Assert.Equal(ofOthers, allObjects.Count);

        allObjects.Subtract(1);
        Assert.True((await GeneratePair()).IsOk);
        Assert.Equal(ofOthers + room, allObjects.Count);

        ValueTask<Outcome<KeyPairHandles>> GeneratePair() =>
            hsm.Module.Keys.GeneratePairAsync(
                alice.Caller,
                alice.ReadWrite,
                alice.NextCreation(),
                TestCalls.EcKeyPairGen,
                [AttributeType.EcParams.Is(Templates.P256), AttributeType.Token.Is(isPublicToken)],
                [AttributeType.Token.Is(isPrivateToken)],
                TestHsm.Cancel
            );
    }

    [Fact]
    public async Task Repeated_creation_returns_the_same_handles_for_ten_minutes()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        CreationNumber one = alice.NextCreation();
        CreationNumber two = alice.NextCreation();
        ObjectHandle key = (await Generate(one)).Value;
        KeyPairHandles pair = (await GeneratePair(two)).Value;
        Assert.Equal(key, (await Generate(one)).Value);
        Assert.Equal(pair, (await GeneratePair(two)).Value);
        Assert.NotEqual(pair.Public, pair.Private);
        Assert.NotEqual(key, (await Generate(alice.NextCreation())).Value);

        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        await hsm.RestartAsync();
        alice.Attach(hsm.Module, ticket);
        Assert.Equal(key, (await Generate(one)).Value);
        Assert.Equal(pair, (await GeneratePair(two)).Value);
        Assert.Equal(4, hsm.Find(alice).Count);

        // Each instance numbers its own requests: the same number from another instance is another request.
        TestInstance other = await hsm.UserAsync("alice");
        Assert.NotEqual(
            key,
            (
                await hsm.Module.Keys.GenerateAsync(
                    other.Caller,
                    other.ReadWrite,
                    one,
                    TestCalls.AesKeyGen,
                    Templates.Aes(AttributeType.Token.Is(true)),
                    TestHsm.Cancel
                )
            ).Value
        );

        ValueTask<Outcome<ObjectHandle>> Generate(CreationNumber number) =>
            hsm.Module.Keys.GenerateAsync(
                alice.Caller,
                alice.ReadWrite,
                number,
                TestCalls.AesKeyGen,
                Templates.Aes(AttributeType.Token.Is(true)),
                TestHsm.Cancel
            );

        ValueTask<Outcome<KeyPairHandles>> GeneratePair(CreationNumber number) =>
            hsm.Module.Keys.GeneratePairAsync(
                alice.Caller,
                alice.ReadWrite,
                number,
                TestCalls.EcKeyPairGen,
                [AttributeType.EcParams.Is(Templates.P256), AttributeType.Token.Is(true)],
                [AttributeType.Token.Is(true)],
                TestHsm.Cancel
            );
    }

    [Theory]
    [InlineData(Pkcs11.Ckm.RsaPkcsKeyPairGen, AttributeType.ModulusBits, "0008000000000000")]
    [InlineData(Pkcs11.Ckm.EcKeyPairGen, AttributeType.EcParams, "06082A8648CE3D030107")]
    [InlineData(Pkcs11.Ckm.EcEdwardsKeyPairGen, AttributeType.EcParams, "06032B6570")]
    [InlineData(Pkcs11.Ckm.MlKemKeyPairGen, AttributeType.ParameterSet, "0100000000000000")]
    public async Task Repeated_generation_rebuilds_the_session_public_key_of_a_token_key(ulong mechanism, AttributeType size, string value)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        CreationNumber number = alice.NextCreation();
        Assert.Equal(await GenerateAsync(), await GenerateAsync());

        async Task<(ObjectHandle, ObjectFlags, string)> GenerateAsync()
        {
            Outcome<KeyPairHandles> pair = await hsm.Module.Keys.GeneratePairAsync(
                alice.Caller,
                alice.ReadWrite,
                number,
                TestCalls.EcKeyPairGen with
                {
                    Number = mechanism,
                },
                [new RawAttribute(size, Convert.FromHexString(value))],
                [AttributeType.Token.Is(true)],
                TestHsm.Cancel
            );
            Assert.True(alice.Caller.Objects.TryGet(pair.Value.Public, out HsmObject? half));
            var read = hsm.Module.Objects.GetAttributes(alice.Caller, alice.ReadWrite, half.Handle, [AttributeType.PublicKeyInfo]);
            return (pair.Value.Private, half.Flags, Convert.ToHexString(read.Value[0].Value!.Value.Span));
        }
    }

    [Fact]
    public async Task Repeated_creation_makes_no_second_key_when_the_clock_was_changed()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        CreationNumber number = alice.NextCreation();
        ObjectHandle key = await Generate(number);

        // A new creation makes the HSM drop expired results. The jump of the wall clock must not expire this one.
        hsm.Clock.Jump(TimeSpan.FromHours(1));
        await Generate(alice.NextCreation());
        Assert.Equal(key, await Generate(number));
        Assert.Equal(2, hsm.Find(alice).Count);

        // After a restart only the wall clock shows how old a creation is. Even if the result has expired, the HSM recognises the repeated
        // request by the key's handle.
        await hsm.RestartAsync();
        alice.Attach(hsm.Module, ticket);
        Assert.Equal(key, await Generate(number));
        hsm.Clock.Jump(-TimeSpan.FromDays(2));
        Assert.Equal(key, await Generate(number));
        Assert.Equal(2, hsm.Find(alice).Count);

        async Task<ObjectHandle> Generate(CreationNumber which)
        {
            Outcome<ObjectHandle> made = await hsm.Module.Keys.GenerateAsync(
                alice.Caller,
                alice.ReadWrite,
                which,
                TestCalls.AesKeyGen,
                Templates.Aes(AttributeType.Token.Is(true)),
                TestHsm.Cancel
            );
            Assert.True(made.IsOk, made.WithoutValue().ToString());
            return made.Value;
        }
    }

    [Fact]
    public async Task Simultaneous_attempts_of_one_creation_make_one_object()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        for (int round = 0; round < 5; round++)
        {
            CreationNumber number = alice.NextCreation();
            Task<Outcome<ObjectHandle>>[] tries =
            [
                .. Enumerable
                    .Range(0, 8)
                    .Select(_ =>
                        Task.Run(async () =>
                            await hsm.Module.Keys.GenerateAsync(
                                alice.Caller,
                                alice.ReadWrite,
                                number,
                                TestCalls.AesKeyGen,
                                Templates.Aes(AttributeType.Token.Is(true)),
                                TestHsm.Cancel
                            )
                        )
                    ),
            ];
            Outcome<ObjectHandle>[] made = await Task.WhenAll(tries);
            Assert.Single(made.Select(one => one.Value).Distinct());
            Assert.Equal(round + 1, hsm.Find(alice).Count);
        }
    }

    [Fact]
    public async Task Repeated_deletion_succeeds_and_a_second_deletion_is_refused()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Token.Is(true));
        CreationNumber number = alice.NextCreation();
        Assert.Equal(Outcome.Ok, await Destroy(number));
        Assert.Equal(Outcome.Ok, await Destroy(number));
        Assert.Equal(Rv.ObjectHandleInvalid, (await Destroy(alice.NextCreation())).Rv);

        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        hsm.Clock.Jump(TimeSpan.FromHours(1)); // like another HSM whose wall clock is wrong
        await hsm.RestartAsync();
        alice.Attach(hsm.Module, ticket);
        Assert.Equal(Outcome.Ok, await Destroy(number));
        hsm.BootClock.Uptime += TimeSpan.FromMinutes(11);
        await hsm.AesAsync(alice, AttributeType.Token.Is(true)); // a new result removes the expired ones
        Assert.Equal(Rv.ObjectHandleInvalid, (await Destroy(number)).Rv);

        ValueTask<Outcome> Destroy(CreationNumber one) => hsm.Module.Objects.DestroyAsync(alice.Caller, alice.ReadWrite, one, key, TestHsm.Cancel);
    }

    [Fact]
    public async Task Repeated_change_does_not_undo_a_later_change()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Token.Is(true), AttributeType.Label.Is("new"));

        // Requests and creations have separate numbers, so these requests also have the number of the key's creation.
        await Change(1, "first", "first");
        await Change(2, "second", "second");
        await Change(1, "first", "second");

        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        hsm.Clock.Jump(TimeSpan.FromHours(1)); // like another HSM whose wall clock is wrong
        await hsm.RestartAsync();
        alice.Attach(hsm.Module, ticket);
        await Change(1, "first", "second");

        // Requests without a number are not recognised as repeated, so each of them changes the label.
        await Change(0, "third", "third");
        await Change(0, "fourth", "fourth");
        await Change(0, "third", "third");

        async Task Change(ulong request, string label, string expected)
        {
            Assert.Equal(
                Outcome.Ok,
                await hsm.Module.Objects.SetAttributesAsync(alice.Caller, alice.ReadWrite, key, [AttributeType.Label.Is(label)], TestHsm.Cancel, request)
            );
            Assert.Equal(Encoding.UTF8.GetBytes(expected), hsm.Read(alice, key, AttributeType.Label).Value);
        }
    }

    [Fact]
    public void Records_of_finished_requests_are_deleted_after_ten_minutes_with_any_wall_clock()
    {
        var wall = new TestClock();
        var boot = wall.Boot;
        using var live = new LiveKeys(1);
        var clock = new Clock(wall, boot);
        var view = new ClusterView(clock);
        var follower = new RecordFollower(view, live, clock);

        // This record comes from an HSM whose clock is wrong.
        var done = new DoneRequest(new CreationId(new TestInstance().Key, new CreationNumber(1)), new ObjectHandle(1), wall.Now.AddHours(-1));
        follower.Apply([new(done.Path, 1, done.Write(), follower.Prepare(done.Path, done.Write()))], default);
        wall.Jump(TimeSpan.FromHours(1));
        Assert.Empty(view.ExpiredRequests(10));
        boot.Uptime += TimeSpan.FromMinutes(11);
        Assert.Equal([done.Path], view.ExpiredRequests(10));
    }

    [Fact]
    public async Task Full_disk_refuses_only_changes()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        KeyPairHandles pair = await hsm.EcPairAsync(alice, [AttributeType.Token.Is(true)], [AttributeType.Token.Is(true)]);
        hsm.DiskIsFull = true;
        CreationNumber number = alice.NextCreation();
        Assert.Equal(Refusals.StoreFull, (await Generate()).Cause);
        Assert.Equal(Refusals.StoreFull, (await hsm.DestroyAsync(alice, pair.Public)).Cause);
        Assert.Equal(Refusals.StoreFull, (await hsm.SetAsync(alice, pair.Private, AttributeType.Label.Is("x"))).Cause);
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")); // a login with the right password writes nothing

        // A wrong guess can't be counted now. So from this point on, the right password gets the same answer as a wrong one.
        Assert.Equal(Refusals.StoreFull, (await hsm.TryLoginAsync("alice:a-wrong-guess")).Cause);
        Assert.Equal(Refusals.StoreFull, (await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")).Cause);
        Assert.True(hsm.Sign(alice, pair.Private, [1]).IsOk);
        Assert.True((await hsm.GenerateAesAsync(alice)).IsOk);
        hsm.DiskIsFull = false;
        Assert.True((await Generate()).IsOk);
        Assert.False(hsm.Module.Fault.IsCompleted);

        ValueTask<Outcome<ObjectHandle>> Generate() =>
            hsm.Module.Keys.GenerateAsync(
                alice.Caller,
                alice.ReadWrite,
                number,
                TestCalls.AesKeyGen,
                Templates.Aes(AttributeType.Token.Is(true)),
                TestHsm.Cancel
            );
    }

    [Fact]
    public async Task Keys_survive_a_restart_and_are_never_stored_unencrypted()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        byte[] value = [.. "a key that must not be seen !32B"u8];
        ObjectHandle imported = (
            await hsm.CreateAsync(
                alice,
                Templates.ImportedAes(value, AttributeType.Token.Is(true), AttributeType.Label.Is("nobody reads this label"), AttributeType.Encrypt.Is(true))
            )
        ).Value;
        KeyPairHandles pair = await hsm.EcPairAsync(alice, [AttributeType.Token.Is(true)], [AttributeType.Token.Is(true)]);
        byte[] before = hsm.Perform(alice, Use.Encrypt, TestCalls.AesCbcPad, imported, [1, 2, 3]).Value;
        byte[] signature = hsm.Sign(alice, pair.Private, [5]).Value;
        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        await hsm.RestartAsync();
        alice.Attach(hsm.Module, ticket);
        Assert.Equal(before, hsm.Perform(alice, Use.Encrypt, TestCalls.AesCbcPad, imported, [1, 2, 3]).Value);
        Assert.True(hsm.Perform(alice, Use.Verify, TestCalls.EcdsaSha256, pair.Public, [5], signature).IsOk);
        Assert.Equal(Rv.SignatureInvalid, hsm.Perform(alice, Use.Verify, TestCalls.EcdsaSha256, pair.Public, [6], signature).Rv);

        byte[] stored = [.. Directory.GetFiles(Path.GetDirectoryName(hsm.Database)!).SelectMany(Read)];
        Assert.True(stored.AsSpan().IndexOf(Templates.P256) < 0);
        Assert.True(stored.AsSpan().IndexOf(value) < 0);
        Assert.True(stored.AsSpan().IndexOf("nobody reads this label"u8) < 0);

        static byte[] Read(string path)
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            return bytes;
        }
    }
}
