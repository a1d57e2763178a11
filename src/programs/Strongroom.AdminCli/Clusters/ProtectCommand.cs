using Strongroom.AdminCli.Approvals;
using Strongroom.AuditClient;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom cluster protect</c> offers a cluster the protections that it lacks. Admins accept or decline them.</summary>
internal static class ProtectCommand
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(12);

    private static readonly Argument<string[]> Names = new Argument<string[]>("SETTING")
    {
        Description = "the protections to decide; if not given, all that admins have not decided",
        Arity = ArgumentArity.ZeroOrMore,
    }.AcceptOnlyFromAmong([.. Protections.All]);
    private static readonly Option<bool> Decline = new("--decline") { Description = "leave the protections off, and end the warning of `status`" };
    private static readonly Option<string> Since = NewOption.WithDefault("--since", $"show the calls from this time on: {TypedTime.Forms}", "TIME", "7d");
    private static readonly Option<bool> Yes = new("--yes") { Description = "don't ask for confirmation" };

    public static Command Create() =>
        CommandLineOptions.Command(
            "protect",
            "Turn on the protections that the cluster lacks, or decline them. First shows the recent calls that they would have refused.",
            "strongroom cluster protect --as alice",
            RunAsync,
            [.. CommandApprovals.LoginOptions, Names, Decline, Since, Yes]
        );

    /// <summary>Ends another command with the offer, unless the admins have decided. The other command has succeeded, whatever they do.</summary>
    public static async Task OfferAsync(Layout layout, DeployedCluster cluster, CancellationToken cancel)
    {
        var undecided = await new ProtectionOffer(layout, cluster).ListUndecidedAsync(cancel);
        if (undecided is [])
        {
            return;
        }

        if (!Console.IsInputRedirected)
        {
            await Console.Error.WriteAsync($"{cluster.Cluster} lacks {string.Join(", ", undecided)}. Admin who decides now (Enter for later): ", cancel);
            if (Console.ReadLine()?.Trim() is { Length: > 0 } admin)
            {
                string[] line = ["cluster", "protect", "--dir", layout.Root, "--cluster", cluster.Cluster, "--as", admin, .. undecided];
                if (await CommandRun.RunAsync(CommandTree.Create(), line, cancel) == 0)
                {
                    return;
                }
            }
        }

        PrintOffer(cluster, undecided);
        Screen.Line("To see the recent calls that they would have refused, and to accept or decline them, an admin runs:");
        Screen.Command(OwnCommand.In(layout, ProtectionOffer.Command, "--cluster", cluster.Cluster, "--as", "ADMIN"));
    }

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var cluster = parsed.FindCluster();
        var since = TypedTime.Parse(parsed.GetValue(Since)!, TimeProvider.System.GetUtcNow())
            ?? throw new RefusalException($"{Since.Name} takes {TypedTime.Forms}.");
        using var approvals = new CommandApprovals(parsed) { WaitsOnTerminal = true };
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        string[] named = parsed.GetValue(Names) is [_, ..] given ? given : [.. Protections.All];
        string[] missing = [.. (await ProtectionOffer.ListMissingAsync(admin, cancel)).Intersect(named)];
        if (parsed.GetValue(Decline))
        {
            await DeclineAsync(parsed, missing, SetAsync, cancel);
            return;
        }

        // A declined protection is turned on only by its name.
        var isNamed = parsed.GetValue(Names) is [_, ..];
        var offered = isNamed || missing is [] ? missing : await new ProtectionOffer(parsed.Layout(), cluster).ListUnrecordedAsync(missing, cancel);
        if (offered is not [])
        {
            PrintOffer(cluster, offered);
            await PrintCallsAsync(parsed.Layout(), cluster.Cluster, admin, offered, since, cancel);
            RequireConfirmation(parsed);
            await SetAsync(offered, "on");
            Screen.Done($"{cluster.Cluster} now has {string.Join(", ", offered)}");
        }
        else if (missing is [])
        {
            Screen.Done($"{cluster.Cluster} has {string.Join(", ", named)}");
        }

        if (missing.Except(offered).ToArray() is [_, ..] declined)
        {
            Screen.Line($"The admins have declined {string.Join(", ", declined)}. To accept a declined protection, name it after the command.");
        }

        Task SetAsync(string[] names, string value) =>
            approvals.RunRequestedAsync(() => admin.ChangeSettingsAsync([.. names.Select(name => new WireSetting(name, value))], cancel), cancel);
    }

    private static async Task DeclineAsync(ParseResult parsed, string[] missing, Func<string[], string, Task> set, CancellationToken cancel)
    {
        if (parsed.GetValue(Names)?.Except(missing).FirstOrDefault() is { } active)
        {
            throw new RefusalException(
                $"{active} is on, so it can't be declined. To turn it off:",
                OwnCommand.In(parsed.Layout(), "setting set", active, "off")
            );
        }

        var cluster = parsed.FindCluster();
        if (await new ProtectionOffer(parsed.Layout(), cluster).ListUnrecordedAsync(missing, cancel) is [_, ..] undecided)
        {
            await set(undecided, "off");
        }

        Screen.Done(missing is [] ? $"{cluster.Cluster} lacks no protection" : $"the admins of {cluster.Cluster} have declined {string.Join(", ", missing)}");
    }

    private static void RequireConfirmation(ParseResult parsed)
    {
        const string Choices = "To turn them on, add --yes. To leave them off, add --decline. To decide only some, name them.";
        if (!parsed.GetValue(Yes) && !Question.Confirm("Turn them on?", $"Nothing was changed. {Choices}"))
        {
            throw new RefusalException("Nothing was changed. To leave them off for good:", CalledCommand.FormatToRepeat(parsed, Decline.Name));
        }
    }

    private static void PrintOffer(DeployedCluster cluster, string[] protections)
    {
        Screen.Line($"{cluster.Cluster} lacks these protections:");
        Array.ForEach(protections, name => Screen.Line($"  {name}: {ProtectionOffer.Describe(name)}"));
    }

    private static async Task PrintCallsAsync(Layout layout, string cluster, HsmClient admin, string[] missing, DateTimeOffset since, CancellationToken cancel)
    {
        var found = await UnprotectedCalls.CreateAsync(admin, cancel);
        var gaps = missing.Contains(Protections.ApproveRights) ? await found.AddTrailAsync(layout, cluster, since, cancel) : [];
        if (missing is not [Protections.ApproveRights])
        {
            Screen.Note($"Reading the audit logs since {since:u}");
            await using var reader = await AuditReader.OpenAsync(admin, await ArchivedAuditLogs.ListAsync(layout, cluster, cancel), AnswerWithin, cancel);
            await foreach (var entry in reader.ReadAsync(new(From: since), firstOf: null, cancel))
            {
                found.Add(entry);
            }

            gaps = [.. gaps, .. reader.Gaps];
        }

        var calls = found.List(missing);
        Screen.Line(calls is [] ? $"The logs since {since:u} show no call that they would have refused." : $"Since {since:u}, they would have refused:");
        if (calls is not [])
        {
            Screen.Table(["protection", "user", "times", "last", "call"], calls, call =>
                [call.Protection, call.User, $"{call.Count}", Cell.Time(call.Last), Printable.Text(call.Call)]
            );
        }

        Array.ForEach(gaps, gap => Screen.Line($"They may have refused more. {gap.Text}"));
    }
}
