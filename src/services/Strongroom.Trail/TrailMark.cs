using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Strongroom.Audit;

namespace Strongroom.Trail;

/// <summary>States what a part contains up to a point. An HSM adds the hash of each mark to the cluster's chain for the log, and signs that.</summary>
/// <param name="Server">The name of the KMS server that writes the log; empty if there is none.</param>
/// <param name="Bytes">The length of the marked lines.</param>
/// <param name="Calls">The number of their events.</param>
/// <param name="Chain">The value of the last marked line.</param>
/// <param name="Changes">A second hash chain, over the values of the management events. It confirms them after the other events are deleted.</param>
public sealed record TrailMark(string Log, string Machine, string Server, string Part, long Bytes, long Calls, string Chain, string Changes)
{
    internal string Text => JsonSerializer.Serialize(this, TrailJson.Default.TrailMark);

    public AuditDigest Hash() => AuditDigest.From(SHA256.HashData(Encoding.UTF8.GetBytes(Text)));

    /// <summary>Returns <see cref="Changes"/> after one more management event.</summary>
    internal static string AddChange(string changes, ReadOnlySpan<byte> line) =>
        Convert.ToHexStringLower(SHA256.HashData([.. Encoding.ASCII.GetBytes(changes), .. TrailLines.ChainValueOf(line)]));
}

/// <summary>An HSM's signature of the chain of marks.</summary>
/// <param name="Previous">The chain's value before the newest mark.</param>
/// <param name="Hsm">The HSM that has signed. The log's folder has its certificate as HSM.crt.</param>
public sealed record MarkSignature(AuditDigest Previous, string Hsm, AuditHead Head)
{
    public string Text =>
        new JsonObject
        {
            ["previous"] = Previous.ToString(),
            ["by"] = Hsm,
            ["head"] = JsonNode.Parse(Head.ToJson()),
        }.ToJsonString();

    public static MarkSignature Parse(ReadOnlySpan<byte> line)
    {
        var json = JsonNode.Parse(line) as JsonObject;
        var hsm = (string?)json?["by"];
        if (hsm is null || !hsm.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'))
        {
            throw new JsonException("It is not a signature.");
        }

        var previous = AuditDigest.From(Convert.FromHexString($"{json!["previous"]}"));
        return new(previous, hsm, AuditHead.FromJson(json["head"]?.ToJsonString() ?? ""));
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow
)]
[JsonSerializable(typeof(TrailMark))]
internal sealed partial class TrailJson : JsonSerializerContext;
