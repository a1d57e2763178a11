using System.Runtime.InteropServices;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Machines;
using Strongroom.AdminCli.Supervision;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Machines.Joining;
using Strongroom.Deployment.Setup.Development;
using Strongroom.Deployment.Setup.Init;

namespace Strongroom.AdminCli.Init;

/// <summary><c>strongroom init</c> sets up a production cluster, step by step on a terminal or from a file with answers.</summary>
internal static class InitCommand
{
    public const string Name = "init";

    private static readonly Option<string?> AnswersFile = new("--answers")
    {
        Description = "file with answers (JSON); the command asks for missing answers. docs/start/production.md has an example",
        HelpName = "FILE",
    };
    private static readonly Option<bool> Yes = new("--yes") { Description = "don't ask for confirmation" };

    private static readonly Option<string?> Balancer = new("--host-name")
    {
        Description = "DNS name or IP address of the load balancer in front of the KMS",
        HelpName = "NAME",
    };

    public static Command Create() =>
        DeploymentCommand.Create(
            Name,
            "Set up a production cluster step by step. Explains each choice, and prints what to store where. After an interruption, repeat the command.",
            "strongroom init --dir /srv/strongroom",
            RunAsync,
            [AnswersFile, Yes, Balancer, .. StoreOption.All, MachineOptions.Name]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        DevelopmentMode.RequireOff(layout);
        var storedAnswersFile = InitAnswers.FileOf(layout);
        var createdUsers = InitAnswers.FindCreatedUsers(layout);
        var initialAnswers = parsed.GetValue(AnswersFile) is { } file ? InitAnswers.Read(file) : InitAnswers.ReadStored(layout);
        RefuseClusterNotFromInit(layout);
        initialAnswers = ChooseStore(parsed, initialAnswers, layout);
        initialAnswers.RequireValidName();
        RefuseOtherStore(parsed, layout);
        Screen.Heading($"A production cluster in {layout.Root}");
        layout.Create();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ =>
            Screen.Note($"\nInterrupted. To continue, run it again:\n{OwnCommand.In(layout, Name)}")
        );
        var hasAsked = false;
        var answers = Interview.Run(initialAnswers, answered =>
        {
            hasAsked = true;
            answered.Write(storedAnswersFile);
        });
        answers.Write(storedAnswersFile);
        if (hasAsked)
        {
            Screen.Line();
            Screen.Line($"Your answers are in {storedAnswersFile}. To change one, edit the file before you continue.");
            if (!parsed.GetValue(Yes) && !Question.Confirm("Set up the cluster?", "Nothing was set up: there is no terminal to ask on. Add --yes."))
            {
                Screen.Note("Nothing was set up. To continue later:");
                Screen.Command(OwnCommand.In(layout, "init"));
                return 1;
            }

            // Read and check the file again, because the user may have edited it.
            answers = Interview.Run(InitAnswers.Read(storedAnswersFile), store: _ => { });
        }

        var commands = new TerminalHsmCommands(answers.HsmPassphraseFile);
        var setup = new ProductionSetup(layout, commands, Screen.Progress, TimeProvider.System, answers, SecretInput.ReadAllForms)
        {
            CreatedUsers = createdUsers,
        };
        await setup.RunAsync(cancel);
        try
        {
            if (!ServiceHandOver.IsPending)
            {
                await setup.BackUpAsync(cancel);
            }
        }
        finally
        {
            // The cluster exists and its secrets must be stored, even if the backup has failed.
            new Checklist(layout, answers).Show();
        }

        if (answers.Machine is not null && !ServiceHandOver.IsPending)
        {
            await MachineCommand.InviteAsync(layout, TimeSpan.FromHours(Invitation.DefaultValidHours), cancel);
        }

        return 0;
    }

    // Adds the store to the answers. The first source wins: the options, the answers, an interrupted run's answers.
    // The last source keeps a resumed run without options from creating the cluster in SQLite.
    internal static InitAnswers ChooseStore(ParseResult parsed, InitAnswers answers, Layout layout)
    {
        var interrupted = InitAnswers.ReadStored(layout);
        var machine = StoreOption.FindMachineName(parsed, answers.Machine ?? interrupted.Machine);
        var namedEtcd = machine is null ? StoreOption.Find(parsed) : null;
        answers = answers with { Name = parsed.GetValue(Balancer) ?? answers.Name ?? interrupted.Name };
        if (StoreOption.IsChosen(parsed) || machine is not null)
        {
            return answers with { Etcd = namedEtcd, Machine = machine };
        }

        if (answers is { Etcd: not null, Machine: not null })
        {
            throw new RefusalException("The answers have both \"etcd\" and \"machine\".", "Remove \"etcd\" to let Strongroom run etcd.");
        }

        var choosesNoStore = answers is { Etcd: null, Machine: null };
        return choosesNoStore ? answers with { Etcd = interrupted.Etcd, Machine = interrupted.Machine } : answers;
    }

    private static void RefuseOtherStore(ParseResult parsed, Layout layout)
    {
        if (!StoreOption.IsChosen(parsed) || DeploymentFile.Read(layout) is not { Clusters: [var cluster, ..], Hsms.Length: > 0 })
        {
            return;
        }

        if (new ClusterStore(layout, cluster).IsEtcd != StoreOption.IsEtcd(parsed))
        {
            throw new RefusalException(
                $"{cluster.Cluster} exists already, and its records are not in {parsed.GetValue(StoreOption.Store)}.",
                "Leave out --store to continue with this cluster, or choose another --dir."
            );
        }
    }

    // A cluster from another command may keep its CAs and passwords on this machine, and init would not move them.
    private static void RefuseClusterNotFromInit(Layout layout)
    {
        if (!InitAnswers.AreStored(layout) && DeploymentFile.Read(layout).Clusters.Length > 0)
        {
            throw new RefusalException(
                $"{layout.Root} has a cluster that `strongroom init` did not begin.",
                $"Choose another --dir, or see what there is:\n{OwnCommand.In(layout, "status")}"
            );
        }
    }
}
