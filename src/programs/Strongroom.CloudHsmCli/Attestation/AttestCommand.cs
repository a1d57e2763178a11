using Strongroom.CloudHsmCli.Keys;

namespace Strongroom.CloudHsmCli.Attestation;

/// <summary>
/// key attest: the HSM signs a statement about a key. The command writes it as files, which `key attest verify` and openssl can verify
/// offline.
/// </summary>
internal static class AttestCommand
{
    private const int MaxNonce = 64;

    // Not marked as required, because the subcommand does not need these options.
    private static readonly Option<string[]> Filter = CommonOptions.Filter(required: false);
    private static readonly Option<string?> Path = new("--path") { Description = "the folder for the files", HelpName = "FOLDER" };
    private static readonly Option<string?> Nonce = new("--nonce")
    {
        Description = "random hexadecimal value from the verifier, which proves that the statement is new",
        HelpName = "HEX",
    };

    public static Command Create(CommandShell shell)
    {
        var command = shell.Define(
            "attest",
            "Get a signed statement from the HSM about a key. Example: key attest --filter attr.label=web attr.class=private-key --path web-attestation",
            RunAsync,
            Filter,
            Path,
            Nonce
        );
        command.Add(VerifyAttestationCommand.Create(shell));
        return command;
    }

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var terms = call.Get(Filter) ?? [];
        if (terms is [])
        {
            throw new CommandRefusedException("Option '--filter' is required.");
        }

        var filter = KeyFilter.Parse(terms);
        var folder = call.Get(Path) ?? throw new CommandRefusedException("Option '--path' is required.");
        var nonce = AttestationChecks.ParseNonce(call.Get(Nonce), MaxNonce);
        var session = await call.SessionAsync();
        var key = await filter.FindOneAsync(session, call.Cancel);
        var reply = await session.AttestAsync(key, nonce, call.Cancel);
        await new AttestationFiles(folder).WriteAsync(reply, call.Cancel);
        return new JsonObject
        {
            ["key-reference"] = KeyReference.Format(key),
            ["path"] = folder,
            ["message"] = "Key attested successfully",
        };
    }
}
