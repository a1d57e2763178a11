using System.Security.Cryptography;
using Strongroom.CloudHsmCli.Clusters;

namespace Strongroom.CloudHsmCli.Attestation;

/// <summary>cluster quote: gets and verifies the statement of an HSM's TPM on how its machine has booted.</summary>
internal static class QuoteCommands
{
    private const int MaxNonceLength = 32;

    private static readonly Option<string> Folder = CommonOptions.Path("the quote's folder");
    private static readonly Option<string?> Hsm = new("--hsm-id") { Description = "the HSM; needed if the cluster has several", HelpName = "HSM" };
    private static readonly Option<string?> Nonce = new("--nonce")
    {
        Description = "a random value from the verifier, which proves that the quote is new",
        HelpName = "HEX",
    };
    private static readonly Option<string?> TpmCa = new("--tpm-ca")
    {
        Description = "the CA certificates of the TPM's maker, PEM. Checks that this maker has certified the TPM. Needs an admin's login",
        HelpName = "PATH",
    };
    private static readonly Option<string> Root = CommonOptions.HardwareRoot();

    public static Command[] CreateAll(CommandShell shell) =>
        [
            shell.Define(
                "get",
                "Get a quote from the TPM of an HSM. Example: cluster quote get --path quote --nonce 5f1e09c2",
                GetAsync,
                Folder,
                Hsm,
                Nonce,
                TpmCa
            ),
            shell.Define(
                "verify",
                "Verify a quote offline. Example: cluster quote verify --path quote --hardware-root owner-root.crt --nonce 5f1e09c2",
                Verify,
                Folder,
                Root,
                Nonce
            ),
        ];

    // Logs in only for --tpm-ca, because only the check of the TPM's maker needs an admin.
    private static async Task<JsonNode> GetAsync(Call call)
    {
        var nonce = NonceOf(call) ?? RandomNumberGenerator.GetBytes(MaxNonceLength);
        var makerCheck = call.Get(TpmCa) is { } file ? new TpmMakerCheck(file) : null;
        var cluster = makerCheck is null ? call.Cluster() : await call.LoggedInAsync();
        var hsm = await EveryHsm.ChooseAsync(cluster, call.Get(Hsm), call.Cancel);
        var answer = new JsonObject
        {
            ["hsm-id"] = hsm.Name,
            ["nonce"] = Convert.ToHexStringLower(nonce),
            ["path"] = call.Need(Folder),
        };
        await using var client = makerCheck is null
            ? cluster.CreateClientFor(hsm.Address)
            : cluster.Client.At(hsm.Address.Resolve(), TpmMakerCheck.AnswerWithin);
        var reply = await client.CallAsync<GetQuoteRequest, GetQuoteReply>(new(nonce), call.Cancel);
        if (makerCheck is not null)
        {
            answer["tpm"] = await makerCheck.RunAsync(client, reply.Key, call.Cancel);
        }

        await new QuoteFiles(call.Need(Folder)).WriteAsync(reply, call.Cancel);
        return answer;
    }

    private static Task<JsonNode> Verify(Call call)
    {
        var quote = new QuoteFiles(call.Need(Folder)).Verify(call.Need(Root), NonceOf(call));
        return Task.FromResult<JsonNode>(new JsonObject { ["message"] = "Quote verified successfully", ["quote"] = quote });
    }

    private static byte[]? NonceOf(Call call) => AttestationChecks.ParseNonce(call.Get(Nonce), MaxNonceLength);
}
