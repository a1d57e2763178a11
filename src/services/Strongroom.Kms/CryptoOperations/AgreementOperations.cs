using System.Formats.Asn1;
using System.Security.Cryptography;
using Strongroom.Crypto;
using Strongroom.Files;
using Strongroom.Kms.Access;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CryptoOperations;

/// <summary>DeriveSharedSecret, Encapsulate and Decapsulate.</summary>
internal sealed class AgreementOperations(KeyAccess access, KeyFleet fleet, LastUses uses)
{
    private const int SecretSize = 32;
    private const byte Uncompressed = 4;

    public async Task<JsonObject> DeriveAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call);
        var algorithm = UseRequest.RequireAlgorithm(call, key, "KeyAgreementAlgorithm");
        var point = ReadPeerPoint(call.Input.Blob("PublicKey")!, key.Record.Spec);
        var secret = await fleet.UseAsync(UseRequest.CurrentMaterial(call, key), Wire.Use.Derive, algorithm, isDigest: false, point, cancel);
        using var clearedOnExit = new ClearedBytes(secret);
        UseRequest.ThrowIfDryRun(call);
        uses.Add(call, key);
        return new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["SharedSecret"] = Plaintexts.MoveToJson(secret),
            ["KeyAgreementAlgorithm"] = algorithm,
            ["KeyOrigin"] = key.Record.Origin,
        };
    }

    public async Task<JsonObject> EncapsulateAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call);
        var algorithm = UseRequest.RequireAlgorithm(call, key, "EncapsulationAlgorithm");
        UseRequest.ThrowIfDryRun(call);
        var output = await fleet.UseAsync(UseRequest.CurrentMaterial(call, key), Wire.Use.Encapsulate, algorithm, isDigest: false, Array.Empty<byte>(), cancel);
        uses.Add(call, key);
        return new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["SharedSecret"] = Plaintexts.MoveToJson(output[^SecretSize..]),
            ["SharedSecretCiphertextBlob"] = Convert.ToBase64String(output.Span[..^SecretSize]),
            ["EncapsulationAlgorithm"] = algorithm,
        };
    }

    public async Task<JsonObject> DecapsulateAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call);
        var algorithm = UseRequest.RequireAlgorithm(call, key, "EncapsulationAlgorithm");
        var current = UseRequest.CurrentMaterial(call, key);
        var ciphertext = call.Input.Blob("SharedSecretCiphertextBlob");
        var secret = await fleet.UseAsync(current, Wire.Use.Decapsulate, algorithm, isDigest: false, ciphertext, cancel);
        using var clearedOnExit = new ClearedBytes(secret);
        UseRequest.ThrowIfDryRun(call);
        uses.Add(call, key);
        return new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["SharedSecret"] = Plaintexts.MoveToJson(secret),
            ["EncapsulationAlgorithm"] = algorithm,
        };
    }

    // The other party's key must be on the same curve. The HSM checks that the point is on the curve.
    private static byte[] ReadPeerPoint(byte[] publicKey, string spec)
    {
        try
        {
            using var peer = ECDiffieHellman.Create();
            peer.ImportSubjectPublicKeyInfo(publicKey, out var read);
            var parameters = peer.ExportParameters(includePrivateParameters: false);
            if (read == publicKey.Length && parameters.Curve.IsNamed && IsCurveOf(spec, parameters.Curve.Oid.Value))
            {
                return [Uncompressed, .. parameters.Q.X!, .. parameters.Q.Y!];
            }
        }
        catch (CryptographicException)
        {
            // The input is not a valid public key.
        }

        throw KmsErrors.Invalid(message: "");
    }

    private static bool IsCurveOf(string spec, string? oid) =>
        KmsKeySpec.Find(spec)?.Curve is { } curve && AsnDecoder.ReadObjectIdentifier(curve.Oid, AsnEncodingRules.DER, out _) == oid;
}
