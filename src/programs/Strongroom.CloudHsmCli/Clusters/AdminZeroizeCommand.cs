using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>cluster zeroize: an admin destroys the root key of one HSM, without access to its machine. CloudHSM's tool does not have this command.</summary>
internal static class AdminZeroizeCommand
{
    // The HSM first completes a backup that it is writing, and then asks the other HSMs.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMinutes(2);

    private static readonly Option<string> Hsm = CommonOptions.Required<string>("--hsm-id", "the HSM to zeroize", "HSM");
    private static readonly Option<string?> Token = new("--token")
    {
        Description = "if the quorum service cluster needs approvals: the token file to write. The command waits until it is signed",
        HelpName = "PATH",
    };

    public static Command Create(CommandShell shell) =>
        shell.Define("zeroize", "Destroy the keys of one HSM permanently. Another HSM must have the cluster's keys", RunAsync, Hsm, Token);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var cluster = await call.LoggedInAsync();
        var hsm = await EveryHsm.ChooseAsync(cluster, call.Need(Hsm), call.Cancel);
        if (hsm.Cause is { } cause)
        {
            throw new CommandRefusedException($"{hsm.Name} does not answer: {cause}. Run strongroom hsm zeroize on its machine");
        }

        await using var client = cluster.Client.At(hsm.Address.Resolve(), AnswerWithin);
        if (call.Get(Token) is { } path)
        {
            await CollectApprovalsAsync(call, client, path);
        }

        var reply = await SendAsync(client, hsm.Name, call.Cancel);
        if (!reply.Complete)
        {
            call.Answer.Lacks($"The zeroization of {hsm.Name} is not confirmed.");
        }

        return Call.Message(
            reply.Complete
                ? $"{hsm.Name} is zeroized. Remove it from the cluster with strongroom hsm delete"
                : $"{hsm.Name} has stopped, but its TPM or its disk has not confirmed the zeroization. Run strongroom hsm zeroize on its machine"
        );
    }

    private static async Task<ZeroizeAsAdminReply> SendAsync(HsmClient client, string hsm, CancellationToken cancel)
    {
        try
        {
            return await client.CallAsync<ZeroizeAsAdminRequest, ZeroizeAsAdminReply>(new(hsm), cancel);
        }
        catch (HsmRefusedException refused) when (refused.Reason == RefusalReason.ApprovalNeeded)
        {
            throw new CommandRefusedException(
                "Several admins must approve this. Repeat the command when they have approved its request, or with --token PATH for a file that they sign",
                refused
            );
        }
    }

    // Generates a quorum token on this HSM, waits until admins have signed its file, and sends their signatures.
    // `quorum token-sign generate` can't be used: it may choose another HSM, and the token is valid only there.
    private static async Task CollectApprovalsAsync(Call call, HsmClient hsm, string path)
    {
        var service = Service.Named("cluster");
        var token = await GenerateTokenAsync(hsm, service, call.Cancel);
        await QuorumTokenFile.WriteAsync(path, QuorumTokenFile.New(service.InFile, token, keyReference: null), call.Cancel);
        var (approvalData, approvals) = QuorumTokenFile.ReadApproved(ChallengeFiles.AskForSignedFile(call.Prompt, path));
        await hsm.ApproveQuorumTokenAsync(approvalData, approvals, call.Cancel);
    }

    private static async Task<ReadOnlyMemory<byte>> GenerateTokenAsync(HsmClient hsm, Service service, CancellationToken cancel)
    {
        try
        {
            return await hsm.GenerateQuorumTokenAsync(service.Number, key: null, cancel);
        }
        catch (HsmRefusedException refused) when (refused.Rv == Ckr.ActionProhibited)
        {
            // The setting named-approvals refuses with the same code. Retry only if an earlier token is the cause.
            var tokens = await hsm.ListQuorumTokensAsync(cancel);
            if (!Array.Exists(tokens, token => (QuorumService)token.Service == service.Number))
            {
                throw;
            }

            // An admin can have only one token for a service, and a refused attempt may have left one.
            // The HSM can't delete a single token, so delete all tokens of this admin.
            await hsm.DeleteQuorumTokensAsync(all: false, cancel);
            return await hsm.GenerateQuorumTokenAsync(service.Number, key: null, cancel);
        }
    }
}
