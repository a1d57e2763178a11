using System.ComponentModel;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Files;

namespace Strongroom.Client;

/// <summary>
/// Token files in CloudHSM's format 2.0: small JSON documents with base64 values. Approvers sign the value of "token" and add their
/// signatures.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class QuorumTokenFile
{
    /// <summary>The value of "version" in each file.</summary>
    public const string Version = "2.0";

    private const int MaxSize = 65536;

    // For people and shell scripts: a + in base64 is not escaped.
    private static readonly JsonWriterOptions Pretty = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns a token without signatures.</summary>
    /// <param name="service">The service that the token is for, such as user-management.</param>
    /// <param name="approvalData">From <c>HsmClient.GenerateQuorumTokenAsync</c>.</param>
    /// <param name="keyReference">The key that the operation concerns, or null.</param>
    public static JsonObject New(string service, ReadOnlyMemory<byte> approvalData, string? keyReference = null)
    {
        var file = new JsonObject { ["version"] = Version, ["service"] = service };
        if (keyReference is not null)
        {
            file["key_reference"] = keyReference;
        }

        file["approval_data"] = Convert.ToBase64String(approvalData.Span);
        file["token"] = Convert.ToBase64String(SHA256.HashData(approvalData.Span));
        file["signatures"] = new JsonArray();
        return file;
    }

    /// <summary>
    /// Returns a file that the user itself signs, for a registration or a second factor. AWS's files have one token for each HSM. These
    /// files always have one token, which is valid for the whole cluster.
    /// </summary>
    /// <param name="unsigned">The data that the user signs.</param>
    /// <param name="approvalData">The approval data of a registration, or null.</param>
    public static JsonObject Unsigned(ReadOnlyMemory<byte> unsigned, ReadOnlyMemory<byte>? approvalData = null)
    {
        var token = new JsonObject();
        if (approvalData is { } data)
        {
            token["approval_data"] = Convert.ToBase64String(data.Span);
        }

        token["unsigned"] = Convert.ToBase64String(unsigned.Span);
        token["signed"] = "";
        return new JsonObject { ["version"] = Version, ["tokens"] = new JsonArray(token) };
    }

    /// <summary>Returns the only token of a file that the user itself signs.</summary>
    /// <exception cref="InvalidDataException">The file has no token, or several.</exception>
    public static JsonNode Only(JsonObject file, string path)
    {
        ArgumentNullException.ThrowIfNull(file);
        return file["tokens"] is JsonArray { Count: 1 } tokens && tokens[0] is { } only
            ? only
            : throw new InvalidDataException($"{path} must have exactly one token");
    }

    /// <summary>Writes a file for people to sign.</summary>
    public static Task WriteAsync(string path, JsonObject file, CancellationToken cancel = default) => File.WriteAllBytesAsync(path, Format(file), cancel);

    /// <summary>The bytes of such a file.</summary>
    public static byte[] Format(JsonObject file)
    {
        ArgumentNullException.ThrowIfNull(file);
        using var text = new MemoryStream();
        using (var writer = new Utf8JsonWriter(text, Pretty))
        {
            file.WriteTo(writer);
        }

        text.WriteByte((byte)'\n');
        return text.ToArray();
    }

    /// <summary>Reads a token file.</summary>
    /// <exception cref="InvalidDataException">The file is not a JSON object of this version, or is too large.</exception>
    public static JsonObject Read(string path)
    {
        if (new FileInfo(path) is { Exists: true, Length: > MaxSize })
        {
            throw new InvalidDataException($"{path} is too large for a token file");
        }

        try
        {
            var file = SavedJson.ReadNode(path) as JsonObject ?? throw new JsonException("it is not a JSON object");
            return (string?)file["version"] == Version ? file : throw new JsonException($"its version is not {Version}");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new InvalidDataException($"{path} is not a token file: {e.Message}", e);
        }
    }

    /// <summary>Decodes a base64 value.</summary>
    /// <exception cref="InvalidDataException">The value is missing or is not base64.</exception>
    public static byte[] Bytes(JsonNode? node, string name, string path)
    {
        try
        {
            var text = (string?)node?[name] ?? throw new FormatException("it is missing");
            return TypedBase64.Decode(text);
        }
        catch (Exception e) when (e is FormatException or InvalidOperationException)
        {
            throw new InvalidDataException($"{path}: \"{name}\" is not base64: {e.Message}", e);
        }
    }

    /// <summary>Reads a file that its approvers have signed, for <see cref="HsmClient.ApproveQuorumTokenAsync"/>.</summary>
    /// <exception cref="InvalidDataException">The file is not a signed token file.</exception>
    public static (ReadOnlyMemory<byte> ApprovalData, WireApproval[] Approvals) ReadApproved(string path)
    {
        var file = Read(path);
        try
        {
            var signatures = file["signatures"]?.AsArray() ?? [];
            if (signatures.Count > ClusterLimits.MaxQuorumSignatures)
            {
                throw new InvalidDataException($"{path} has more than {ClusterLimits.MaxQuorumSignatures} signatures");
            }

            return (Bytes(file, "approval_data", path), [.. signatures.Select(signature => ReadApproval(signature, path))]);
        }
        catch (InvalidOperationException e)
        {
            throw new InvalidDataException($"{path}: \"signatures\" is not valid: {e.Message}", e);
        }
    }

    private static WireApproval ReadApproval(JsonNode? node, string path) =>
        new(ReadText(node, "username", path).ToLowerInvariant(), (ulong)ReadRole(node, path), Bytes(node, "signature", path));

    private static Role ReadRole(JsonNode? signature, string path) =>
        ReadText(signature, "role", path) switch
        {
            "admin" => Role.Admin,
            "crypto-user" => Role.CryptoUser,
            var other => throw new InvalidDataException($"{path}: unknown role {other}; the roles are admin and crypto-user"),
        };

    private static string ReadText(JsonNode? node, string name, string path) =>
        (string?)node?[name] ?? throw new InvalidDataException($"{path}: a signature has no \"{name}\"");
}
