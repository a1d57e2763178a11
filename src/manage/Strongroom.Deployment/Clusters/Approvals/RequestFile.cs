using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>A token file for a request that waits in the cluster. It is for admins whose computers don't reach the HSMs.</summary>
/// <param name="Expires">In Unix seconds.</param>
public sealed record RequestFile(string Cluster, string Id, long Expires, string Acts)
{
    private const string RequestProperty = "request";

    /// <summary>The bytes to sign. They are computed from the operations that the admin sees.</summary>
    public byte[] Digest() => OperationTexts.Digest(Cluster, Id, Expires, Acts);

    public static RequestFile Of(string cluster, WirePendingRequest request) => new(cluster, request.Id, (long)request.Expires, request.Acts);

    /// <returns>Null if the file is another kind of token file.</returns>
    /// <exception cref="InvalidDataException">A part of the request is missing.</exception>
    public static RequestFile? Find(JsonObject file, string path)
    {
        if (file[RequestProperty] is null)
        {
            return null;
        }

        var request = file[RequestProperty] as JsonObject ?? [];
        var cluster = ReadOrDefault<string>(request, "cluster");
        var id = ReadOrDefault<string>(request, "id");
        var operations = ReadOrDefault<string>(request, "acts");
        var expires = ReadOrDefault<long>(request, "expires");
        var hasSpaceInIds = $"{cluster}{id}".Any(char.IsWhiteSpace);
        if (cluster is null || id is null || operations is null || expires <= 0 || hasSpaceInIds)
        {
            throw new InvalidDataException($"{path}: its \"{RequestProperty}\" is not complete. Download the file again.");
        }

        return new(cluster, id, expires, operations);
    }

    /// <exception cref="InvalidDataException">The file is damaged, or belongs to another request.</exception>
    public (string Admin, byte[] Signature)[] ReadSignatures(JsonObject file, string path)
    {
        if (Find(file, path) != this)
        {
            throw new InvalidDataException($"{path} belongs to another request.");
        }

        var entries = (file["signatures"] as JsonArray ?? []).OfType<JsonObject>();
        return [.. entries.Select(entry => (ReadOrDefault<string>(entry, "username") ?? "", QuorumTokenFile.Bytes(entry, "signature", path)))];
    }

    public byte[] Format() =>
        QuorumTokenFile.Format(
            new JsonObject
            {
                ["version"] = QuorumTokenFile.Version,
                [RequestProperty] = new JsonObject
                {
                    ["cluster"] = Cluster,
                    ["id"] = Id,
                    ["expires"] = Expires,
                    ["acts"] = Acts,
                },
                ["signatures"] = new JsonArray(),
            }
        );

    private static T? ReadOrDefault<T>(JsonObject request, string name) => request[name] is JsonValue value && value.TryGetValue(out T? read) ? read : default;
}
