using Strongroom.CloudHsmCli.Keys;
using Strongroom.CloudHsmCli.Quorum;

namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>crypto sign: signs data with a private key of the cluster.</summary>
internal static class SignCommand
{
    public static IEnumerable<Command> CreateAll(CommandShell shell) =>
        from algorithm in SignatureAlgorithm.All
        let options = (Option[])[.. SignatureInput.Options, ApprovalFile.Option, .. algorithm.Options]
        select shell.Define(algorithm.Name, algorithm.Description, call => RunAsync(call, algorithm), options);

    private static async Task<JsonNode> RunAsync(Call call, SignatureAlgorithm algorithm)
    {
        var (session, key, mechanism, input) = await SignatureInput.ReadAsync(call, algorithm);
        await ApprovalFile.SendIfGivenAsync(call);
        var signature = await session.SignAsync(mechanism, key, input, call.Cancel);
        return new JsonObject { ["key-reference"] = KeyReference.Format(key), ["signature"] = Convert.ToBase64String(signature.Span) };
    }
}
