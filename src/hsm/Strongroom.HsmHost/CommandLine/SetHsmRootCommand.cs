using System.Security.Cryptography;
using Strongroom.HsmHost.Control;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>
/// strongroom-hsm set-root-of-trust: changes the root of trust of a running HSM. It reads, in this order and only where they apply: the
/// present passphrase or shares, the new passphrase, and shares of the new set.
/// </summary>
internal static class SetHsmRootCommand
{
    public static async Task<int> RunAsync(Arguments arguments)
    {
        var state = Path.GetFullPath(arguments["--state"]);
        var fromPipe = arguments.Has("--passphrase-stdin");
        var hsm = HsmFile.ReadFrom(state);
        var presentRoot = RootOfTrust.Of(hsm.RootOfTrust, state, hsm.Hsm);
        var choice = CreateCommand.ReadChoice(arguments, presentRoot.Kind, presentRoot.Described);
        if (choice.Kind == RootOfTrustKind.File)
        {
            throw new StateException($"the root of trust can't be changed to file. Name another kind: {RootOfTrustKinds.NamesWithoutFile}");
        }

        var presentSet = presentRoot.Described?.Shares?.Set;
        var usesShares = arguments.Has("--shares") || presentRoot.Kind == RootOfTrustKind.Shares;
        if (usesShares && presentSet is null)
        {
            throw new StateException("this HSM has no shares. Leave out --shares");
        }

        var usesPassphrase = presentRoot.Kind.HasPassphrase() && !usesShares;
        var namesPcrsOrShares = arguments.Find("--pcrs") is not null || arguments.Find("--share-set") is not null;
        var keepsPassphrase = usesPassphrase && choice.Kind == presentRoot.Kind && namesPcrsOrShares;

        // Secrets that this change does not need stay empty. One empty passphrase makes SendEachAsync send one request.
        Memory<byte>[] passphrases = [default];
        Memory<byte> shares = default;
        Memory<byte> newPassphrase = default;
        Memory<byte> newShares = default;
        try
        {
            passphrases = usesPassphrase ? PassphraseInput.ReadExisting(fromPipe, "Present passphrase: ") : passphrases;
            shares = usesShares ? ShareInput.ReadEnough(presentSet!, fromPipe, "to allow the change") : default;
            newPassphrase = choice.Kind.HasPassphrase() && !keepsPassphrase ? PassphraseInput.ReadNew(hsm.Hsm, fromPipe) : default;
            newShares = choice.NeedsProofOfShares(presentRoot.Described, usesShares)
                ? ShareInput.ReadEnough(choice.Set!, fromPipe, "to check the new set")
                : default;
            var refused = await PassphraseInput.SendEachAsync(passphrases, SendAsync);
            if (refused is not null)
            {
                await Console.Error.WriteLineAsync($"strongroom-hsm: {refused}");
            }

            return refused is null ? 0 : 1;
        }
        finally
        {
            Array.ForEach([.. passphrases, shares, newPassphrase, newShares], (Memory<byte> secret) => CryptographicOperations.ZeroMemory(secret.Span));
        }

        async Task<string?> SendAsync(ReadOnlyMemory<byte> passphrase)
        {
            var request = new SetRootOfTrustRequest(
                choice.Kind.Name(),
                arguments.Find("--share-set") is null ? null : choice.Set!.ToJson(),
                arguments.Find("--tpm"),
                arguments.Find("--pcrs"),
                passphrase,
                shares,
                keepsPassphrase ? passphrase : newPassphrase,
                newShares
            );
            var (reply, refused) = await CallAsync(state, request, choice);
            if (refused is null)
            {
                await Console.Error.WriteLineAsync($"the root of trust is now {reply.Description}");
                var chosenWarning = RootOfTrust.Of(choice.Kind, state, hsm.Hsm).WarningWhenChosen;
                var warnings = reply.Warning.Split('\n').Append(chosenWarning);
                foreach (var warning in warnings.Where(text => !string.IsNullOrEmpty(text)))
                {
                    await Console.Error.WriteLineAsync($"warning: {warning}");
                }
            }

            return refused;
        }
    }

    private static async Task<(SetRootOfTrustReply, string?)> CallAsync(string state, SetRootOfTrustRequest request, RootChoice choice)
    {
        if (choice.External is not { } key)
        {
            return await OwnRequests.CallAsync<SetRootOfTrustRequest, SetRootOfTrustReply>(state, request);
        }

        var (reply, refused) = await OwnRequests.CallAsync<SetExternalRootRequest, SetExternalRootReply>(
            state,
            new(request.RootOfTrust, request.ShareSet, key.Name, key.VariablesFile, request.Passphrase, request.Shares, request.NewShares)
        );
        return (new(reply.Description, reply.Warning), refused);
    }
}
