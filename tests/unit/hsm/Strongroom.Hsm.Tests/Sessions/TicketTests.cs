using System.Formats.Cbor;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Tests.Sessions;

public sealed class TicketTests
{
    [Fact]
    public async Task Ticket_restores_the_login_of_its_own_instance_after_a_restart()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Token.Is(true));
        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        Assert.True(ticket.Length <= 512);
        await hsm.RestartAsync();

        Attachment back = alice.Attach(hsm.Module, ticket);
        Assert.True(back.LoggedIn);
        Assert.Null(back.TicketCause);
        Assert.True(hsm.Read(alice, key, AttributeType.Label).IsOk);

        Attachment thief = new TestInstance().Attach(hsm.Module, ticket);
        Assert.False(thief.LoggedIn);
        Assert.Equal(Refusals.TicketBroken, thief.TicketCause);
        for (int at = 0; at < ticket.Length; at += 7)
        {
            byte[] changed = [.. ticket];
            changed[at] ^= 1;
            Attachment refused = alice.Attach(hsm.Module, changed);
            Assert.Equal(Refusals.TicketBroken, refused.TicketCause);
        }

        Assert.Equal(Refusals.TicketBroken, alice.Attach(hsm.Module, new byte[600]).TicketCause);
    }

    [Fact]
    public async Task Connection_that_does_not_prove_its_instance_is_refused()
    {
        await using TestHsm hsm = await TestHsm.StartAsync();
        var instance = new TestInstance();
        Assert.Equal(Refusals.BadInstanceProof, instance.Prove(hsm.Module, new byte[32], [.. Enumerable.Repeat((byte)1, 32)], []).Cause);
        Assert.True(instance.Prove(hsm.Module, new byte[32], new byte[32], []).IsOk);
    }

    // A server logs in once and runs for months.
    [Fact]
    public async Task Ticket_restores_the_login_after_years()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();

        hsm.BootClock.Uptime += TimeSpan.FromDays(1000);
        hsm.Clock.Jump(TimeSpan.FromDays(1000));
        await hsm.RestartAsync();
        Assert.True(alice.Attach(hsm.Module, ticket).LoggedIn);

        // The machine was restarted, too, and its wall clock is wrong.
        hsm.BootClock.Id = Guid.NewGuid();
        hsm.BootClock.Uptime = TimeSpan.FromSeconds(20);
        hsm.Clock.Jump(-TimeSpan.FromDays(3000));
        await hsm.RestartAsync();
        Assert.True(alice.Attach(hsm.Module, ticket).LoggedIn);
        Assert.True(hsm.Module.Logins.RenewTicket(alice.Caller).IsOk);
    }

    [Fact]
    public async Task Ticket_ends_when_credentials_change_and_when_the_user_is_locked_or_deleted()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob", "carol");
        TestInstance admin = await hsm.AdminAsync();
        Dictionary<string, (TestInstance Instance, byte[] Ticket)> users = [];
        foreach (string name in (string[])["alice", "bob", "carol"])
        {
            TestInstance instance = await hsm.UserAsync(name);
            users[name] = (instance, hsm.Module.Logins.RenewTicket(instance.Caller).Value.Sealed.ToArray());
        }

        Assert.Equal(
            Outcome.Ok,
            await hsm.Module.Users.ChangePasswordAsync(admin.Caller, "alice", Role.CryptoUser, TestHsm.Bytes(TestHsm.UserPassword), TestHsm.Cancel)
        );
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.DeleteAsync(admin.Caller, "bob", Role.CryptoUser, TestHsm.Cancel));
        for (int guess = 0; guess < 5; guess++)
        {
            Assert.Equal(Refusals.PinWrong, (await hsm.TryLoginAsync("carol:wrong-password")).Cause);
        }

        // An active login continues when its user is locked. Otherwise an attacker could stop a server with five wrong guesses.
        Assert.True(hsm.Module.Logins.RenewTicket(users["carol"].Instance.Caller).IsOk);
        await hsm.RestartAsync();
        Refused("alice", Refusals.LoginOfOldPassword);
        Refused("bob", Refusals.LoginOfDeletedUser);
        Refused("carol", Refusals.LoginOfLockedUser);

        void Refused(string name, Cause cause)
        {
            hsm.Notices.Clear();
            (TestInstance instance, byte[] ticket) = users[name];
            Attachment shown = instance.Attach(hsm.Module, ticket);
            Assert.False(shown.LoggedIn);
            Assert.Equal(cause, shown.TicketCause);
            Assert.Equal(cause, hsm.Module.Logins.Explain(instance.Caller, hsm.Module.Logins.RenewTicket(instance.Caller).Cause!));
            instance.Attach(hsm.Module, ticket);
            Assert.Equal($"crypto-user {name}, from : {cause}", Assert.Single(hsm.Notices));
        }
    }

    // The tickets of the first release had another format and were valid for ten minutes. A client with such a ticket stays logged in when
    // the HSM is upgraded.
    [Fact]
    public async Task Ticket_of_the_first_release_is_accepted()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        Login login = alice.Caller.Login!;
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(10);
        writer.WriteInt32(1);
        writer.WriteByteString(alice.Key.ToArray());
        writer.WriteUInt64(login.User.Value);
        writer.WriteTextString("alice");
        writer.WriteInt32((int)Role.CryptoUser);
        writer.WriteUInt64(login.Generation);
        writer.WriteByteString(hsm.BootClock.BootId.ToByteArray());
        writer.WriteInt64((long)hsm.BootClock.Now.TotalMilliseconds);
        writer.WriteInt64(hsm.Clock.GetUtcNow().ToUnixTimeMilliseconds());
        writer.WriteInt64(0);
        writer.WriteEndArray();
        using var sealer = new Sealer(hsm.Keys, "ticket");
        byte[] ticket = sealer.Seal("ticket", 0, writer.Encode());

        hsm.BootClock.Uptime += TimeSpan.FromHours(30);
        await hsm.RestartAsync();
        Assert.True(alice.Attach(hsm.Module, ticket).LoggedIn);
    }
}
