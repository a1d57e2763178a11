using System.Text;
using Strongroom.Client.Connections;
using Strongroom.Files;

namespace Strongroom.Client;

public sealed partial class HsmClient
{
    // 1 while a renewal is running. Other callers do not wait for it, because the old ticket is still valid.
    private int _renewing;

    private InstanceLogin Login => _pool.Connector.Login;

    /// <summary>Logs the instance in, for all its sessions.</summary>
    /// <param name="role">So for an admin, User for a crypto user.</param>
    /// <param name="user">The user's name.</param>
    /// <param name="password">In UTF-8.</param>
    public async Task LoginAsync(UserType role, string user, ReadOnlyMemory<byte> password, CancellationToken cancel = default)
    {
        var pin = BuildPin(user, password);
        using var clearedOnExit = new ClearedBytes(pin);
        await CallAsync<LoginRequest, LoginReply>(new((ulong)role, pin), cancel).InContext();
    }

    /// <summary>Logs a crypto user in. The HSMs count a wrong password only once for each request id.</summary>
    internal async Task LoginAsync(string user, ReadOnlyMemory<byte> password, ulong requestId)
    {
        var pin = BuildPin(user, password);
        using var clearedOnExit = new ClearedBytes(pin);
        var type = BelongsToKeyStore ? UserType.UnattendedUser : UserType.User;
        await SendAsync<LoginRequest, LoginReply>(new((ulong)type, pin), CancellationToken.None, requestId).InContext();
    }

    /// <summary>Returns a challenge for the login of a user with a second factor. The user's key must sign these 32 bytes as a digest.</summary>
    public async Task<ReadOnlyMemory<byte>> BeginMfaLoginAsync(UserType role, string user, CancellationToken cancel = default) =>
        (await CallAsync<BeginMfaLoginRequest, BeginMfaLoginReply>(new((ulong)role, user), cancel).InContext()).Challenge;

    /// <summary>Logs the instance in with a password and a signature.</summary>
    /// <param name="role">So for an admin, User for a crypto user.</param>
    /// <param name="user">The user's name.</param>
    /// <param name="password">In UTF-8.</param>
    /// <param name="challenge">From <see cref="BeginMfaLoginAsync"/>.</param>
    /// <param name="signature">The signature of the challenge.</param>
    public async Task LoginWithMfaAsync(
        UserType role,
        string user,
        ReadOnlyMemory<byte> password,
        ReadOnlyMemory<byte> challenge,
        ReadOnlyMemory<byte> signature,
        CancellationToken cancel = default
    )
    {
        var pin = BuildPin(user, password);
        using var clearedOnExit = new ClearedBytes(pin);
        await CallAsync<LoginWithMfaRequest, LoginWithMfaReply>(new((ulong)role, pin, challenge, signature), cancel).InContext();
    }

    // Gets a new ticket after a login has succeeded but its reply was lost.
    private async Task<LoginReply> FetchLostTicketAsync(CancellationToken cancel)
    {
        var reply = await SendAsync<RenewTicketRequest, RenewTicketReply>(new(), cancel).InContext();
        _pool.AdoptLogin(_pool.Connector.CreateTicket(reply.Ticket, reply.Lifetime));
        return new(reply.Ticket, reply.Lifetime);
    }

    // Returns "user:password". The caller must clear it.
    private static byte[] BuildPin(string user, ReadOnlyMemory<byte> password)
    {
        ArgumentNullException.ThrowIfNull(user);
        var prefix = Encoding.UTF8.GetBytes(user + ":");
        var pin = GC.AllocateUninitializedArray<byte>(prefix.Length + password.Length, pinned: true);
        prefix.CopyTo(pin, 0);
        password.Span.CopyTo(pin.AsSpan(prefix.Length));
        return pin;
    }

    /// <summary>Ends the instance's login.</summary>
    public async Task LogoutAsync(CancellationToken cancel = default)
    {
        var loginNumber = Login.Number;
        try
        {
            await CallAsync<LogoutRequest, LogoutReply>(new(), cancel).InContext();
        }
        catch when (Login.Number == loginNumber)
        {
            // The login number is unchanged, so no HSM has confirmed the logout. Record it locally.
            // The client then ends the login at each HSM before its next call there.
            Login.Change(ticket: null, visit: null);
            throw;
        }
    }

    private async Task<TReply> RenewAndSendAsync<TRequest, TReply>(TRequest request, CancellationToken cancel)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        await RenewTicketAsync(cancel).InContext();
        return await SendAsync<TRequest, TReply>(request, cancel).InContext();
    }

    // Requests a ticket that contains the user's newest credentials.
    private async Task RenewTicketAsync(CancellationToken cancel)
    {
        if (Login.Ticket is not { } ticket || Interlocked.Exchange(ref _renewing, 1) == 1)
        {
            return;
        }

        try
        {
            var reply = await SendAsync<RenewTicketRequest, RenewTicketReply>(new(), cancel).InContext();
            Login.Renew(ticket, _pool.Connector.CreateTicket(reply.Ticket, reply.Lifetime));
        }
        catch (HsmRefusedException)
        {
            // The login has ended. The HSM refuses the next call and reports the cause.
            _pool.EndLogin(ticket);
        }
        finally
        {
            Volatile.Write(ref _renewing, 0);
        }
    }
}
