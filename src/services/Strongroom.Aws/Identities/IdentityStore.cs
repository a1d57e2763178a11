using System.Security.Cryptography;
using System.Text.Json;
using Strongroom.Files;

namespace Strongroom.Aws.Identities;

/// <summary>
/// Reads and changes identities.sealed in the API server's folder. Commands change the file, and the server reads it in another process.
/// Each change replaces the whole file. The server checks every few milliseconds whether the file has changed, and a command returns only
/// after that time. So a deleted key is refused from the moment when the command returns.
/// </summary>
public sealed class IdentityStore(string folder) : IDisposable
{
    private const string Purpose = "identities";
    private const string RootFile = "root.key";
    private const int MaxFileLength = 64 << 20;
    private const int MarkSize = 29; // version, salt and nonce; the last two are random for each encryption
    private const string CommonPurpose = "common identities";
    private readonly string _common = Path.Combine(folder, "identities-common.sealed");

    private readonly string _frozen = Path.Combine(folder, "identities.frozen");

    // The content of the file identities-common.sealed, as far as this process knows.
    private byte[]? _written;
    private readonly string _file = Path.Combine(folder, "identities.sealed");

    // Replaced when a restore has replaced the folder. The old key is not cleared, because other threads may still use it.
    private volatile ServerRoot _root = ServerRoot.OpenOrCreate(Path.Combine(folder, RootFile));

    // If the file's last write is longer ago than this, any later write has another time. Then the time is enough to show whether the file was
    // replaced.
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(1);

    // Limits how often the file is checked if there are thousands of requests in a second.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    // After this time no server uses the old file any more. The clock that servers read may also be up to 10 ms late.
    private static readonly TimeSpan SeenWithin = 3 * Interval;

    // Readers need no lock, because the value is always replaced as a whole. If two readers read the file at the same time, both results
    // are correct.
    private volatile Held? _held;

    /// <param name="Identities">The content of the file.</param>
    /// <param name="Written">When the file was written. Null if this was so recently that the next write could have the same time.</param>
    /// <param name="LookedAt">Environment.TickCount64 just before the file was read.</param>
    private sealed record Held(KnownIdentities Identities, DateTime? Written, long LookedAt);

    /// <summary>Where the files are.</summary>
    public string Folder => folder;

    /// <summary>The key that session tokens are sealed under too, until <see cref="EndSessions"/> is called.</summary>
    internal ServerRoot Root => _root;

    internal string SessionKeyFile { get; } = Path.Combine(folder, "sessions.key");

    /// <summary>Replaces the key of this server's session tokens. All sessions end, and an earlier copy of the folder can't create valid tokens.</summary>
    public void EndSessions()
    {
        var key = RandomNumberGenerator.GetBytes(ServerRoot.KeySize);
        DurableFile.Replace(SessionKeyFile, key, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        CryptographicOperations.ZeroMemory(key);
    }

    /// <summary>Returns the current identities.</summary>
    /// <exception cref="IdentityException">The file is missing, damaged, or not encrypted under this server's root key.</exception>
    public KnownIdentities Read() => _held is { } held && Environment.TickCount64 - held.LookedAt < Interval.TotalMilliseconds ? held.Identities : Look();

    /// <summary>
    /// Applies a change to the record. When this returns, the new record is durable and the server uses it. If there is no file yet, the
    /// change starts with one new account.
    /// </summary>
    /// <exception cref="IdentityException">The identities are frozen.</exception>
    public IdentityRecord Change(Func<IdentityRecord, IdentityRecord> change) =>
        Write(record =>
            File.Exists(_frozen)
                ? throw new IdentityException(
                    "The KMS server of this machine was withdrawn, so it can't change the users and roles of the KMS. Use another server, or run: strongroom kms create"
                )
                : change(record)
        );

    /// <summary>Applies changes that other servers have made. This also works while the identities are frozen, because they may end access.</summary>
    public IdentityRecord Receive(Func<IdentityRecord, IdentityRecord> change) => Write(change);

    /// <summary>Refuses this server's own changes until <see cref="Thaw"/>. This is for a server that shares its identities and was withdrawn.</summary>
    public void Freeze()
    {
        if (!File.Exists(_frozen))
        {
            DurableFile.Replace(_frozen, [], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    /// <summary>Allows changes again. Discards the changes that the other servers did not receive before this server was withdrawn.</summary>
    public void Thaw()
    {
        if (File.Exists(_frozen))
        {
            Write(record => Common ?? record);
            File.Delete(_frozen);
            DiskSync.DirectoryOf(_frozen);
        }
    }

    private IdentityRecord Write(Func<IdentityRecord, IdentityRecord> change)
    {
        IdentityRecord changed;
        using (FileLock.Take(_file + ".lock"))
        {
            changed = change(File.Exists(_file) ? Look().Record : new IdentityRecord(IdentityRecord.CurrentFormat, [UniqueId.Account()], []));
            DurableFile.Replace(
                _file,
                _root.Seal(Purpose, JsonSerializer.SerializeToUtf8Bytes(changed, IdentityJson.Default.IdentityRecord)),
                UnixFileMode.UserRead | UnixFileMode.UserWrite
            );
        }

        Thread.Sleep(SeenWithin);
        return changed;
    }

    /// <summary>
    /// The last identities that this server and the others had in common. Null if there are none yet. They are stored in a separate file,
    /// so that changes made meanwhile are still recognised as changes after a restart.
    /// </summary>
    /// <exception cref="IdentityException">The file is damaged.</exception>
    public IdentityRecord? Common
    {
        get =>
            !File.Exists(_common)
                ? null
                : IdentityMerge.Read(
                    _root.Open(CommonPurpose, File.ReadAllBytes(_common))
                        ?? throw new IdentityException($"{_common} can't be decrypted: it was changed, or does not belong to the root.key in the same folder.")
                );
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            var content = IdentityMerge.Write(value);
            if (_written is null || !content.AsSpan().SequenceEqual(_written))
            {
                DurableFile.Replace(_common, _root.Seal(CommonPurpose, content), UnixFileMode.UserRead | UnixFileMode.UserWrite);
                _written = content;
            }
        }
    }

    public void Dispose() => _root.Dispose();

    // Reads the file if it has changed.
    private KnownIdentities Look()
    {
        var now = Environment.TickCount64;
        try
        {
            var time = File.GetLastWriteTimeUtc(_file);
            if (_held is { } held && held.Written == time)
            {
                _held = held with { LookedAt = now };
                return held.Identities;
            }

            DateTime? written = DateTime.UtcNow - time > Settled ? time : null;
            using var file = File.OpenHandle(_file);
            Span<byte> mark = stackalloc byte[MarkSize];
            var length = RandomAccess.Read(file, mark, 0);
            if (_held is { Identities: var known } && mark[..length].SequenceEqual(known.Mark))
            {
                _held = new Held(known, written, now);
                return known;
            }

            var size = RandomAccess.GetLength(file);
            if (size > MaxFileLength)
            {
                throw new IdentityException($"{_file} is larger than {MaxFileLength} bytes, so strongroom did not write it.");
            }

            var content = new byte[size];
            _ = RandomAccess.Read(file, content, 0);
            known = new KnownIdentities(Parse(content), content[..Math.Min(MarkSize, content.Length)]);
            _held = new Held(known, written, now);
            return known;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IdentityException($"{_file} can't be read: {error.Message}", error);
        }
    }

    private byte[]? OpenWithReplacedRoot(byte[] content)
    {
        var root = ServerRoot.Open(Path.Combine(folder, RootFile));
        if (root.Open(Purpose, content) is not { } plaintext)
        {
            root.Dispose();
            return null;
        }

        _root = root;
        return plaintext;
    }

    private IdentityRecord Parse(byte[] content)
    {
        var plaintext = _root.Open(Purpose, content)
            ?? OpenWithReplacedRoot(content)
            ?? throw new IdentityException($"{_file} can't be decrypted: it was changed, or does not belong to the root.key in the same folder.");
        return JsonSerializer.Deserialize(plaintext, IdentityJson.Default.IdentityRecord) switch
        {
            { Format: IdentityRecord.CurrentFormat, Accounts.Length: > 0, Users: not null } record => record,
            { Format: > IdentityRecord.CurrentFormat } record => throw new IdentityException(
                $"{_file} has format {record.Format}, but this version supports only format {IdentityRecord.CurrentFormat}."
            ),
            _ => throw new IdentityException($"{_file} is incomplete."),
        };
    }
}
