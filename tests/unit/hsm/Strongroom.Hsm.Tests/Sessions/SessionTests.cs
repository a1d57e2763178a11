using System.Buffers;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Sessions;

public sealed class SessionTests
{
    [Fact]
    public async Task Login_applies_to_all_sessions_of_the_instance()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance instance = hsm.Nobody();
        Assert.Equal((SessionState.ReadWritePublic, SessionState.ReadOnlyPublic), States());
        Assert.Equal(Refusals.PinWrong, (await Login("alice:wrong-password")).Cause);
        Assert.Equal(Outcome.Ok, await Login($"alice:{TestHsm.UserPassword}"));
        Assert.Equal((SessionState.ReadWriteUser, SessionState.ReadOnlyUser), States());
        Assert.Equal(Refusals.AlreadyLoggedIn, (await Login($"ALICE:{TestHsm.UserPassword}")).Cause);
        Assert.Equal(Refusals.OtherLoggedIn, (await Login($"bob:{TestHsm.UserPassword}")).Cause);
        Assert.Equal(Outcome.Ok, hsm.Module.Logins.Logout(instance.Caller));
        Assert.Equal(Refusals.NotLoggedIn, hsm.Module.Logins.Logout(instance.Caller).Cause);
        Assert.Equal((SessionState.ReadWritePublic, SessionState.ReadOnlyPublic), States());
        Assert.Equal(Rv.SessionHandleInvalid, hsm.Module.Sessions.GetState(instance.Caller, new SessionId(1)).Rv);
        Assert.Equal(Rv.UserTypeInvalid, (await hsm.Module.Logins.LoginAsync(instance.Caller, (LoginType)9, TestHsm.Bytes("a:b"), TestHsm.Cancel)).Rv);
        foreach (string pin in (string[])["", "alice", ":password", $"{new string('a', 32)}:password", "a b:password"])
        {
            Assert.Equal(Refusals.PinForm, (await Login(pin)).Cause);
        }

        async Task<Outcome> Login(string pin) =>
            (await hsm.Module.Logins.LoginAsync(instance.Caller, LoginType.User, TestHsm.Bytes(pin), TestHsm.Cancel)).WithoutValue();

        (SessionState, SessionState) States() =>
            (hsm.Module.Sessions.GetState(instance.Caller, instance.ReadWrite).Value, hsm.Module.Sessions.GetState(instance.Caller, instance.ReadOnly).Value);
    }

    [Fact]
    public async Task Admin_login_and_read_only_sessions_exclude_each_other()
    {
        await using TestHsm hsm = await TestHsm.StartAsync();
        TestInstance instance = hsm.Nobody();
        Assert.Equal(Outcome.Ok, hsm.Module.Sessions.Open(instance.Caller, instance.ReadOnly));
        Assert.Equal(Refusals.ReadOnlySessionsOpen, (await Login()).Cause);
        Assert.Equal(Outcome.Ok, hsm.Module.Sessions.Close(instance.Caller, instance.ReadOnly));
        Assert.Equal(Outcome.Ok, await Login());
        Assert.Equal(Refusals.AdminLoggedIn, hsm.Module.Sessions.Open(instance.Caller, instance.NextSession(readWrite: false)).Cause);
        Assert.Equal(SessionState.ReadWriteSo, hsm.Module.Sessions.GetState(instance.Caller, instance.ReadWrite).Value);

        async Task<Outcome> Login() =>
            (
                await hsm.Module.Logins.LoginAsync(instance.Caller, LoginType.SecurityOfficer, TestHsm.Bytes($"admin:{TestHsm.AdminPassword}"), TestHsm.Cancel)
            ).WithoutValue();
    }

    [Fact]
    public async Task Session_objects_are_visible_in_all_sessions_of_the_instance_and_end_with_their_session()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        TestInstance elsewhere = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Label.Is("session"));
        Assert.True(key.IsSession);
        Assert.Equal([key], hsm.Find(alice, AttributeType.Label.Is("session")));
        Assert.Empty(hsm.Find(elsewhere, AttributeType.Label.Is("session")));
        Assert.Equal(Rv.ObjectHandleInvalid, hsm.Read(elsewhere, key, AttributeType.Label).Rv);
        Assert.True(hsm.Module.Objects.GetAttributes(alice.Caller, alice.ReadOnly, key, [AttributeType.Label]).IsOk);
        hsm.Module.Sessions.Close(alice.Caller, alice.ReadWrite);
        Assert.Equal(Rv.ObjectHandleInvalid, hsm.Read(alice, key, AttributeType.Label).Rv);
        Assert.Empty(hsm.Find(alice));
    }

    [Fact]
    public async Task Logout_ends_private_session_objects_and_operations_but_not_sessions()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice);
        KeyPairHandles pair = await hsm.EcPairAsync(alice, publicMore: [AttributeType.Private.Is(false)]);
        Assert.True(hsm.Module.Crypto.Begin(alice.Caller, alice.ReadWrite, Use.Sign, TestCalls.EcdsaSha256, pair.Private).IsOk);
        Assert.Equal(Outcome.Ok, hsm.Module.Logins.Logout(alice.Caller));
        var output = new ArrayBufferWriter<byte>();
        Assert.Equal(Rv.OperationNotInitialized, hsm.Module.Crypto.Update(alice.Caller, alice.ReadWrite, Use.Sign, [1], default, output).Rv);
        Assert.Equal([pair.Public], hsm.Find(alice));
        Assert.Equal(
            Outcome.Ok,
            (await hsm.Module.Logins.LoginAsync(alice.Caller, LoginType.User, TestHsm.Bytes($"alice:{TestHsm.UserPassword}"), TestHsm.Cancel)).WithoutValue()
        );
        Assert.Equal(Rv.KeyHandleInvalid, hsm.Perform(alice, Use.Sign, TestCalls.HmacSha256, key, [1]).Rv);
    }

    [Fact]
    public async Task Read_only_session_can_create_session_objects_but_not_change_token_objects()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle token = await hsm.AesAsync(alice, AttributeType.Token.Is(true));
        Assert.Equal(Rv.SessionReadOnly, (await Generate(AttributeType.Token.Is(true))).Rv);
        Assert.True((await Generate()).IsOk);
        Assert.Equal(
            Rv.SessionReadOnly,
            (await hsm.Module.Objects.SetAttributesAsync(alice.Caller, alice.ReadOnly, token, [AttributeType.Label.Is("x")], TestHsm.Cancel)).Rv
        );
        Assert.Equal(Rv.SessionReadOnly, (await hsm.Module.Objects.DestroyAsync(alice.Caller, alice.ReadOnly, alice.NextCreation(), token, TestHsm.Cancel)).Rv);
        Assert.Equal(
            Rv.SessionReadOnly,
            (await hsm.Module.Objects.CopyAsync(alice.Caller, alice.ReadOnly, alice.NextCreation(), token, [], TestHsm.Cancel)).Rv
        );
        Assert.True(
            (
                await hsm.Module.Objects.CopyAsync(alice.Caller, alice.ReadOnly, alice.NextCreation(), token, [AttributeType.Token.Is(false)], TestHsm.Cancel)
            ).IsOk
        );

        ValueTask<Outcome<ObjectHandle>> Generate(params RawAttribute[] more) =>
            hsm.Module.Keys.GenerateAsync(alice.Caller, alice.ReadOnly, alice.NextCreation(), TestCalls.AesKeyGen, Templates.Aes(more), TestHsm.Cancel);
    }

    [Fact]
    public async Task Instance_keeps_its_state_for_a_minute_after_its_connection_is_lost()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        CallingInstance first = alice.Caller;
        hsm.Module.Logins.Detach(alice.Caller);
        hsm.BootClock.Uptime += TimeSpan.FromSeconds(50);
        Assert.True(alice.Attach(hsm.Module).LoggedIn);
        Assert.Same(first, alice.Caller);
        hsm.Module.Logins.Detach(alice.Caller);
        hsm.BootClock.Uptime += TimeSpan.FromSeconds(61);
        Assert.False(alice.Attach(hsm.Module).LoggedIn);
        Assert.NotSame(first, alice.Caller);
    }

    [Fact]
    public async Task Number_of_sessions_of_an_instance_is_limited()
    {
        await using TestHsm hsm = await TestHsm.StartAsync();
        TestInstance instance = hsm.Nobody();
        for (int session = 0; session < SessionLimits.SessionsPerInstance; session++)
        {
            Assert.True(hsm.Module.Sessions.Open(instance.Caller, instance.NextSession(readWrite: true)).IsOk);
        }

        SessionId one = instance.NextSession(readWrite: true);
        Assert.Equal(Refusals.TooManySessions, hsm.Module.Sessions.Open(instance.Caller, one).Cause);
        Assert.Equal(Outcome.Ok, hsm.Module.Sessions.CloseAll(instance.Caller));
        Assert.True(hsm.Module.Sessions.Open(instance.Caller, one).IsOk);
        Assert.Equal(1UL, hsm.Module.ReadCounters().Single(counter => counter.Name == "strongroom_sessions").Value);
    }
}
