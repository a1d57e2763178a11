using System.Collections.Concurrent;
using System.Text.Json;
using Strongroom.Files;

namespace Strongroom.Aws.Identities;

/// <summary>
/// The newest use of each access key at this machine's endpoint. The server keeps it in memory and writes it to <c>key-uses.json</c> once a minute, because a
/// file for each request would cost more than the request. A crash can lose the last minute.
/// </summary>
public sealed class AccessKeyUses : IDisposable
{
    private const int MaxFileLength = 16 << 20;
    private static readonly TimeSpan SaveEvery = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Precision = TimeSpan.FromSeconds(1);
    private readonly string _file;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, AccessKeyUse> _uses;
    private readonly ITimer _timer;

    // Set by requests, cleared by the timer.
    private volatile bool _hasNew;

    public AccessKeyUses(string folder, TimeProvider time)
    {
        _file = FileIn(folder);
        _time = time;
        _uses = new(Read(folder));
        _timer = time.CreateTimer(_ => Save(), null, SaveEvery, SaveEvery);
    }

    /// <summary>Reads the saved uses. They are only informational, so a missing or damaged file is ignored.</summary>
    public static IReadOnlyDictionary<string, AccessKeyUse> Read(string folder)
    {
        try
        {
            var file = new FileInfo(FileIn(folder));
            return file is { Exists: true, Length: <= MaxFileLength }
                ? JsonSerializer.Deserialize(File.ReadAllBytes(file.FullName), IdentityJson.Default.DictionaryStringAccessKeyUse)!
                : new Dictionary<string, AccessKeyUse>();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            return new Dictionary<string, AccessKeyUse>();
        }
    }

    public void Dispose()
    {
        _timer.Dispose();
        Save();
    }

    /// <summary>Records the use of an access key, or of a token's <see cref="Records.VaultToken.UseId"/>.</summary>
    public void RecordUse(string accessKeyId, string service, string region)
    {
        // Skip a repeated use within the same second, so that the threads of a busy server do not compete to write.
        var now = _time.GetUtcNow();
        if (_uses.TryGetValue(accessKeyId, out var last) && (now - last.Time).Duration() < Precision && last.Service == service && last.Region == region)
        {
            return;
        }

        _uses[accessKeyId] = new AccessKeyUse(now, service, region);
        _hasNew = true;
    }

    private static string FileIn(string folder) => Path.Combine(folder, "key-uses.json");

    private void Save()
    {
        if (!_hasNew)
        {
            return;
        }

        _hasNew = false;
        try
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(new Dictionary<string, AccessKeyUse>(_uses), IdentityJson.Default.DictionaryStringAccessKeyUse);
            DurableFile.Replace(_file, json, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The disk is full or read-only. The next minute tries again.
            _hasNew = true;
        }
    }
}
