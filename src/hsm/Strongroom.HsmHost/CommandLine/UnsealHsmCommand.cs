using System.Security.Cryptography;
using Strongroom.Files;
using Strongroom.HsmHost.Control;
using Strongroom.HsmHost.RootsOfTrust.Shares;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>strongroom-hsm unseal: sends a passphrase or shares from the terminal directly to the running HSM. No other program sees them.</summary>
internal static class UnsealHsmCommand
{
    // This exit code lets the service distinguish a permanent fault from a temporary one, such as an unreachable store.
    private const int WrongStoredPassphrase = 3;
    private const string StoredIsWrong = "the stored passphrase is wrong, and was not sent to the HSM. Store the HSM's present passphrase";

    public static async Task<int> RunAsync(Arguments arguments)
    {
        var state = Path.TrimEndingDirectorySeparator(Path.GetFullPath(arguments["--state"]));
        var fromPipe = arguments.Has("--passphrase-stdin");
        if (RootFile.Find(state) is { Shares.Set: var shareSet } rootFile && (arguments.Has("--shares") || !rootFile.Kind.HasPassphrase()))
        {
            var siblings = arguments.Has("--siblings") ? FindSiblings(state, shareSet) : [];
            return await GiveSharesAsync([state, .. siblings], shareSet, fromPipe);
        }

        var refused = arguments.Has("--shares")
            ? "this HSM has no shares. Leave out --shares"
            : await GivePassphraseAsync(state, fromPipe, arguments.Has("--unattended"));
        await Console.Error.WriteLineAsync(refused is null ? "unsealed" : $"strongroom-hsm: {refused}");
        return refused switch
        {
            null => 0,
            StoredIsWrong when arguments.Has("--detailed-exit-code") => WrongStoredPassphrase,
            _ => 1,
        };
    }

    // Too many wrong passphrases zeroize the HSM. So only a person's guess is sent untested, and in only one form.
    // All other input is tested here first. That helps no attacker, who could also guess offline with these files.
    private static async Task<string?> GivePassphraseAsync(string state, bool fromPipe, bool isUnattended)
    {
        var forms = PassphraseInput.ReadExisting(fromPipe, "Passphrase: ");
        try
        {
            var publicText = PublicText.Describe(forms[0].Span);
            var isHumanGuess = !isUnattended && publicText is null; // A person gave it, and it can be a passphrase.
            var needsLocalTrial = !isHumanGuess || forms.Length != 1;
            var rightForm = needsLocalTrial ? await FindRightFormAsync(state, forms, isHumanGuess) : null;
            if (rightForm is not null || isHumanGuess)
            {
                return await OwnRequests.SendAsync<UnsealRequest, UnsealReply>(state, new UnsealRequest(rightForm ?? forms[0]));
            }

            return publicText is null ? StoredIsWrong : $"this HSM needs its passphrase, but the input is {publicText}. To use recovery shares, add --shares";
        }
        finally
        {
            Array.ForEach(forms, form => CryptographicOperations.ZeroMemory(form.Span));
        }
    }

    // Returns the Unicode form of a passphrase that opens the HSM's files, or null. The HSM does not count these tries.
    private static async Task<Memory<byte>?> FindRightFormAsync(string state, Memory<byte>[] forms, bool isHumanGuess)
    {
        var hsm = HsmFile.ReadFrom(state);
        var trust = RootOfTrust.Of(hsm.RootOfTrust, state, hsm.Hsm);
        if (!trust.Kind.HasPassphrase())
        {
            throw new StateException($"this HSM has no passphrase: its root of trust is {trust.Name}");
        }

        hsm.Fips?.Load();
        SecretArena.Initialize();

        // Skip the first form of a person's guess: the caller sends that one to the HSM if no other form fits.
        foreach (var form in isHumanGuess ? forms[1..] : forms)
        {
            if (await trust.IsPassphraseAsync(form, CancellationToken.None))
            {
                return form;
            }
        }

        return null;
    }

    // Succeeds if the input ends after an accepted share, because each holder may run the command separately.
    private static async Task<int> GiveSharesAsync(string[] states, ShareSet set, bool fromPipe)
    {
        List<string> waiting = [states[0]];
        foreach (var sibling in states[1..])
        {
            if (await IsSealedAsync(sibling))
            {
                waiting.Add(sibling);
            }
        }

        // Each round gives one share to all waiting HSMs. A person can try again after a refusal, but a pipe can't.
        var isAnyAccepted = false;
        var isLastRefused = false; // Whether any HSM has refused the latest share.
        while (waiting.Count > 0 && !(fromPipe && isLastRefused))
        {
            using var text = ShareInput.Read(fromPipe, $"Share of {set.Summary}, or Enter to stop: ");
            if (text is null)
            {
                break;
            }

            var share = PassphraseInput.CopyToPinned(text.Span);
            isLastRefused = false;
            foreach (var state in waiting.ToArray())
            {
                var (reply, refusal) = await OwnRequests.CallAsync<GiveShareRequest, GiveShareReply>(state, new(share));
                isAnyAccepted = isAnyAccepted || refusal is null;
                isLastRefused = isLastRefused || refusal is not null;
                var isUnsealed = refusal is null && reply.Given >= reply.Needed;
                if (isUnsealed)
                {
                    waiting.Remove(state);
                }

                var result = refusal ?? $"took the share of {reply.Holder}, {reply.Given} of {reply.Needed}{(isUnsealed ? "; unsealed" : "")}";
                await Console.Error.WriteLineAsync($"{Path.GetFileName(state)}: {result}");
            }

            CryptographicOperations.ZeroMemory(share.Span);
        }

        if (!isAnyAccepted && !isLastRefused)
        {
            await Console.Error.WriteLineAsync("strongroom-hsm: no share was given");
        }

        return isAnyAccepted && !isLastRefused ? 0 : 1;
    }

    private static IEnumerable<string> FindSiblings(string state, ShareSet set) =>
        Directory.GetDirectories(Path.GetDirectoryName(state)!).Order(StringComparer.Ordinal).Where(other => other != state && UsesShareSet(other, set));

    private static bool UsesShareSet(string state, ShareSet set)
    {
        try
        {
            return RootFile.Find(state)?.Shares?.Set.Id == set.Id;
        }
        catch (StateException)
        {
            return false; // That HSM reports its damage itself.
        }
    }

    private static async Task<bool> IsSealedAsync(string state)
    {
        try
        {
            return (await OwnRequests.CallAsync<DescribeHsmRequest, DescribeHsmReply>(state, new())).Reply.State == (ulong)HsmState.Sealed;
        }
        catch (StateException)
        {
            return false; // It does not run.
        }
    }
}
