using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Migrations;

/// <summary>
/// Moves DIR to the forms of 0.11.0, so that no other code sees an older form. Each step finds its work in the files themselves. So it can be interrupted and
/// repeated, and a DIR without such files is only read.
/// </summary>
/// <remarks>Commands open DIR while 0.11.0 still runs. A step to a later form must therefore wait until all machines can read that form.</remarks>
public static class DirectoryMigrations
{
    private static readonly Step[] Steps =
    [
        new(1, "turn the users, tokens and secrets of 0.1 into records", FirstReleaseFiles.Exist, layout =>
            FirstReleaseFiles.Convert(layout, CustomerCa(layout))
        ),
        new(2, "move the trail of 0.4 out of the KMS's folder", KmsTrail.IsInKmsFolder, KmsTrail.Move),
        new(3, "enter the unfinished restores of 0.9 into the journal", RestoreMarkers.Exist, RestoreMarkers.MoveIntoJournal),
        new(4, "give the acceptance in a journal of 0.10 its id", AcceptanceStep.LacksId, AcceptanceStep.AddId),
    ];

    private sealed record Step(int Number, string Purpose, Func<Layout, bool> HasWork, Action<Layout> Run);

    /// <exception cref="RefusalException">A step has work and fails, or a program before 0.11.0 still uses the files.</exception>
    public static async Task RunAsync(Layout layout, CancellationToken cancel)
    {
        foreach (var step in Steps.Where(step => HasWork(step, layout)))
        {
            await RequireNoOldProgramAsync(layout, cancel);
            Run(step, layout);
        }
    }

    /// <summary>Migrates the servers' files of a restored backup, before they are moved into DIR. A backup has no files of the other steps.</summary>
    internal static void RunOnRestored(Layout layout, TimeProvider time)
    {
        // 0.1 could keep the endpoint's CA in DIR/customer, which no backup contains. Without a CA, the endpoint would never get a certificate.
        var step = Steps[0] with
        {
            Run = restored => FirstReleaseFiles.Convert(restored, CustomerCa(layout) ?? EndpointAuthority.GenerateFirst(time.GetUtcNow())),
        };
        if (HasWork(step, layout.RestoredKms))
        {
            Run(step, layout.RestoredKms);
        }
    }

    private static string? CustomerCa(Layout layout) => new EndpointFiles(layout).ReadCustomerAuthority();

    // A user who can't read the files does not see their form either.
    private static bool HasWork(Step step, Layout layout)
    {
        try
        {
            return step.HasWork(layout);
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static void Run(Step step, Layout layout)
    {
        try
        {
            using var heldLock = FileLock.Take(Path.Combine(layout.Root, "migration.lock"));
            if (step.HasWork(layout))
            {
                step.Run(layout);
            }
        }
        catch (IdentityException damaged)
        {
            throw Failure(damaged, "Put back a good copy of that file, and repeat the command. Without one, restore a backup into an empty folder.");
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw Failure(failed, "Make sure that the folder is writable, and repeat the command as its owner or as root.");
        }

        RefusalException Failure(Exception cause, string remedy) =>
            new($"Migration {step.Number} of {layout.Root} ({step.Purpose}) failed: {cause.Message}", remedy, cause);
    }

    // The supervisor counts too, because it would restart its own servers. HSMs use none of these files.
    private static async Task RequireNoOldProgramAsync(Layout layout, CancellationToken cancel)
    {
        foreach (var socket in new[] { layout.SupervisorSocket, layout.ServersSocket }.Where(RecordSocket.Listens))
        {
            var reports = await SupervisorSocket.AskAsync(socket, SupervisorVerb.Report, cancel)
                ?? throw new RefusalException(
                    $"The files of {layout.Root} must be migrated, but the program at {socket} does not answer, and may still use them.",
                    $"Repeat the command. If it fails again, first run:\n{OwnCommand.In(layout, "stop")}"
                );
            if (reports.Any(report => report.IsFromTooOld))
            {
                throw new RefusalException(
                    $"A version before {OldestVersion.Number} still runs {layout.Root}, and uses files that this version must migrate.",
                    $"Stop all machines, install this version on each, and start them. To stop this machine:\n{OwnCommand.In(layout, "stop")}"
                );
            }
        }
    }
}
