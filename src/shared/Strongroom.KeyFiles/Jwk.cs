using System.Buffers.Text;
using System.Text.Json;
using Strongroom.Files;
using Strongroom.Pkcs11;

namespace Strongroom.KeyFiles;

/// <summary>
/// Reads JSON Web Keys (RFC 7517, RFC 7518 section 6, RFC 8037): RSA, EC on P-256, P-384 and P-521, Ed25519, and oct. Also reads a JWK set
/// that contains only one key. Values are read as bytes. Secret values never become strings, because strings can't be cleared.
/// </summary>
public static class Jwk
{
    /// <param name="path">The path of the file, for error messages.</param>
    /// <param name="secretType">The CKK_ number for an "oct" key.</param>
    public static ClearKey Read(string path, byte[] file, ulong secretType)
    {
        if (SavedText.FaultOf(file) is { } fault)
        {
            throw new KeyFileException($"Cannot read {path}: {fault}");
        }

        var members = new Dictionary<string, byte[]>();
        var text = SavedText.ToUtf8(file);
        try
        {
            ReadMembers(path, text, members);
            byte[] Require(string name) =>
                members.TryGetValue(name, out var encoded)
                    ? Decode(path, name, encoded)
                    : throw new KeyFileException($"{path}: the JWK has no \"{name}\"{ExplainMissing(name)}");
            return TextOf(members, "kty") switch
            {
                "oct" => new ClearKey(Cko.SecretKey, secretType, Require("k")),
                "RSA" => ToClearKey(path, ReadRsaKey(Require)),
                "EC" => ToClearKey(path, ReadEcKey(path, TextOf(members, "crv"), Require)),
                "OKP" when TextOf(members, "crv") == "Ed25519" => ToClearKey(
                    path,
                    ReadEd25519Key(members.ContainsKey("x") ? Require("x") : null, Require("d"))
                ),
                _ => throw new KeyFileException($"{path}: this kty and crv can't be imported. Supported: RSA, EC, OKP with Ed25519, and oct"),
            };
        }
        catch (JsonException e)
        {
            // The library's message can quote the secret.
            throw new KeyFileException($"{path} is not a valid JWK: its JSON has an error on line {e.LineNumber + 1}, at byte {e.BytePositionInLine + 1}");
        }
        catch (Exception e) when (e is CryptographicException or InvalidOperationException or FormatException)
        {
            throw new KeyFileException($"{path} is not a valid JWK: {e.Message}", e);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(text);
            foreach (var value in members.Values)
            {
                CryptographicOperations.ZeroMemory(value);
            }
        }
    }

    // Reads the key's string members as UTF-8. They need no unescaping, because base64url has no escapes.
    // The text is a single key, or a JWK set (RFC 7517, section 5) with one key in its array "keys".
    private static void ReadMembers(string path, byte[] text, Dictionary<string, byte[]> members)
    {
        var json = new Utf8JsonReader(
            text,
            new JsonReaderOptions
            {
                MaxDepth = 8,
                AllowTrailingCommas = true,
                CommentHandling = JsonCommentHandling.Skip,
            }
        );
        string? name = null;
        var isSet = false;
        var keyCount = 0;
        while (json.Read())
        {
            var memberDepth = isSet ? 3 : 1; // A set nests its keys: { "keys": [ { members } ] }
            if (json.TokenType == JsonTokenType.StartArray && json.CurrentDepth == 1 && name == "keys")
            {
                isSet = true;
            }
            else if (json.TokenType == JsonTokenType.StartObject && json.CurrentDepth == 2 && isSet)
            {
                keyCount++;
            }
            else if (json.TokenType == JsonTokenType.PropertyName && json.CurrentDepth == memberDepth)
            {
                name = json.GetString();
            }
            else if (json.TokenType == JsonTokenType.String && json.CurrentDepth == memberDepth && keyCount <= 1)
            {
                if (!members.TryAdd(name!, json.ValueSpan.ToArray()))
                {
                    throw new KeyFileException($"{path}: the JWK has \"{name}\" twice");
                }
            }
        }

        if (isSet && keyCount != 1)
        {
            throw new KeyFileException(
                $"{path} is a JWK set of {keyCount} keys; one is imported at a time. Save it as a file of its own: jq '.keys[0]' {path} > KEY.jwk"
            );
        }
    }

    private static string ExplainMissing(string name) =>
        name switch
        {
            "d" or "k" => ", so it is not a private or secret key",
            "p" or "q" or "dp" or "dq" or "qi" => ". The HSM needs an RSA key with its primes. Export the key again with p, q, dp, dq and qi, or in PKCS#8",
            _ => ", so it is incomplete. Export the key again",
        };

    private static string? TextOf(Dictionary<string, byte[]> members, string name) =>
        members.TryGetValue(name, out var text) ? System.Text.Encoding.UTF8.GetString(text) : null;

    private static byte[] Decode(string path, string name, byte[] text)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(Base64Url.GetMaxDecodedLength(text.Length), pinned: true);
        return Base64Url.TryDecodeFromUtf8(text, bytes, out var length) && length > 0
            ? TrimAndWipe(bytes, length)
            : throw new KeyFileException($"{path}: \"{name}\" is empty or not base64url");
    }

    private static byte[] TrimAndWipe(byte[] bytes, int length)
    {
        if (length == bytes.Length)
        {
            return bytes;
        }

        var exact = GC.AllocateUninitializedArray<byte>(length, pinned: true);
        bytes.AsSpan(0, length).CopyTo(exact);
        CryptographicOperations.ZeroMemory(bytes);
        return exact;
    }

    private static FileKey ReadRsaKey(Func<string, byte[]> readRequired)
    {
        var parameters = new RSAParameters
        {
            Modulus = readRequired("n"),
            Exponent = readRequired("e"),
            D = readRequired("d"),
            P = readRequired("p"),
            Q = readRequired("q"),
            DP = readRequired("dp"),
            DQ = readRequired("dq"),
            InverseQ = readRequired("qi"),
        };
        try
        {
            using var rsa = RSA.Create(parameters);
            return FileKey.Of(label: "", rsa);
        }
        finally
        {
            byte[]?[] secrets = [parameters.D, parameters.P, parameters.Q, parameters.DP, parameters.DQ, parameters.InverseQ];
            Array.ForEach(secrets, secret => CryptographicOperations.ZeroMemory(secret));
        }
    }

    private static FileKey ReadEcKey(string path, string? curve, Func<string, byte[]> readRequired)
    {
        var parameters = new ECParameters
        {
            Curve = curve switch
            {
                "P-256" => ECCurve.NamedCurves.nistP256,
                "P-384" => ECCurve.NamedCurves.nistP384,
                "P-521" => ECCurve.NamedCurves.nistP521,
                _ => throw new KeyFileException($"{path}: the curve {curve} can't be imported. Supported: P-256, P-384 and P-521"),
            },
            Q = new ECPoint { X = readRequired("x"), Y = readRequired("y") },
            D = readRequired("d"),
        };
        using var clearedOnExit = new ClearedBytes(parameters.D);
        using var ec = ECDsa.Create(parameters);
        return FileKey.Of(label: "", ec);
    }

    private static FileKey ReadEd25519Key(byte[]? point, byte[] seed)
    {
        var key = FilePassphrase.UseAndWipe(seed, secret => FileKey.Of25519(label: "", isEdwards: true, secret));
        if (point is null)
        {
            return key with { IsUnchecked = true };
        }

        var matches = key.PublicKey.AsSpan(^32).SequenceEqual(point);
        return matches ? key : key with { Obstacle = $"it is damaged: {PrivateKeyDer.PublicKeyMismatch}" };
    }

    private static ClearKey ToClearKey(string path, FileKey key)
    {
        using (key)
        {
            return key.Obstacle is { } obstacle ? throw new KeyFileException($"{path}: {obstacle}") : key.ToClearKey();
        }
    }
}
