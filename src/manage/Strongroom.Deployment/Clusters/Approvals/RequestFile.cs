using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>A token file for a request that waits in the cluster. The console gives it to admins whose computers don't reach the HSMs.</summary>
/// <param name="Expires">In Unix seconds.</param>
public sealed record RequestFile(string Cluster, string Id, long Expires, string Acts)
{
    private const string Member = "request";

    /// <summary>The bytes to sign. They are computed from the acts that the admin sees.</summary>
    public byte[] Digest() => ApprovalActs.Digest(Cluster, Id, Expires, Acts);

    public static RequestFile Of(string cluster, WirePendingRequest request) => new(cluster, request.Id, (long)request.Expires, request.Acts);

    /// <returns>Null if the file is another kind of token file.</returns>
    /// <exception cref="InvalidDataException">A part of the request is missing.</exception>
    public static RequestFile? Find(JsonObject file, string path) =>
        file[Member] switch
        {
            null => null,
            JsonObject request
                when Read<string>(request, "cluster") is { } cluster
                    && Read<string>(request, "id") is { } id
                    && Read<long>(request, "expires") is > 0 and var expires
                    && Read<string>(request, "acts") is { } acts
                    && !$"{cluster}{id}".Any(char.IsWhiteSpace) => new(cluster, id, expires, acts),
            _ => throw new InvalidDataException($"{path}: its \"{Member}\" is not complete. Download the file again."),
        };

    public byte[] Format() =>
        QuorumTokenFile.Format(
            new JsonObject
            {
                ["version"] = QuorumTokenFile.Version,
                [Member] = new JsonObject
                {
                    ["cluster"] = Cluster,
                    ["id"] = Id,
                    ["expires"] = Expires,
                    ["acts"] = Acts,
                },
                ["signatures"] = new JsonArray(),
            }
        );

    private static T? Read<T>(JsonObject request, string name) => request[name] is JsonValue value && value.TryGetValue(out T? read) ? read : default;
}
