using System.Collections.Concurrent;
using System.ComponentModel;
using System.Text;
using Strongroom.Pkcs11;

namespace Strongroom.Client;

/// <summary>
/// A crypto user's login for long-running servers. If an HSM fails, it opens its session at another one. If the login ends, it logs in
/// again. It never repeats a wrong password, because the fifth wrong attempt would lock the user. It continues when a locked user is unlocked.
/// Secret keys are identified by their labels.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StandingLogin : IAsyncDisposable
{
    private static readonly TimeSpan LogoutWithin = TimeSpan.FromSeconds(1);

    // How long handles are cached. After that, the label may belong to a second key, or to an own key in addition to a shared one. A search
    // takes the HSM some microseconds.
    private static readonly TimeSpan HandleLifetime = TimeSpan.FromSeconds(1);

    private readonly HsmClient _client;
    private readonly string _user;
    private readonly LoginAttempts _logins;
    private readonly byte[] _password = [];
    private readonly ConcurrentDictionary<string, (ulong Handle, long Since)> _handles = new(StringComparer.Ordinal);

    // For each label, the handle of the key that has the required size. The size of a key never changes.
    private readonly ConcurrentDictionary<string, ulong> _checkedHandles = new(StringComparer.Ordinal);

    // Guards writes to the two tasks.
    private readonly Lock _lock = new();

    // Null until it is needed, and again after it was lost.
    private volatile Task<HsmSession>? _session;
    private volatile Task? _disposal;

    /// <param name="client">This object owns it from now on. It need not be logged in.</param>
    /// <param name="user">Name of a crypto user.</param>
    /// <param name="password">In UTF-8. This object makes a copy.</param>
    public StandingLogin(HsmClient client, string user, ReadOnlyMemory<byte> password)
    {
        _client = client;
        _user = user;
        _password = password.ToArray();
        _logins = new(client, user, _ => new([.. _password])) { RechecksWrongPasswords = client.BelongsToKeyStore };
    }

    /// <param name="readPassword">Called for each login. It returns a new array, which is cleared afterwards.</param>
    internal StandingLogin(HsmClient client, string user, Func<CancellationToken, ValueTask<byte[]>> readPassword)
    {
        _client = client;
        _user = user;
        _logins = new(client, user, readPassword) { RechecksWrongPasswords = true };
    }

    /// <summary>Whether to ignore shared keys. They can have any label, even that of one of the user's keys.</summary>
    public bool UsesOwnKeysOnly { get; init; }

    /// <summary>The size in bytes that a key must have to encrypt. Keys of other sizes can still decrypt. Null: any size.</summary>
    public int? EncryptionKeySize { get; init; }

    /// <summary>Decides when a label is looked up again.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Called when an HSM has found the password wrong. A server can store the cause, and pass it to <see cref="RefusedBefore"/> after a restart.</summary>
    public Action<string>? NoteWrongPassword { get; init; }

    /// <summary>The cause for which an HSM has refused this password earlier. If it is set, the password is not sent.</summary>
    public string? RefusedBefore { get; init; }

    /// <summary>Runs a function with the session. If the session or the login was lost, the function runs a second time.</summary>
    /// <exception cref="HsmRefusedException">The HSM refused the request.</exception>
    /// <exception cref="HsmUnreachableException">No HSM answers.</exception>
    public async Task<T> AskAsync<T>(Func<HsmSession, Task<T>> ask, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(ask);
        var loginCount = _logins.Count;
        var session = GetSessionAsync();
        try
        {
            return await ask(await session.WaitAsync(cancel).InContext()).InContext();
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.UserNotLoggedIn)
        {
            await LogInAsync(loginCount, cancel).InContext();
        }
        catch (HsmRefusedException refusal) when (refusal.Rv is Ckr.ObjectHandleInvalid or Ckr.KeyHandleInvalid)
        {
            // Private handles also look invalid after the login has ended. So throw only if the login has lasted.
            var opened = await session.InContext();
            if (await opened.IsLoggedInAsync(cancel).InContext() && _logins.Count == loginCount)
            {
                throw;
            }

            await LogInAsync(loginCount, cancel).InContext();
        }
        catch (HsmRefusedException refusal) when (refusal.Rv is Ckr.SessionClosed or Ckr.SessionHandleInvalid)
        {
            // Forget the lost session, unless another call has already replaced it.
            _ = Interlocked.CompareExchange(ref _session, null, session);
        }

        return await ask(await GetSessionAsync().WaitAsync(cancel).InContext()).InContext();
    }

    /// <summary>Logs in, unless this has succeeded before.</summary>
    internal Task EnsureFirstLoginAsync(CancellationToken cancel) => LogInAsync(countBefore: 0, cancel);

    /// <summary>Returns the cluster's settings. This also checks the login, and leaves no audit log entry.</summary>
    /// <exception cref="HsmRefusedException">The user can't log in.</exception>
    /// <exception cref="HsmUnreachableException">No HSM answers.</exception>
    public Task<GetSettingsReply> GetSettingsAsync(CancellationToken cancel = default) => AskAsync(_ => _client.GetSettingsAsync(cancel), cancel);

    /// <summary>Returns the handles of all secret keys with a label.</summary>
    public Task<IReadOnlyList<ulong>> FindAsync(string label, CancellationToken cancel = default) => FindAsync(SecretKeyTemplate(label), cancel);

    /// <summary>Returns the handles of all objects that match.</summary>
    public async Task<IReadOnlyList<ulong>> FindAsync(WireAttribute[] template, CancellationToken cancel = default)
    {
        var loginCount = _logins.Count;
        var handles = await AskAsync(session => session.FindAsync(template, cancel), cancel).InContext();

        if (handles.Count > 0)
        {
            return handles;
        }

        // Without a login, the HSM silently omits private objects. Search again even if the login exists now,
        // because another call may have logged in after the first search.
        if (!await AskAsync(session => session.IsLoggedInAsync(cancel), cancel).InContext())
        {
            await LogInAsync(loginCount, cancel).InContext();
        }

        return await AskAsync(session => session.FindAsync(template, cancel), cancel).InContext();
    }

    /// <summary>Returns the handles of the user's own secret keys with a label.</summary>
    public Task<IReadOnlyList<ulong>> FindOwnAsync(string label, CancellationToken cancel = default) => FindOwnAsync(SecretKeyTemplate(label), cancel);

    /// <summary>Returns the handles of the user's own keys that match.</summary>
    public async Task<IReadOnlyList<ulong>> FindOwnAsync(WireAttribute[] template, CancellationToken cancel = default)
    {
        var handles = await FindAsync(template, cancel).InContext();
        var isOwn = await Task.WhenAll(handles.Select(key => IsOwnAsync(key, cancel))).InContext();
        return [.. handles.Where((_, index) => isOwn[index])];
    }

    /// <summary>Returns the only secret key with a label, or null. An own key is preferred to shared ones.</summary>
    /// <exception cref="HsmRefusedException">Several own keys have the label, or only several shared ones.</exception>
    public Task<ulong?> FindOneAsync(string label, CancellationToken cancel = default) =>
        FindOneAsync(SecretKeyTemplate(label), $"secret keys with the label {label}", cancel);

    /// <summary>Like the other overload, for any kind of key.</summary>
    /// <param name="template">The attributes of the key.</param>
    /// <param name="keys">Describes such keys in the message of the refusal.</param>
    /// <exception cref="HsmRefusedException">Several keys match.</exception>
    public async Task<ulong?> FindOneAsync(WireAttribute[] template, string keys, CancellationToken cancel = default)
    {
        var search = UsesOwnKeysOnly ? FindOwnAsync(template, cancel) : FindAsync(template, cancel);
        var matches = await search.InContext();
        var mayPreferOwnKeys = matches.Count > 1 && !UsesOwnKeysOnly;
        if (mayPreferOwnKeys && await FindOwnAsync(template, cancel).InContext() is { Count: > 0 } ownKeys)
        {
            matches = ownKeys;
        }

        return matches switch
        {
            [] => null,
            [var only] => only,
            { Count: var count } => throw new HsmRefusedException(
                "FindObjects",
                Ckr.TemplateInconsistent,
                $"{_user} can use {count} {keys}. Change the label of all but one of them"
            ),
        };
    }

    /// <summary>Uses the secret key with a label. Returns null if there is no such key.</summary>
    /// <param name="request">The id of the causing request for the audit log, or null.</param>
    /// <param name="use">The operation, such as encrypting.</param>
    /// <param name="mechanism">The mechanism with its parameter.</param>
    /// <param name="label">The key's label.</param>
    /// <param name="data">The input.</param>
    public async Task<PerformReply?> PerformAsync(
        Guid? request,
        Use use,
        WireMechanism mechanism,
        string label,
        ReadOnlyMemory<byte> data,
        CancellationToken cancel = default
    )
    {
        // If the cached handle is no longer valid, look up the label again, but only once.
        var hasLookedUpAgain = false;
        while (true)
        {
            if (await FindCachedAsync(label, cancel).InContext() is not { } handle)
            {
                return null;
            }

            try
            {
                if (use == Use.Encrypt && EncryptionKeySize is { } size && _checkedHandles.GetValueOrDefault(label) != handle)
                {
                    await RequireSizeAsync(label, handle, size, cancel).InContext();
                }

                Task<PerformReply> PerformIn(HsmSession session) =>
                    request is { } id
                        ? session.PerformForAsync(id, use, mechanism, handle, data, cancel)
                        : session.PerformAsync(use, mechanism, handle, data, cancel);

                return await AskAsync<PerformReply>(PerformIn, cancel).InContext();
            }
            catch (HsmRefusedException refusal) when (!hasLookedUpAgain && refusal.Rv is Ckr.KeyHandleInvalid or Ckr.ObjectHandleInvalid)
            {
                _handles.TryRemove(label, out _);
                hasLookedUpAgain = true;
            }
        }
    }

    /// <summary>Returns random bytes from the HSM.</summary>
    public Task<ReadOnlyMemory<byte>> GenerateRandomAsync(int length, CancellationToken cancel = default) => _client.GenerateRandomAsync(length, cancel);

    /// <summary>Logs out if an HSM answers at once. Further calls of this method only wait for the first one.</summary>
    public ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            return new(_disposal ??= OwnThreads.Start(LogOutAndCloseAsync));
        }
    }

    // Returns the handle of the secret key with a label, or null. A recent result is reused.
    private async ValueTask<ulong?> FindCachedAsync(string label, CancellationToken cancel)
    {
        if (_handles.TryGetValue(label, out var cached) && Time.GetElapsedTime(cached.Since) < HandleLifetime)
        {
            return cached.Handle;
        }

        var askedAt = Time.GetTimestamp();
        var handle = await FindOneAsync(label, cancel).InContext();
        if (handle is not null)
        {
            _handles[label] = (handle.Value, askedAt);
        }

        return handle;
    }

    private async Task LogOutAndCloseAsync()
    {
        _logins.Dispose();
        try
        {
            await _client.LogoutAsync().WaitAsync(LogoutWithin, OwnThreads.Time).InContext();
        }
        catch (Exception failed)
            when (failed is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException or TimeoutException or PlatformNotSupportedException)
        {
            // If this fails, the HSMs end the login later.
        }

        await _client.DisposeAsync().InContext();
        CryptographicOperations.ZeroMemory(_password);
    }

    private static WireAttribute[] SecretKeyTemplate(string label) =>
        [new(Cka.Class, BitConverter.GetBytes(Cko.SecretKey)), new(Cka.Label, Encoding.UTF8.GetBytes(label))];

    private async Task RequireSizeAsync(string label, ulong key, int size, CancellationToken cancel)
    {
        var attributes = await AskAsync(session => session.GetAttributesAsync(key, [Cka.ValueLen], cancel), cancel).InContext();
        var hasSize = attributes[0].Value is { Length: sizeof(ulong) } value && BitConverter.ToUInt64(value.Span) == (ulong)size;
        if (!hasSize)
        {
            throw new HsmRefusedException("Perform", Ckr.KeySizeRange, $"{label} is not a key of {8 * size} bits");
        }

        _checkedHandles[label] = key;
    }

    // Whether the user owns the key. Case is ignored, because the HSMs store user names in lower case.
    private async Task<bool> IsOwnAsync(ulong key, CancellationToken cancel)
    {
        try
        {
            var info = await AskAsync(_ => _client.GetKeyInfoAsync(key, cancel), cancel).InContext();
            return info.Owner.Equals(_user, StringComparison.OrdinalIgnoreCase);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv is Ckr.KeyHandleInvalid or Ckr.ObjectHandleInvalid)
        {
            return false; // The key has just been deleted.
        }
    }

    private Task LogInAsync(int countBefore, CancellationToken cancel) =>
        RefusedBefore is null
            ? _logins.LogInAsync(countBefore, Time, NoteWrongPassword, cancel)
            : throw new HsmRefusedException("Login", Ckr.PinIncorrect, RefusedBefore);

    // Returns the session, or opens it. Calls share one attempt, so that they don't wait in turn during an outage.
    private Task<HsmSession> GetSessionAsync()
    {
        ObjectDisposedException.ThrowIf(_disposal is not null, typeof(HsmClient));
        if (_session is { IsCompletedSuccessfully: true } open)
        {
            return open;
        }

        lock (_lock)
        {
            if (_session is { IsFaulted: false, IsCanceled: false } opening)
            {
                return opening;
            }

            return _session = OwnThreads.Start(() => _client.OpenSessionAsync(readWrite: true));
        }
    }
}
