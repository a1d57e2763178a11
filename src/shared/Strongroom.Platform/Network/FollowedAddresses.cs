using System.Text.Json;
using System.Text.Json.Serialization;

namespace Strongroom.Files;

/// <summary>
/// Addresses of a service that lists its own members, such as etcd. They start as the addresses in a configuration file, and then follow the service's list. A
/// file keeps them for the next start, so that a restart needs no member that was replaced.
/// </summary>
/// <param name="Configured">the addresses in the configuration file; if these are edited, the stored addresses are ignored</param>
/// <param name="Current">the addresses to use, in the order in which they are tried</param>
/// <param name="Listed">the service's own list when it was last read</param>
public sealed record FollowedAddresses(string[] Configured, string[] Current, string[] Listed)
{
    /// <summary>Name of the file, beside the configuration file that names the members of etcd.</summary>
    public const string EtcdFileName = "etcd-members.json";

    /// <summary>Returns the stored addresses. If the configuration has changed since, returns its addresses.</summary>
    /// <param name="file">The file that stores the addresses. Null if there is none.</param>
    public static FollowedAddresses Read(string? file, IReadOnlyList<string> configured)
    {
        try
        {
            var stored = File.Exists(file) ? SavedJson.Read(file, FollowedJson.Default.FollowedAddresses) : null;
            if (stored is { Configured: not null, Current.Length: > 0, Listed: not null } && stored.Configured.SequenceEqual(configured))
            {
                return stored;
            }
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or JsonException)
        {
            // The configured addresses are sufficient to start with.
        }

        return new(Configured: [.. configured], Current: [.. configured], Listed: []);
    }

    /// <summary>
    /// Adds the newly listed addresses, and drops those that the service no longer lists.
    /// An address that was never listed stays, because it may be another name of a member.
    /// </summary>
    public FollowedAddresses Follow(IReadOnlyCollection<string> listed)
    {
        var removed = Listed.Except(listed).ToHashSet();
        string[] remaining = [.. Current.Where(address => !removed.Contains(address))];
        return this with { Current = [.. remaining, .. listed.Except(remaining)], Listed = [.. listed] };
    }

    /// <summary>Stores the addresses for the next start.</summary>
    /// <exception cref="IOException">They could not be written.</exception>
    public void Write(string file)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(this, FollowedJson.Default.FollowedAddresses);
        DurableFile.Replace(file, json, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(FollowedAddresses))]
internal sealed partial class FollowedJson : JsonSerializerContext;
