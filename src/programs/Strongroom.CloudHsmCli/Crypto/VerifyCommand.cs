namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>crypto verify: checks a signature with a public key of the cluster.</summary>
internal static class VerifyCommand
{
    private static readonly BinaryInput Signature = new("--signature", "the signature");

    public static IEnumerable<Command> CreateAll(CommandShell shell) =>
        from algorithm in SignatureAlgorithm.All
        let options = (Option[])[.. SignatureInput.Options, .. Signature.Options, .. algorithm.Options]
        select shell.Define(algorithm.Name, algorithm.Description, call => RunAsync(call, algorithm), options);

    private static async Task<JsonNode> RunAsync(Call call, SignatureAlgorithm algorithm)
    {
        var signature = Signature.Read(call);
        var (session, key, mechanism, input) = await SignatureInput.ReadAsync(call, algorithm);
        await session.VerifyAsync(mechanism, key, input, signature, call.Cancel);
        return Call.Message("Signature verified successfully");
    }
}
