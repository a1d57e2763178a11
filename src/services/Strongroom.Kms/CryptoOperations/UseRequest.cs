using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.CryptoOperations;

/// <summary>Reads the members that the requests of all cryptographic operations have.</summary>
internal static class UseRequest
{
    /// <summary>The key's current material, which encrypts and signs, for one request.</summary>
    public static KeyFleet.Sealed CurrentMaterial(AwsCall call, KnownKey key) => new(call, key.Record, key.Record.Current!);

    public static void ThrowIfDryRun(AwsCall call)
    {
        if (call.Input.Flag("DryRun"))
        {
            throw KmsErrors.DryRun;
        }
    }

    /// <summary>Returns the algorithm that a request names, if the key supports it.</summary>
    /// <param name="member">The member that names the algorithm. If the request does not have it, the algorithm is SYMMETRIC_DEFAULT.</param>
    public static string RequireAlgorithm(AwsCall call, KnownKey key, string member)
    {
        var algorithm = call.Input.OptionalText(member) ?? KeyKinds.Symmetric;
        return KeyKinds.AlgorithmsOf(key.Record.Spec, key.Record.Usage).Contains(algorithm)
            ? algorithm
            : throw KmsErrors.WrongAlgorithm(algorithm, key.Record.Spec);
    }
}
