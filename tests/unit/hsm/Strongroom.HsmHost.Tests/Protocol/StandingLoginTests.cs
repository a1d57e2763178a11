using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using static Strongroom.HsmHost.Protocol.LoneHsm;

namespace Strongroom.HsmHost.Protocol;

public sealed class StandingLoginTests : IDisposable
{
    private const string WrongPasswordLine = "app cannot log in: Login: no (CKR 0x000000A0)";

    private readonly LoneHsm _lone = new();
    private readonly TestClock _clock = new();
    private readonly FakeHsm _hsm;

    // The state of the fake HSM. All keys have the label that is searched.
    private readonly ConcurrentDictionary<ulong, (string Owner, ulong Size)> _keys = new();
    private volatile WireAttribute[] _template = [];
    private volatile string _pin = "app:right";
    private volatile bool _isLoggedIn;

    public StandingLoginTests()
    {
        _hsm = _lone.Hsm;
        _hsm.On<LoginRequest, LoginReply>(LogIn);
        _hsm.On<OpenSessionRequest, OpenSessionReply>(_ => new());
        _hsm.On<GetSessionInfoRequest, GetSessionInfoReply>(_ => new(_isLoggedIn ? 3UL : 2UL));
        _hsm.On<GetSettingsRequest, GetSettingsReply>(_ => _isLoggedIn ? new GetSettingsReply(true) : throw Refusal(Ckr.UserNotLoggedIn));
        _hsm.On<GetKeyInfoRequest, GetKeyInfoReply>(call => new(Key(call.Key).Owner, [], 0, 0));
        _hsm.On<GetAttributesRequest, GetAttributesReply>(call => new([new(call.Types[0], 0, BitConverter.GetBytes(Key(call.Handle).Size))]));
        _hsm.On<PerformRequest, PerformReply>(call => new(Describe(call.Use, call.Key, call.Data, "nobody")));
        _hsm.On<FindObjectsRequest, FindObjectsReply>(call =>
        {
            _template = call.Template;
            return new([.. _keys.Keys.Where(_ => _isLoggedIn).Order()], false);
        });
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static byte[] Right => "right"u8.ToArray();

    public void Dispose() => _lone.Dispose();

    [Fact]
    public async Task Wrong_password_is_sent_noted_and_logged_only_once()
    {
        List<string> noted = [];
        await using var login = new StandingLogin(Client(), "app", "wrong"u8.ToArray()) { Time = _clock, NoteWrongPassword = noted.Add };

        for (var call = 0; call < 3; call++)
        {
            Assert.Equal(Ckr.PinIncorrect, (await Assert.ThrowsAsync<HsmRefusedException>(() => login.GetSettingsAsync(Cancel))).Rv);
            _clock.Advance(TimeSpan.FromHours(1));
        }

        Assert.Equal((1, "no", WrongPasswordLine), (_hsm.Count(Function.Login), Assert.Single(noted), Assert.Single(_lone.Log.Beginning("app"))));
    }

    [Fact]
    public async Task Password_is_not_sent_when_it_was_refused_before_a_restart()
    {
        await using var login = new StandingLogin(Client(), "app", Right) { RefusedBefore = "earlier" };

        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() => login.GetSettingsAsync(Cancel));

        Assert.Equal((Ckr.PinIncorrect, "earlier", 0), (refusal.Rv, refusal.Cause, _hsm.Count(Function.Login)));
    }

    [Fact]
    public async Task Locked_user_is_tried_again_after_a_second()
    {
        _hsm.On<LoginRequest, LoginReply>(_ => throw Refusal(Ckr.PinLocked));
        await using var login = new StandingLogin(Client(), "app", Right) { Time = _clock };
        await Assert.ThrowsAsync<HsmRefusedException>(() => login.EnsureFirstLoginAsync(Cancel));
        _hsm.On<LoginRequest, LoginReply>(LogIn);

        _clock.Advance(TimeSpan.FromMilliseconds(999));
        Assert.Equal(Ckr.PinLocked, (await Assert.ThrowsAsync<HsmRefusedException>(() => login.EnsureFirstLoginAsync(Cancel))).Rv);
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        _hsm.IsSilent = true;
        var together = Task.WhenAll(login.EnsureFirstLoginAsync(Cancel), login.EnsureFirstLoginAsync(Cancel));
        _hsm.IsSilent = false;
        await together;
        await login.EnsureFirstLoginAsync(Cancel);

        Assert.Equal(2, _hsm.Count(Function.Login));
        Assert.Equal(["app cannot log in: Login: no (CKR 0x000000A4)", "app has logged in"], _lone.Log.Beginning("app"));
    }

    [Fact]
    public async Task Password_of_a_callback_is_cleared_and_checked_again_with_the_same_number()
    {
        _pin = "not set yet";
        ConcurrentQueue<byte[]> read = new();
        var isReadable = false;
        await using var login = new StandingLogin(Client(), "app", Read) { Time = _clock };
        var unread = await Assert.ThrowsAsync<HsmUnreachableException>(() => login.EnsureFirstLoginAsync(Cancel));
        Assert.Equal(("Cannot read the password: gone", false), (unread.Message, unread.MayHaveTakenEffect));

        isReadable = true;
        await Assert.ThrowsAsync<HsmUnreachableException>(() => login.EnsureFirstLoginAsync(Cancel));
        _clock.Advance(TimeSpan.FromSeconds(1));
        await Assert.ThrowsAsync<HsmRefusedException>(() => login.EnsureFirstLoginAsync(Cancel));
        _pin = "app:right";
        await Waiting.UntilAsync(async () =>
        {
            _clock.Advance(TimeSpan.FromSeconds(5));
            return await Record.ExceptionAsync(() => login.EnsureFirstLoginAsync(Cancel)) is null;
        });

        Assert.Single(_hsm.IdsOf(Function.Login).Take(2).Distinct());
        Assert.All(read, password => Assert.Equal(new byte[5], password));

        ValueTask<byte[]> Read(CancellationToken cancel)
        {
            var password = isReadable ? Right : throw new IOException("gone");
            read.Enqueue(password);
            return new(password);
        }
    }

    [Fact]
    public async Task Function_runs_again_only_when_its_login_or_session_was_lost()
    {
        await using var login = new StandingLogin(Client(), "app", Right);
        _hsm.On<OpenSessionRequest, OpenSessionReply>(_ => throw Refusal(Ckr.DeviceMemory));
        await Assert.ThrowsAsync<HsmRefusedException>(() => login.GetSettingsAsync(Cancel));
        _hsm.On<OpenSessionRequest, OpenSessionReply>(_ => new());
        (ulong Rv, bool IsLoggedIn, int Runs, int Sessions, int Logins)[] rows =
        [
            (Ckr.UserNotLoggedIn, false, 2, 1, 1),
            (Ckr.UserNotLoggedIn, true, 2, 1, 1),
            (Ckr.KeyHandleInvalid, false, 2, 1, 1),
            (Ckr.ObjectHandleInvalid, false, 2, 1, 1),
            (Ckr.KeyHandleInvalid, true, 1, 1, 0),
            (Ckr.ObjectHandleInvalid, true, 1, 1, 0),
            (Ckr.SessionClosed, true, 2, 2, 0),
            (Ckr.SessionHandleInvalid, true, 2, 2, 0),
            (Ckr.DataInvalid, false, 1, 1, 0),
        ];

        foreach (var row in rows)
        {
            _isLoggedIn = row.IsLoggedIn;
            var logins = _hsm.Count(Function.Login);
            List<ulong> sessions = [];
            Task<int> AskAsync(HsmSession session)
            {
                sessions.Add(session.Id);
                return sessions.Count == 1 ? throw Refusal(row.Rv) : Task.FromResult(0);
            }

            var failure = await Record.ExceptionAsync(() => login.AskAsync<int>(AskAsync, Cancel));

            Assert.Equal(row, (row.Rv, row.IsLoggedIn, sessions.Count, sessions.Distinct().Count(), _hsm.Count(Function.Login) - logins));
            Assert.Equal((row.Runs == 2, 1UL), (failure is null, sessions[0] % 2));
        }
    }

    [Theory]
    [InlineData(false, "1", "app can use 2 secret keys with the label k. Change the label of all but one of them")]
    [InlineData(true, "", "")]
    public async Task Own_key_is_preferred_and_several_keys_are_refused(bool usesOwnKeysOnly, string ofOneShared, string ofTwoShared)
    {
        await using var login = new StandingLogin(Client(), "app", Right) { UsesOwnKeysOnly = usesOwnKeysOnly };

        Assert.Equal("2", await FindAsync("bob", "APP"));
        Assert.Equal([Cka.Class, Cka.Label], _template.Select(attribute => attribute.Type));
        Assert.Equal([.. BitConverter.GetBytes(Cko.SecretKey), (byte)'k'], _template.SelectMany(attribute => attribute.Value!.Value.ToArray()));
        Assert.Equal("", await FindAsync());
        Assert.Equal("2", await FindAsync("deleted", "app"));
        Assert.Equal(ofOneShared, await FindAsync("bob"));
        Assert.Equal(ofTwoShared, await FindAsync("bob", "eve"));
        Assert.StartsWith("app can use 2 ", await FindAsync("app", "bob", "app"), StringComparison.Ordinal);
        Assert.Equal([1UL, 2UL, 3UL], await login.FindAsync("k", Cancel));
        Assert.Equal([1UL, 3UL], await login.FindOwnAsync("k", Cancel));
        Assert.Equal(1, _hsm.Count(Function.Login));

        async Task<string> FindAsync(params string[] owners)
        {
            _keys.Clear();
            foreach (var (index, owner) in owners.Index())
            {
                _keys[(ulong)index + 1] = (owner, 32);
            }

            try
            {
                return $"{await login.FindOneAsync("k", Cancel)}";
            }
            catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.TemplateInconsistent)
            {
                return refusal.Cause;
            }
        }
    }

    [Fact]
    public async Task Label_is_looked_up_again_after_a_second_or_when_its_key_is_gone()
    {
        await using var login = new StandingLogin(Client(), "app", Right) { Time = _clock };
        Assert.Null(await PerformAsync(login, Use.Sign));
        _keys[1] = ("bob", 32);
        Assert.Equal("Sign 1 data nobody", await PerformAsync(login, Use.Sign));

        _keys[2] = ("app", 16);
        _clock.Advance(TimeSpan.FromMilliseconds(999));
        Assert.Equal("Encrypt 1 data nobody", await PerformAsync(login, Use.Encrypt));
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal("Encrypt 2 data nobody", await PerformAsync(login, Use.Encrypt));

        _keys.TryRemove(2, out _);
        Assert.Equal("Sign 1 data nobody", await PerformAsync(login, Use.Sign));

        var before = _hsm.Count(Function.Perform);
        _hsm.On<PerformRequest, PerformReply>(_ => throw Refusal(Ckr.ObjectHandleInvalid));
        await Assert.ThrowsAsync<HsmRefusedException>(() => PerformAsync(login, Use.Sign));
        Assert.Equal(before + 2, _hsm.Count(Function.Perform));
    }

    [Fact]
    public async Task Only_a_key_of_the_required_size_encrypts_and_the_request_is_named()
    {
        var request = Guid.NewGuid();
        await using var login = new StandingLogin(Client(), "app", Right) { Time = _clock, EncryptionKeySize = 32 };
        _keys[1] = ("app", 32);
        Assert.Equal("Encrypt 1 data nobody", await PerformAsync(login, Use.Encrypt));
        _hsm.On<PerformForRequest, PerformForReply>(call => new(Describe(call.Use, call.Key, call.Data, call.Request)));
        Assert.Equal($"Encrypt 1 data {request}", await PerformAsync(login, Use.Encrypt, request));
        Assert.Equal(1, _hsm.Count(Function.GetAttributes));

        _keys.Clear();
        _keys[2] = ("app", 16);
        Assert.Equal("Decrypt 2 data nobody", await PerformAsync(login, Use.Decrypt));
        var refusal = await Assert.ThrowsAsync<HsmRefusedException>(() => PerformAsync(login, Use.Encrypt));
        Assert.Equal((Ckr.KeySizeRange, "k is not a key of 256 bits"), (refusal.Rv, refusal.Cause));
    }

    [Fact]
    public async Task Dispose_closes_the_client_although_the_logout_is_refused()
    {
        var client = Client();
        var login = new StandingLogin(client, "app", Right);
        _hsm.On<LogoutRequest, LogoutReply>(_ => throw Refusal(Ckr.DeviceMemory));
        _hsm.On<GenerateRandomRequest, GenerateRandomReply>(call => new(new byte[call.Length]));
        Assert.Equal(5, (await login.GenerateRandomAsync(5, Cancel)).Length);
        Assert.True((await login.GetSettingsAsync(Cancel)).Pkcs1Decryption);

        var began = Stopwatch.GetTimestamp();
        await login.DisposeAsync();
        await login.DisposeAsync();

        // On a busy machine, the client may give up the logout.
        Assert.True(_hsm.Count(Function.Logout) == 1 || Stopwatch.GetElapsedTime(began).TotalSeconds > 0.9);
        Assert.Empty(client.Connections);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => login.AskAsync(_ => Task.FromResult(0), Cancel));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => login.EnsureFirstLoginAsync(Cancel));
    }

    private static async Task<string?> PerformAsync(StandingLogin login, Use use, Guid? request = null) =>
        await login.PerformAsync(request, use, new(1, 0), "k", "data"u8.ToArray(), Cancel) is { } reply ? Encoding.UTF8.GetString(reply.Data.Span) : null;

    private HsmClient Client() => new(_lone.Options);

    private (string Owner, ulong Size) Key(ulong handle) =>
        _keys.TryGetValue(handle, out var key) && key.Owner != "deleted" ? key : throw Refusal(Ckr.KeyHandleInvalid);

    private byte[] Describe(ulong use, ulong key, ReadOnlyMemory<byte> data, string request)
    {
        _ = Key(key);
        return Encoding.UTF8.GetBytes($"{(Use)use} {key} {Encoding.UTF8.GetString(data.Span)} {request}");
    }

    private LoginReply LogIn(LoginRequest request)
    {
        if (_isLoggedIn)
        {
            throw Refusal(Ckr.UserAlreadyLoggedIn);
        }

        _isLoggedIn = Encoding.UTF8.GetString(request.Pin.Span) == _pin;
        return _isLoggedIn ? new LoginReply(new byte[1], 3600) : throw Refusal(Ckr.PinIncorrect);
    }
}
