using Strongroom.Wire;

namespace Strongroom.HsmHost.Consistency;

/// <summary>Asks one HSM for signatures, as the crypto-user of a <see cref="Membership.TestCluster"/>. A client would turn to another HSM.</summary>
internal sealed class SigningConnection : IDisposable
{
    private static readonly WireMechanism HmacSha256 = new(0x251, 0, null, null, null, null, null, null, null);

    private readonly RawConnection _raw;
    private ulong _requests = 10;

    private SigningConnection(RawConnection raw) => _raw = raw;

    /// <summary>Connects, and makes a first signature.</summary>
    public static async Task<SigningConnection> OpenAsync(Membership.TestCluster.Node hsm, ulong key)
    {
        var connection = new SigningConnection(await RawConnection.AttachedAsync(hsm.EndPoint));
        Assert.Equal(0UL, await RawConnection.WhileBehindAsync(connection.LoginAsync));
        Assert.Equal(0UL, await RawConnection.WhileBehindAsync(() => connection.SignAsync(key)));
        return connection;
    }

    /// <summary>Sends a request for a signature.</summary>
    public Task AskAsync(ulong key) =>
        _raw.SendAsync<PerformRequest, PerformReply>(++_requests, new(3, (ulong)Use.Sign, HmacSha256, key, "data"u8.ToArray(), null));

    /// <summary>Waits for the next answer.</summary>
    /// <returns>the CKR_ value; 0: it was done</returns>
    public async Task<ulong> AnswerAsync() => (await _raw.ReceiveAsync()).Rv;

    /// <summary>Asks and waits.</summary>
    public async Task<ulong> SignAsync(ulong key)
    {
        await AskAsync(key);
        return await AnswerAsync();
    }

    public void Dispose() => _raw.Dispose();

    private async Task<ulong> LoginAsync()
    {
        await _raw.SendAsync<LoginRequest, LoginReply>(++_requests, new((ulong)UserType.User, "app:userpassword"u8.ToArray()));
        return await AnswerAsync();
    }
}
