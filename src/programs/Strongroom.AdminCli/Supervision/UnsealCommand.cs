using Strongroom.AdminCli.Status;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Forks;

namespace Strongroom.AdminCli.Supervision;

/// <summary><c>strongroom unseal</c> unseals the deployment's HSMs with their passphrases or shares after a start.</summary>
internal static class UnsealCommand
{
    private static readonly Option<bool> Shares = new("--shares")
    {
        Description = "use the recovery shares, because the TPM, the external key or the passphrase is not available",
    };

    private static readonly Option<bool> Yes = new("--yes") { Description = "do not ask if the cluster may have been restored on other machines" };

    private static readonly Option<bool> RequireUnsealed = new("--require-unsealed")
    {
        Description = "exit with 2 while an HSM waits for more shares (the default)",
    };

    public static Command Create() =>
        DeploymentCommand.Create(
            "unseal",
            "Unseal the HSMs of DIR, which wait for their passphrase or shares. The HSM's own program asks for them, or reads them from a pipe. Each share counts for all HSMs of its set, and holders can run the command one after the other. Exits with 2 while an HSM waits for more shares.",
            "strongroom unseal --dir /srv/strongroom",
            RunAsync,
            Shares,
            Yes,
            RequireUnsealed
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var reader = new StatusReader(layout) { WaitsForBusyHsms = true };
        var before = await reader.ReadHsmsAsync(cancel);
        if (before.Hsms is [])
        {
            throw new RefusalException($"There is no HSM in {layout.Root}.", "Name the deployment's folder with --dir.");
        }

        var zeroized = before.Hsms.Where(hsm => RootOfTrustFiles.IsZeroized(layout.Hsm(hsm.Id))).ToArray();
        foreach (var hsm in zeroized)
        {
            Screen.Warning($"{hsm.Hsm} was zeroized and can't be unsealed. Remove it from its cluster, or restore a backup.");
        }

        // Try every sealed HSM first. HSMs that are down or refuse are reported only afterwards.
        var intact = before.Hsms.Except(zeroized).ToArray();
        var sealedHsms = Array.FindAll(intact, hsm => hsm.State == HsmRunState.Sealed);
        if (sealedHsms is not [])
        {
            await ConfirmIfRestoredAsync(parsed, sealedHsms.Select(hsm => hsm.Id), cancel);
        }

        var refused = new List<string>();
        var askedShareSets = new HashSet<string>();
        foreach (var hsm in sealedHsms)
        {
            var stateFolder = layout.Hsm(hsm.Id);
            var needsShares = parsed.GetValue(Shares) || !RootsOfTrust.HasPassphrase(hsm.RootOfTrust);
            var shareSet = needsShares ? RootOfTrustFiles.ReadShareSetId(stateFolder) : null;
            if (shareSet is not null && !askedShareSets.Add(shareSet))
            {
                continue; // --siblings has already given this set's shares to all its HSMs
            }

            Screen.Note($"{hsm.Hsm} of {hsm.Cluster}");
            string[] shares = shareSet is not null || parsed.GetValue(Shares) ? ["--shares", "--siblings"] : [];
            if (!await new TerminalHsmCommands().RunAsync(["unseal", "--state", stateFolder, .. shares], takesPassphrase: true, cancel))
            {
                refused.Add(hsm.Hsm);
            }
        }

        // An HSM also refuses if the service or another person has unsealed it meanwhile.
        var after = await reader.ReadAsync(cancel);
        var unsealedNames = after.Hsms.Where(hsm => hsm.State.IsUnsealed()).Select(hsm => hsm.Hsm);
        refused.RemoveAll(unsealedNames.Contains);
        if (refused.Count > 0)
        {
            throw new RefusalException($"{string.Join(", ", refused)} {(refused.Count == 1 ? "is" : "are")} still sealed; the lines above say why.");
        }

        if (intact is [])
        {
            throw new RefusalException("Nothing was unsealed, because every HSM on this machine was zeroized.");
        }

        if (intact.FirstOrDefault(hsm => hsm.State == HsmRunState.Down) is { } down)
        {
            throw new RefusalException($"{down.Hsm} is down: {down.Cause}", NextCommand.For(layout.Root, down));
        }

        if (sealedHsms.Length == 0)
        {
            Screen.Line("No HSM is sealed.");
        }

        StatusCommand.Show(after);

        var intactAfter = after.Hsms.ExceptBy(zeroized.Select(hsm => hsm.Hsm), hsm => hsm.Hsm);
        foreach (var hsm in intactAfter.Where(hsm => hsm.State == HsmRunState.Sealed))
        {
            Answer.Lacks($"{hsm.Hsm} is STILL SEALED: {hsm.Cause}");
        }
    }

    private static async Task ConfirmIfRestoredAsync(ParseResult parsed, IEnumerable<HsmId> sealedHsms, CancellationToken cancel)
    {
        var findings = await RestoredElsewhere.AwaitAsync(parsed.Layout(), sealedHsms, Screen.Progress, cancel);
        FindingText.Show(findings, Screen.Warning);
        const string NoTerminal = "Nothing was unsealed: there is no terminal to confirm it on. Add --yes.";
        if (findings is not [] && !parsed.GetValue(Yes) && !Question.Confirm("Unseal anyway?", NoTerminal))
        {
            throw new RefusalException("Nothing was unsealed.");
        }
    }
}
