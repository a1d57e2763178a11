using System.Net.Sockets;
using Strongroom.Client;
using Strongroom.Client.Connections;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

public sealed class ConnectorTests : IDisposable
{
    private static readonly TimeSpan Within = Waiting.Limit;

    private readonly TestAuthority _customer = new("customer");
    private readonly FakeHsm _hsm;
    private readonly KnownHsm _known;
    private readonly HsmClientOptions _options;
    private readonly Connector _connector;

    public ConnectorTests()
    {
        _hsm = new(_customer);
        _known = new(_hsm.EndPoint);
        _options = new()
        {
            ClusterId = TestHsm.Cluster,
            Hsms = [_hsm.EndPoint],
            Trust = TestHsm.Trust(_customer, null),
        };
        _connector = new(_options);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _connector.Dispose();
        _hsm.Dispose();
        _customer.Dispose();
    }

    [Fact]
    public async Task Open_says_that_an_HSM_without_a_common_version_is_too_old()
    {
        _hsm.On<HelloRequest, HelloReply>(_ => throw new HsmRefusedException("", Ckr.FunctionNotSupported, "no version of the protocol in common"));

        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() => _connector.OpenAsync(_known, Within, Cancel));

        Assert.Equal($"the HSM at {_hsm.EndPoint} is too old for this client. Upgrade it to Strongroom 0.11.0 or later", refusal.Cause);
    }

    [Theory]
    [InlineData(4UL, null, RefusalReason.TooFewAdmins)]
    [InlineData(5UL, 120UL, RefusalReason.FormerPasswordValid)]
    public async Task Version_of_the_HSM_decides_the_fields_of_requests_and_refusals(ulong version, ulong? tolerance, RefusalReason reason)
    {
        ulong? received = 1;
        _hsm.Version = version;
        _hsm.On<ReplacePasswordRequest, ReplacePasswordReply>(request =>
        {
            received = request.Tolerance;
            throw new HsmRefusedException("", Ckr.ActionProhibited, "approval by 2 different admin(s) is needed")
            {
                Reason = RefusalReason.FormerPasswordValid,
            };
        });
        await using var connection = await _connector.OpenAsync(_known, Within, Cancel);

        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() =>
            connection.CallAsync<ReplacePasswordRequest, ReplacePasswordReply>(99, new("app", default, 60) { Tolerance = 120 }, Within, Cancel)
        );

        Assert.Equal((tolerance, reason), (received, refusal.Reason));
    }

    [Fact]
    public async Task Open_learns_the_id_and_the_version_of_the_HSM()
    {
        _hsm.Version = 4;

        await using var connection = await _connector.OpenAsync(_known, Within, Cancel);
        await _connector.PingAsync(connection, Within, Cancel);

        Assert.Equal((_hsm.Id, 4UL, true), (connection.Visit!.Hsm, connection.Version, connection.Visit.IsCurrent));
        Assert.Same(_known, connection.Hsm);
        Assert.Equal((1, 0, 1), (_hsm.Count(Function.Attach), _hsm.Count(Function.CloseAllSessions), _hsm.Pings));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Open_presents_the_ticket_and_notes_a_refusal(bool isRefused)
    {
        _hsm.RefusesTickets = isRefused;
        var ticket = LogIn();

        await using var connection = await _connector.OpenAsync(_known, Within, Cancel);

        Assert.Equal(!isRefused, _hsm.IsLoggedIn);
        Assert.Same(isRefused ? ticket : null, connection.RefusedTicket);
    }

    [Theory]
    [InlineData("nothing", 0, true)]
    [InlineData("failover", 1, true)]
    [InlineData("login", 1, true)]
    [InlineData("logout", 1, false)]
    public async Task Open_closes_old_sessions_when_the_HSM_has_missed_a_change(string change, int closings, bool isLoggedIn)
    {
        LogIn();
        await using var first = await _connector.OpenAsync(_known, Within, Cancel);
        switch (change)
        {
            case "failover":
                _connector.Login.MarkOutdated(first.Visit!);
                break;
            case "login":
                LogIn();
                break;
            case "logout":
                _connector.Login.Change(null, null);
                break;
        }

        await using var second = await _connector.OpenAsync(_known, Within, Cancel);

        Assert.Equal((closings, isLoggedIn), (_hsm.Count(Function.CloseAllSessions), _hsm.IsLoggedIn));
        Assert.Equal((2 + closings, true), (_hsm.Count(Function.Hello), second.Visit!.IsCurrent));
    }

    [Fact]
    public async Task Open_fails_as_unreachable_when_the_HSM_is_too_far_behind_to_close_old_sessions()
    {
        _connector.Login.MarkOutdated(_connector.Login.VisitOf(_hsm.Id));
        _hsm.IsBehind = true;

        var failure = await Assert.ThrowsAsync<HsmUnreachableException>(() => _connector.OpenAsync(_known, Within, Cancel));

        Assert.False(failure.MayHaveTakenEffect);
        _hsm.IsBehind = false;
        await using var later = await _connector.OpenAsync(_known, Within, Cancel);
        Assert.Equal(2, _hsm.Count(Function.CloseAllSessions));
    }

    [Fact]
    public async Task Open_sends_no_ticket_to_an_HSM_of_another_cluster()
    {
        using var other = new Connector(_options with { ClusterId = "cluster-aaaaaaaaaaa" });
        using var any = new Connector(_options with { ClusterId = null });

        await Assert.ThrowsAsync<HsmNotTrustedException>(() => other.OpenAsync(_known, Within, Cancel));
        Assert.Equal(0, _hsm.Count(Function.Attach));

        await using var connection = await any.OpenAsync(_known, Within, Cancel);
        Assert.Equal(1, _hsm.Count(Function.Attach));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Probe_succeeds_under_an_unknown_CA_only_when_the_renewed_trust_has_it(bool isRenewed)
    {
        using var former = new TestAuthority("former");
        var renewed = TestHsm.Trust(isRenewed ? _customer : former, null);
        var stale = TestHsm.Trust(former, null).RenewedBy(_ => Task.FromResult(renewed));
        using var connector = new Connector(_options with { Trust = stale });

        var failure = await connector.FindHelloFailureAsync(_known, Within, Cancel);

        Assert.Equal(isRenewed ? null : typeof(HsmNotTrustedException), failure?.GetType());
    }

    [Fact]
    public async Task Probe_only_says_hello_and_returns_the_failure_of_a_stopped_HSM()
    {
        Assert.Null(await _connector.FindHelloFailureAsync(_known, Within, Cancel));
        Assert.Equal((1, 0), (_hsm.Count(Function.Hello), _hsm.Count(Function.Attach)));
        Assert.True(_connector.Hellos.GetTimeout(TimeSpan.Zero) > TimeSpan.Zero);

        _hsm.IsStopped = true;
        Assert.IsType<HsmUnreachableException>(await _connector.FindHelloFailureAsync(_known, Within, Cancel));
    }

    [Fact]
    public async Task Further_connection_presents_no_ticket_and_needs_the_login_at_the_same_HSM()
    {
        var visit = _connector.Login.VisitOf(_hsm.Id);
        await using var anonymous = await _connector.OpenFurtherAsync(_known, visit, Within, Cancel);
        LogIn();

        await Assert.ThrowsAsync<HsmUnreachableException>(() => _connector.OpenFurtherAsync(_known, visit, Within, Cancel));
        await using var plain = await _connector.OpenWithoutTicketAsync(_known, _options.Trust, Within);
        Assert.False(_hsm.IsLoggedIn);

        await using var first = await _connector.OpenAsync(_known, Within, Cancel);
        await using var second = await _connector.OpenFurtherAsync(_known, visit, Within, Cancel);
        Assert.True(second.IsOpen);
        await Assert.ThrowsAsync<HsmUnreachableException>(() => _connector.OpenFurtherAsync(_known, _connector.Login.VisitOf("hsm-other"), Within, Cancel));
    }

    [Fact]
    public void Instance_with_a_stored_key_does_not_reuse_numbers_after_a_restart()
    {
        var stored = _options with { InstanceKey = new byte[32] };
        using var before = new Connector(stored);
        var used = Enumerable.Range(0, 1000).Select(_ => before.NextId()).ToHashSet();
        var stopped = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        Waiting.Until(() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() > stopped);

        using var after = new Connector(stored);

        Assert.Equal(1000, used.Count);
        Assert.True(after.NextId() > used.Max());
    }

    [Theory]
    [InlineData(SocketError.ConnectionRefused, true)]
    [InlineData(SocketError.TimedOut, false)]
    [InlineData(SocketError.HostUnreachable, false)]
    public void Port_is_closed_only_when_the_machine_refuses_the_connection(SocketError error, bool isClosed) =>
        Assert.Equal(isClosed, Connector.IsPortClosed(new IOException("", new SocketException((int)error))));

    private LoginTicket LogIn()
    {
        var ticket = _connector.CreateTicket(new byte[] { 1 }, 3600);
        _connector.Login.Change(ticket, null);
        return ticket;
    }
}
