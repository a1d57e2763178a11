using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Health.Status;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// <c>strongroom hsm zeroize</c> destroys an HSM's root key in an emergency. It does not wait for other commands, and the cluster can't refuse it:
/// it must also work on a sealed HSM.
/// </summary>
internal static class ZeroizeCommand
{
    private static readonly Argument<string> Hsm = new("HSM") { Description = "HSM id" };
    private static readonly Option<string?> Reason = new("--reason") { Description = "a few words for the logs", HelpName = "TEXT" };
    private static readonly Option<bool> Yes = new("--yes") { Description = "do not ask" };

    public static Command Create() =>
        DeploymentCommand.Create(
            "zeroize",
            "Destroy an HSM's root key at once, also if the HSM is sealed, stopped or the last one of its cluster. This is for emergencies. To retire an HSM, use `hsm delete`.",
            "strongroom hsm zeroize hsm-abcdefghijk",
            RunAsync,
            Hsm,
            Reason,
            Yes
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var id = HsmId.Parse(parsed.GetValue(Hsm)!);
        var hsms = DeploymentFile.Read(layout).Hsms;
        var hsm = hsms.FirstOrDefault(candidate => candidate.Hsm == id.Value)
            ?? throw new RefusalException($"{layout.Root} has no HSM {id}. Nothing was zeroized.", OwnCommand.In(layout, "status"));
        var isLastLocalHsm = hsms.Count(other => other.Cluster == hsm.Cluster) == 1;
        var loss = isLastLocalHsm ? $" Unless {hsm.Cluster} has HSMs on other machines, only a backup brings its keys back." : "";
        var warning = $"This destroys the keys of {id} for good.{loss}{await DescribeKmsLossAsync(layout, hsm, cancel)}";
        if (parsed.GetValue(Yes))
        {
            Screen.Warning(warning);
        }
        else if (!Question.Confirm($"{warning} Zeroize it?", "Nothing was zeroized: there is no terminal to confirm it on. Add --yes."))
        {
            throw new RefusalException("Nothing was zeroized.");
        }

        var reason = OptionWords.Of(parsed, Reason);
        if (!await new TerminalHsmCommands().RunAsync(["zeroize", "--state", layout.Hsm(id), "--hsm", id.Value, .. reason], takesPassphrase: false, cancel))
        {
            throw new RefusalException($"The zeroization of {id} is not complete; the line above says why.", "Remove the cause, and repeat the command.");
        }

        if (RootOfTrustFiles.FindRootKeyCopy(layout, id.Value) is { } copy)
        {
            Screen.Warning($"{copy} still opens the backups of the CloudHSM API. Move it to another medium, or delete it.");
        }

        var whereToRun = isLastLocalHsm ? ". Run this on one of their machines, with that machine's --dir" : "";
        Screen.Line($"Backups were not touched. If the cluster has other HSMs, remove this one from it{whereToRun}:");
        Screen.Command(OwnCommand.In(layout, "hsm delete", "--cluster", hsm.Cluster, id.Value));
    }

    // Returns a warning if the cluster's other HSMs on this machine report that they lack the KMS's keys, or "".
    // A timeout or an error also gives a warning instead of an exception, because nothing may block the zeroization.
    private static async Task<string> DescribeKmsLossAsync(Layout layout, HsmRecord hsm, CancellationToken cancel)
    {
        var query = Task.Run(() => new KmsKeyArrival(layout, TimeProvider.System).FindOthersLackingAsync(hsm, cancel), cancel);
        await Task.WhenAny(query, Task.Delay(TimeSpan.FromSeconds(3), cancel));
        if (!query.IsCompletedSuccessfully)
        {
            return " It is not known whether another HSM has the KMS's keys.";
        }

        var hsmsWithoutKeys = await query;
        return hsmsWithoutKeys is [_, ..]
            ? $" The KMS's domain keys have not reached {string.Join(", ", hsmsWithoutKeys)}. Unless another HSM has them, only a backup brings the KMS's keys back."
            : "";
    }
}
