using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Strongroom.Files;

namespace Strongroom.Kms.Kmip;

/// <summary>
/// Notes the scope of each object in a file of this server, because a damaged record no longer shows its scope. The file is only a cache,
/// and is written again at each start. Its first line is the SHA-256 of the rest. Each other line has an account, a region, a scope and the
/// ids of the objects, separated by tabs.
/// </summary>
internal sealed class ScopeFile(string folder, KmipIndex index)
{
    // The pause between two writes grows by one round for this many objects, which limits the load on the disk.
    private const int ObjectsPerRound = 2000;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly string _path = Path.Combine(folder, "kmip-scopes");
    private readonly ConcurrentDictionary<string, KmipScope?> _cachedScopes = new();

    // Only the loop uses these.
    private long _writtenAdditions;
    private int _roundsToSkip;
    private bool _hasFailed;

    /// <summary>Returns null if the file does not list the object, or can't be read.</summary>
    public KmipScope? ScopeOf(string id) => _cachedScopes.GetOrAdd(id, ReadScopeFromFile);

    /// <summary>Rewrites the file periodically and at shutdown, if objects were added.</summary>
    /// <param name="missing">Returns the objects that are set aside as damaged. They stay listed in the file.</param>
    public async Task RunAsync(Func<IEnumerable<string>> missing, ILogger log, CancellationToken stop)
    {
        await Background.RepeatAsync(Interval, TimeProvider.System, _ => SkipOrUpdateAsync(), stop);
        await UpdateAsync();

        Task SkipOrUpdateAsync() => _roundsToSkip-- > 0 ? Task.CompletedTask : UpdateAsync();

        Task UpdateAsync() => index.Additions == _writtenAdditions ? Task.CompletedTask : Task.Run(() => TryWrite(missing, log), CancellationToken.None);
    }

    private static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private void TryWrite(Func<IEnumerable<string>> missing, ILogger log)
    {
        try
        {
            var additions = index.Additions;
            var stored = index.Objects.Select(entry => (entry.Id, Scope: (KmipScope?)entry.Scope));
            var objects = stored.Concat(missing().Select(id => (Id: id, Scope: ScopeOf(id)))).ToArray();
            _roundsToSkip = objects.Length / ObjectsPerRound; // A larger file is written less often.
            var lines =
                from entry in objects
                where entry.Scope is not null
                group entry.Id by entry.Scope into ids
                select string.Join('\t', [ids.Key.Account, ids.Key.Region, ids.Key.Name, .. ids]);
            var text = string.Join('\n', lines);
            DurableFile.Replace(_path, Encoding.UTF8.GetBytes($"{HashOf(text)}\n{text}"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            _cachedScopes.Clear();
            _writtenAdditions = additions;
            _hasFailed = false;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            if (!_hasFailed) // Logs only the first of consecutive failures.
            {
                log.WorkFailed(_path, failed.Message);
            }

            _hasFailed = true;
        }
    }

    private KmipScope? ReadScopeFromFile(string id)
    {
        try
        {
            if (File.ReadAllText(_path).Split('\n', 2) is not [var hash, var text] || hash != HashOf(text))
            {
                return null;
            }

            // Each line has an account, a region and a scope, followed by the ids of the scope's objects.
            var lines = text.Split('\n').Select(line => line.Split('\t'));
            var fields = lines.FirstOrDefault(line => line.Skip(3).Contains(id));
            return fields is [var account, var region, var scope, ..] ? new KmipScope(account, region, scope) : null;
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
