using Strongroom.Kms.Access;
using Strongroom.Kms.BackgroundWork;
using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CryptoOperations;

/// <summary>Sign and Verify, GenerateMac and VerifyMac.</summary>
internal sealed class SigningOperations(KeyAccess access, KeyFleet fleet, LastUses uses)
{
    public async Task<JsonObject> SignAsync(AwsCall call, CancellationToken cancel)
    {
        var (key, algorithm, isDigest, message) = ReadSigningInput(call);
        UseRequest.ThrowIfDryRun(call);
        var signature = await fleet.UseAsync(UseRequest.CurrentMaterial(call, key), Wire.Use.Sign, algorithm, isDigest, message, cancel);
        uses.Add(call, key);
        return new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["Signature"] = Convert.ToBase64String(signature.Span),
            ["SigningAlgorithm"] = algorithm,
        };
    }

    public async Task<JsonObject> VerifyAsync(AwsCall call, CancellationToken cancel)
    {
        var (key, algorithm, isDigest, message) = ReadSigningInput(call);
        var allowsAnySalt = call.Input.Flag("AnySaltLength");
        if (allowsAnySalt && !algorithm.StartsWith("RSASSA_PSS_", StringComparison.Ordinal))
        {
            throw KmsErrors.Invalid($"AnySaltLength is not valid for algorithm {algorithm}.");
        }

        var scheme = allowsAnySalt ? algorithm + KeyFleet.AnySalt : algorithm;
        if (!await fleet.VerifyAsync(UseRequest.CurrentMaterial(call, key), scheme, isDigest, message, call.Input.Blob("Signature"), cancel))
        {
            throw new AwsException("KMSInvalidSignatureException", message: "");
        }

        UseRequest.ThrowIfDryRun(call);
        uses.Add(call, key);
        return new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["SignatureValid"] = true,
            ["SigningAlgorithm"] = algorithm,
        };
    }

    public async Task<JsonObject> GenerateMacAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call);
        var algorithm = UseRequest.RequireAlgorithm(call, key, "MacAlgorithm");
        UseRequest.ThrowIfDryRun(call);
        var mac = await fleet.UseAsync(UseRequest.CurrentMaterial(call, key), Wire.Use.Sign, algorithm, isDigest: false, call.Input.Blob("Message"), cancel);
        uses.Add(call, key);
        return new JsonObject
        {
            ["Mac"] = Convert.ToBase64String(mac.Span),
            ["MacAlgorithm"] = algorithm,
            ["KeyId"] = key.Arn,
        };
    }

    public async Task<JsonObject> VerifyMacAsync(AwsCall call, CancellationToken cancel)
    {
        var key = access.Require(call);
        var algorithm = UseRequest.RequireAlgorithm(call, key, "MacAlgorithm");
        var material = UseRequest.CurrentMaterial(call, key);
        var message = call.Input.Blob("Message");
        if (!await fleet.VerifyAsync(material, algorithm, isDigest: false, message, call.Input.Blob("Mac"), cancel))
        {
            throw new AwsException("KMSInvalidMacException", message: "");
        }

        UseRequest.ThrowIfDryRun(call);
        uses.Add(call, key);
        return new JsonObject
        {
            ["KeyId"] = key.Arn,
            ["MacValid"] = true,
            ["MacAlgorithm"] = algorithm,
        };
    }

    private (KnownKey Key, string Algorithm, bool IsDigest, byte[] Message) ReadSigningInput(AwsCall call)
    {
        var key = access.Require(call);
        var algorithm = UseRequest.RequireAlgorithm(call, key, "SigningAlgorithm");
        var type = call.Input.OptionalText("MessageType") ?? "RAW";
        var message = call.Input.Blob("Message")!;
        var isTypeAllowed = (algorithm, type) switch
        {
            ("ED25519_SHA_512", _) => type == "RAW",
            ("ED25519_PH_SHA_512", _) => type == "DIGEST",
            ("ML_DSA_SHAKE_256", _) => type != "DIGEST",
            _ => type != "EXTERNAL_MU",
        };
        if (!isTypeAllowed)
        {
            throw KmsErrors.Invalid($"Message type {type} is not valid for algorithm {algorithm}.");
        }

        var isDigest = type != "RAW";
        return !isDigest || message.Length == DigestLength(algorithm)
            ? (key, algorithm, isDigest, message)
            : throw KmsErrors.Invalid($"Digest is invalid length for algorithm {algorithm}.");
    }

    private static int DigestLength(string algorithm) =>
        algorithm switch
        {
            "ML_DSA_SHAKE_256" => 64, // μ has 64 bytes, although the name ends in 256 (FIPS 204 6.2)
            _ when algorithm.EndsWith("_256", StringComparison.Ordinal) => 32,
            _ when algorithm.EndsWith("_384", StringComparison.Ordinal) => 48,
            _ => 64,
        };
}
