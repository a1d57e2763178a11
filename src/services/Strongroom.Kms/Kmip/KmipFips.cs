using Strongroom.Kmip;
using Strongroom.Kmip.Keys;
using Strongroom.Kmip.Objects;
using Strongroom.Kms.HsmCalls;
using Operation = Strongroom.Kmip.Operation;

namespace Strongroom.Kms.Kmip;

/// <summary>Refuses over KMIP what the HSMs refuse in FIPS mode, if the cluster's setting strict-fips is on. Keys of any algorithm can still be stored.</summary>
internal sealed class KmipFips(ClusterFips cluster)
{
    public Task RequireKeyAsync(AttributeSet attributes, CancellationToken cancel)
    {
        var algorithm = attributes[KmipTag.CryptographicAlgorithm]?.Choice<Algorithm>();
        return algorithm is Algorithm.Des3 or Algorithm.ChaCha20 or Algorithm.ChaCha20Poly1305
            ? RefuseIfStrictAsync($"In FIPS mode, the server does not generate {algorithm} keys.", cancel)
            : Task.CompletedTask;
    }

    public Task RequireUseAsync(KmipRequest request, AttributeSet attributes, Ttlv content, CancellationToken cancel)
    {
        if (!cluster.IsKnownNonFips && KmipCipher.HasSmallExponent(request, attributes, content))
        {
            return RefuseIfStrictAsync("In FIPS mode, the exponent of an RSA key must be at least 65537.", cancel);
        }

        if (request.Operation != Operation.Encrypt || request.Payload.All(KmipTag.IvCounterNonce) is [])
        {
            return Task.CompletedTask;
        }

        // The request brings its own IV, which FIPS mode forbids for GCM (SP 800-38D, 8.2.2).
        var parameters = request.Payload.Find(KmipTag.CryptographicParameters, ItemType.Structure) ?? attributes[KmipTag.CryptographicParameters];
        return parameters?.Choice<BlockMode>(KmipTag.BlockCipherMode) == BlockMode.Gcm
            ? RefuseIfStrictAsync("In FIPS mode, the server generates the IV of GCM. Leave out IvCounterNonce.", cancel)
            : Task.CompletedTask;
    }

    private async Task RefuseIfStrictAsync(string why, CancellationToken cancel)
    {
        if (await cluster.IsStrictAsync(cancel))
        {
            throw Refusals.Of(Reason.FeatureNotSupported, why);
        }
    }
}
