using System.Collections.Concurrent;
using System.ComponentModel;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;

namespace Strongroom.Client;

/// <summary>
/// A cluster whose configuration has a <c>learned_file</c>. The programs of a machine store the cluster's planned changes in that file. The
/// PKCS#11 library uses it by the same rules.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class FollowedCluster
{
    private const int Format = 1;
    private const UnixFileMode ReadableByAll = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    // All clients of a process share one object, so that a new client also has the facts that could not be written.
    private static readonly ConcurrentDictionary<(string Configuration, string Cluster), FollowedCluster> Instances = new();

    private readonly string _configuration;
    private readonly string _cluster;

    // Guards the two fields below. The facts differ from the stored ones only if they could not be written.
    private readonly Lock _lock = new();
    private Stored _stored;
    private ClusterFacts _facts;

    private FollowedCluster(string configuration, string cluster, Stored stored)
    {
        _configuration = configuration;
        _cluster = cluster;
        _stored = stored;
        _facts = stored.Facts;
    }

    /// <summary>The trust for clients that follow this cluster.</summary>
    public ClusterTrust Trust => ClusterTrust.Following(this);

    /// <summary>Returns null if the configuration does not follow this cluster.</summary>
    /// <param name="configuration">The path of the PKCS#11 library's configuration.</param>
    /// <param name="cluster">The cluster's id.</param>
    /// <exception cref="InvalidDataException">The file is not valid, or lacks the cluster.</exception>
    public static FollowedCluster? Find(string configuration, string cluster)
    {
        var stored = ClusterConfigurationFile.Read(configuration, cluster, ReadStored);
        var fullPath = Path.GetFullPath(configuration);
        return stored?.LearnedFile is null ? null : Instances.GetOrAdd((fullPath, cluster), _ => new(fullPath, cluster, stored));
    }

    /// <summary>Returns the configured facts with the learned changes. It reads the files again, because other programs change them.</summary>
    public ClusterFacts Read()
    {
        lock (_lock)
        {
            try
            {
                var stored = ClusterConfigurationFile.Read(_configuration, _cluster, ReadStored) ?? _stored;

                // If the files are unchanged, keep _facts. It can have learned changes that could not be written.
                _facts = stored.IsSame(_stored) ? _facts : stored.Facts;
                _stored = stored;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
            {
                // The last usable configuration stays in effect.
            }

            return _facts;
        }
    }

    /// <summary>Applies and stores the facts if their key is trusted. The sender must have proved that it holds that key.</summary>
    internal void Learn(ClusterFacts facts, ILogger logger)
    {
        lock (_lock)
        {
            if (!Read().Trusts(facts.Key) || _stored.LearnedFile is not { } file)
            {
                return;
            }

            _facts = facts;
            var content = new JsonObject
            {
                ["format"] = Format,
                ["configured"] = _stored.Configured.ToJson(),
                ["learned"] = facts.ToJson(),
            };
            try
            {
                ReplaceFile(file, content.ToJsonString() + "\n");
                _stored = _stored with { Facts = facts };
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                logger.ChangeNotStored(file, e.Message);
            }
        }
    }

    // Replaces the file atomically. The folder is not synced, because this package must not make native calls.
    // If a power cut undoes the rename, the client learns the change again.
    private static void ReplaceFile(string file, string text)
    {
        var draft = $"{file}.{Guid.NewGuid():N}";
        try
        {
            using (var stream = new FileStream(draft, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.WriteThrough))
            {
                if (!OperatingSystem.IsWindows())
                {
                    var folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
                    File.SetUnixFileMode(stream.SafeFileHandle, ReadableByAll | InheritedWriteBits(folder));
                }

                stream.Write(Encoding.UTF8.GetBytes(text));
            }

            File.Move(draft, file, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }
    }

    // A user who may replace a file in the folder must also be able to overwrite it, because programs under a seccomp
    // filter can only overwrite. The group's bit is copied only with setgid, which gives the file the folder's group.
    [UnsupportedOSPlatform("windows")]
    private static UnixFileMode InheritedWriteBits(string folder)
    {
        var mode = File.GetUnixFileMode(folder);
        var inherited = mode.HasFlag(UnixFileMode.SetGroup) ? UnixFileMode.GroupWrite | UnixFileMode.OtherWrite : UnixFileMode.OtherWrite;
        return mode.HasFlag(UnixFileMode.StickyBit) ? UnixFileMode.None : mode & inherited;
    }

    // Returns null if no cluster key is configured, because a following client recognises the cluster only by its key.
    private static Stored? ReadStored(JsonNode entry)
    {
        if (entry["cluster_key_sha256"] is null)
        {
            return null;
        }

        var configured = ClusterFacts.Read(entry);
        return (string?)entry["learned_file"] is { Length: > 0 } file
            ? new(file, configured, ReadLearned(file, configured))
            : new(LearnedFile: null, configured, configured);
    }

    // Returns the configured facts, updated from the learned file. An unusable file is ignored, and replaced later.
    private static ClusterFacts ReadLearned(string file, ClusterFacts configured)
    {
        try
        {
            return File.Exists(file) ? ClusterConfigurationFile.Parse(file, ApplyLearned) : configured;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return configured;
        }

        ClusterFacts ApplyLearned(JsonNode root)
        {
            if ((int?)root["format"] != Format)
            {
                return configured;
            }

            var configuredEarlier = ClusterFacts.Read(root["configured"]!);
            return configured.MergeLearned(configuredEarlier, ClusterFacts.Read(root["learned"]!));
        }
    }

    private sealed record Stored(string? LearnedFile, ClusterFacts Configured, ClusterFacts Facts)
    {
        public bool IsSame(Stored other) => LearnedFile == other.LearnedFile && Configured.IsSame(other.Configured) && Facts.IsSame(other.Facts);
    }
}
