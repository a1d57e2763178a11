using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Supervision;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Status;

namespace Strongroom.AdminCli.Clusters;

/// <summary>Creates and starts HSMs for a person at a terminal, or for a script that uses a pipe.</summary>
internal static class HsmBirth
{
    public static BirthSteps Steps(Layout layout, string? passphraseFile = null) => new(layout, Creation(layout, passphraseFile));

    /// <param name="layout">The deployment's directory, DIR.</param>
    /// <param name="passphraseFile">A file whose first line is the HSM's passphrase. Null: the user is asked for the passphrase.</param>
    public static HsmCreation Creation(Layout layout, string? passphraseFile) =>
        new(layout, (arguments, takesPassphrase, cancel) => HsmCommand.CreateAsync(arguments, takesPassphrase, passphraseFile, cancel));

    /// <summary>Starts the HSM. If the HSM is sealed, it gets its passphrase from the file, or from the user if this is a terminal.</summary>
    /// <param name="steps">The steps for this deployment.</param>
    /// <param name="layout">The deployment's directory, DIR.</param>
    /// <param name="hsm">The HSM to start.</param>
    /// <param name="again">The command that continues from here. It is shown if the HSM is still sealed.</param>
    /// <param name="passphraseFile">A file whose first line is the HSM's passphrase. Null: the user is asked for the passphrase.</param>
    /// <param name="piped">What to do with a passphrase or shares on standard input.</param>
    /// <exception cref="RefusalException">The HSM does not run, or is still sealed.</exception>
    public static async Task<HsmRunState> StartAsync(
        BirthSteps steps,
        Layout layout,
        HsmRecord hsm,
        string again,
        CancellationToken cancel,
        string? passphraseFile = null,
        PipedSecret piped = PipedSecret.OnlyCreates
    )
    {
        var state = await StartAsync(steps, layout, hsm, cancel);
        var secret = RootsOfTrust.HasPassphrase(hsm.RootOfTrust) ? "passphrase" : "shares";
        var passphraseBytes = 0;
        if (state == HsmRunState.Sealed && (passphraseFile is not null || !Console.IsInputRedirected || piped != PipedSecret.OnlyCreates))
        {
            if (passphraseFile is null && !Console.IsInputRedirected)
            {
                Screen.Note($"{hsm.Hsm} runs. After every start it waits for its {secret}, also now:");
            }

            string[] unseal = ["unseal", "--state", layout.Hsm(HsmId.Parse(hsm.Hsm))];
            if (await HsmCommand.PeekAsync(unseal, takesPassphrase: true, passphraseFile, cancel))
            {
                passphraseBytes = RootsOfTrust.HasPassphrase(hsm.RootOfTrust) && PipedInput.LastPeek.Left > 0 ? PipedInput.LastPeek.Read : 0;
                state = await StartAsync(steps, layout, hsm, cancel);
            }
        }

        PipedInput.Skip(piped == PipedSecret.UnsealsAndOpensBackup ? passphraseBytes : PipedInput.Peeked);
        return state == HsmRunState.Sealed
            ? throw new RefusalException(
                $"{hsm.Hsm} of {hsm.Cluster} is made and waits, sealed, for its {secret}. Next:",
                $"{OwnCommand.In(layout, "unseal")}\n{again}"
            )
            : state;
    }

    private static async Task<HsmRunState> StartAsync(BirthSteps steps, Layout layout, HsmRecord hsm, CancellationToken cancel)
    {
        var status = await steps.StartAsync(hsm, cancel);
        return status.State is HsmRunState.Down or HsmRunState.Failed
            ? throw new RefusalException($"{hsm.Hsm} is {status.State.ToText()}: {status.Cause}", NextCommand.For(layout.Root, status))
            : status.State;
    }
}
