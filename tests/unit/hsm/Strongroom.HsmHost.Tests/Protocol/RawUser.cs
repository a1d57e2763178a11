using System.Text;
using Strongroom.Hsm.Outcomes;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>A new crypto-user, logged in on a connection of its own.</summary>
internal sealed class RawUser(RawConnection connection) : IDisposable
{
    public const ulong Session = 3;

    private ulong _creation;
    private ulong _requests = 10;

    public RawConnection Connection => connection;

    public static async Task<RawUser> CreateAsync(TestHsm hsm)
    {
        var pin = Encoding.ASCII.GetBytes($"u{Guid.NewGuid().ToString("N")[..12]}:the-password-1");
        using var admin = new RawUser(await RawConnection.AttachedAsync(hsm.EndPoint));
        await admin.AskAsync<LoginRequest, LoginReply>(new((ulong)UserType.So, "admin:adminpassword"u8.ToArray()));
        await admin.AskAsync<InitPinRequest, InitPinReply>(new(Session, pin));
        var user = new RawUser(await RawConnection.AttachedAsync(hsm.EndPoint));
        await user.AskAsync<LoginRequest, LoginReply>(new((ulong)UserType.User, pin));
        return user;
    }

    public static WireAttribute Flag(ulong type, bool value) => new(type, new[] { value ? (byte)1 : (byte)0 });

    public ulong NextCreation() => ++_creation;

    public async Task<TReply> AskAsync<TRequest, TReply>(TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        await connection.SendAsync<TRequest, TReply>(++_requests, request);
        Assert.Equal(Rv.Ok, (Rv)(await connection.ReceiveAsync()).Rv);
        return connection.Reader.Fields<TReply>();
    }

    public void Dispose() => connection.Dispose();
}
