using Microsoft.AspNetCore.Http;
using Strongroom.Aws;

namespace Strongroom.Vault;

/// <summary>Vault's transit/sign and transit/verify.</summary>
internal sealed class TransitSigning(TransitKeys keys, TransitKeyName key, SigningScheme scheme, SignatureFormat format)
{
    private static readonly string[] Options =
    [
        "hash_algorithm",
        "algorithm",
        "prehashed",
        "signature_algorithm",
        "marshaling_algorithm",
        "salt_length",
        TransitRequest.KeyVersion,
    ];

    /// <param name="route">the key's name, which can be followed by the name of a hash</param>
    public static async Task<VaultAnswer> AnswerAsync(TransitKeys keys, string[] route, JsonObject request, bool isVerify)
    {
        var endsWithHash = route.Length > 1 && SigningScheme.HashesOfVault.Contains(route[^1]);
        var hash = endsWithHash ? route[^1] : null;
        var key = TransitKeyName.FromPath(endsWithHash ? route[..^1] : route);
        var type = await keys.SigningTypeOfAsync(key);
        if (request.Number(TransitRequest.KeyVersion) > 1)
        {
            throw Parameters.Invalid("requested version for signing is higher than the latest key version");
        }

        var signing = new TransitSigning(keys, key, new SigningScheme(type, hash, request), new SignatureFormat(type, request));
        var answer = await Batch.AnswerAsync(request, TransitRequest.Signing, item =>
        {
            var isInBatch = item != request;
            if (isInBatch && Array.Find(Options, item.IsSet) is { } misplaced)
            {
                throw Parameters.Invalid($"{misplaced} has no effect in an item: put it beside batch_input");
            }

            return isVerify ? signing.VerifyAsync(item) : signing.SignAsync(item);
        });

        // In a batch, an item that failed with an error must also have "valid": false.
        var verdicts = isVerify ? answer.Data!["batch_results"] as JsonArray : null;
        foreach (var result in verdicts ?? [])
        {
            result!["valid"] ??= false;
        }

        // Vault answers these batches with 200, even if all items fail.
        return answer with
        {
            Status = StatusCodes.Status200OK,
        };
    }

    private JsonObject InputOf(JsonObject item) =>
        item["input"] is null ? throw Parameters.Invalid("missing input") : scheme.ToKmsInput(item.Base64("input") ?? []);

    private async Task<JsonObject> SignAsync(JsonObject item)
    {
        var reply = await keys.CallWithKeyAsync(key, "Sign", InputOf(item), item);
        return new JsonObject { ["signature"] = format.Write(reply.Blob("Signature")!), [TransitRequest.KeyVersion] = 1 };
    }

    private async Task<JsonObject> VerifyAsync(JsonObject item)
    {
        var input = InputOf(item);
        input["AnySaltLength"] = scheme.AcceptsAnySalt ? true : null;
        var signature = format.Read(item.Text("signature") ?? throw Parameters.Invalid("missing signature"));
        input["Signature"] = signature.Length > 0 ? Convert.ToBase64String(signature) : throw Parameters.Invalid("supplied signature is invalid");
        try
        {
            await keys.CallWithKeyAsync(key, "Verify", input, item);
            return new JsonObject { ["valid"] = true };
        }
        catch (AwsException wrong) when (wrong.Code == "KMSInvalidSignatureException")
        {
            return new JsonObject { ["valid"] = false };
        }
    }
}
