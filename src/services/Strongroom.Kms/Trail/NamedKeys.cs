using Strongroom.Kms.Access;
using Strongroom.Kms.CryptoOperations;

namespace Strongroom.Kms.Trail;

/// <summary>Finds the keys of a refused call. The refusal can come before the operation has looked them up, but a search for a key must find the call.</summary>
internal static class NamedKeys
{
    private static readonly string[] Parameters = ["KeyId", "SourceKeyId", "DestinationKeyId", "TargetKeyId"];

    /// <summary>Adds the keys to the call's resources. The caller's account can read the event, so this adds no key of another account.</summary>
    public static void AddToResources(AwsCall call, KmsState state)
    {
        var idInCiphertext = CiphertextName.Read(call.Input.Blob("CiphertextBlob"))?.Key;
        var ids = Parameters.Select(name => FindId(call, name, state)).Append(idInCiphertext);
        foreach (var id in ids.OfType<string>())
        {
            if (state.Key(new KeyName(call.Region, id)) is { } key && key.Record.Account == call.Caller.AccountId)
            {
                call.AddResource(key.Arn);
            }
        }
    }

    private static string? FindId(AwsCall call, string parameter, KmsState state)
    {
        if (call.Input[parameter] is not { } name)
        {
            return null;
        }

        try
        {
            var reference = KmsKeyReference.Parse(name.ToString(), call, takesAlias: true, seeded: null);
            return reference.Id ?? state.Alias(call.Region, reference.Account, reference.Alias!)?.Key;
        }
        catch (AwsException)
        {
            return null; // A malformed reference names no key.
        }
    }
}
