using System.Text.RegularExpressions;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Clusters;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Apps;

/// <summary><c>strongroom app</c> manages applications. This file has the commands that write bundles.</summary>
internal static partial class AppCommand
{
    private static readonly Option<bool> KmsOnly = new("--kms-only") { Description = "create no crypto-user. A name with a hyphen implies this" };
    private static readonly Option<bool> AdoptKeys = new("--adopt-keys")
    {
        Description = "let the application use existing KMS keys with its aliases, such as those of a deleted application of this name",
    };
    private static readonly Option<bool> Yes = new("--yes") { Description = "end the overlap of the previous rotation at once" };
    private static readonly Option<string> Out = NewOption.Required("--out", "the new file for `strongroom connect`", "FILE");
    private static readonly Option<string> Overlap = NewOption.WithDefault(
        "--overlap",
        "how long the present password and access key stay valid",
        "TIME",
        "24h"
    );

    public static Command Create()
    {
        var create = CommandLineOptions.Command(
            "create",
            "Create an application's crypto-user, and an IAM user that may use the KMS keys alias/NAME and alias/NAME/*. A crypto-user needs an admin.",
            "strongroom app create web --out web.bundle --as alice",
            (parsed, cancel) => CreateOrRotateAsync(parsed, overlap: null, cancel),
            [.. CommandApprovals.LoginOptions, Out, KmsOnly, AdoptKeys, AppOptions.Name]
        );
        var rotate = CommandLineOptions.Command(
            "rotate",
            "Replace an application's password and access key. The present ones stay valid during the overlap. A crypto-user needs an admin.",
            "strongroom app rotate web --overlap 24h --out web-new.bundle --as alice",
            (parsed, cancel) => CreateOrRotateAsync(parsed, DurationOption.Read(parsed, Overlap, maxDays: 30), cancel),
            [.. CommandApprovals.LoginOptions, Out, Overlap, Yes, AppOptions.Name]
        );
        return ExampleHelp.Group(
            "app",
            "Manage applications: their credentials, and the file that connects them.",
            "strongroom app create web --out web.bundle",
            create,
            AppListCommands.CreateList(),
            AppListCommands.CreateShow(),
            rotate,
            AppEndCommands.CreateRevoke(),
            AppEndCommands.CreateDelete()
        );
    }

    public static Command CreateBundle() =>
        ExampleHelp.Group(
            "bundle",
            "Write the file that tells clients how to reach the cluster.",
            DeploymentCommand.Create(
                "create",
                "Write a bundle without credentials, with the cluster's present key, CAs and addresses. It repairs the stale bundles of all clients and admins.",
                "strongroom bundle create --out new.bundle",
                WriteBundleAsync,
                ClusterCommand.Cluster,
                Out
            )
        );

    private static async Task WriteBundleAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var file = OutputFile.RequireUnusedPath(Path.GetFullPath(parsed.GetValue(Out)!));
        var bundle = await Bundle.CreateAsync(layout, parsed.FindCluster(), cancel);
        bundle.Write(file);
        Screen.Done($"{file} describes {bundle.Cluster}. It has no secret");
        Screen.Line("Copy it over a channel that you trust. Admins use the same option with `approve`. On each client, run:");
        Screen.Command($"strongroom connect NAME.bundle --update-from {ShellWord.Quote(Path.GetFileName(file))}");
    }

    // Creates the application if overlap is null. Otherwise replaces its credentials.
    private static async Task CreateOrRotateAsync(ParseResult parsed, TimeSpan? overlap, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var name = parsed.GetValue(AppOptions.Name)!;
        var file = OutputFile.RequireUnusedPath(Path.GetFullPath(parsed.GetValue(Out)!));
        var isNew = overlap is null;
        if (isNew)
        {
            RequireValidName(name);
        }

        var cluster = parsed.FindCluster();
        var isKmsOnly = parsed.GetValue(KmsOnly) || name.Contains('-', StringComparison.Ordinal);
        var hasCryptoUser = !isKmsOnly; // For an existing application, its record decides below.
        if (!isNew)
        {
            var application = await new ApplicationList(layout, cluster).RequireAsync(name, cancel);
            name = application.Name;
            hasCryptoUser = application.CryptoUser is not null;
        }

        using var approvals = new CommandApprovals(parsed);
        await using var admin = await AppOptions.LoginIfNeededAsync(hasCryptoUser, approvals, cancel);
        var credentials = new AppCredentials(layout, cluster, admin, TimeProvider.System)
        {
            AdoptsKeys = parsed.GetValue(AdoptKeys),
            EndsPreviousOverlap = parsed.GetValue(Yes),
        };
        var overlapNote = "";
        try
        {
            await approvals.RunWithRequestsAsync(async () => overlapNote = await IssueAsync(credentials, name, file, overlap, cancel), cancel);
        }
        catch (Exception failed) when (failed.InnerException is not IdentityException && credentials.IsHalfDone(name, file))
        {
            Screen.Warning($"{name} may already have its new password, which only {file}.new contains. Repeat this command soon.");
            throw;
        }

        Screen.Done($"{file} has the credentials of {name}{overlapNote}");
        if (!hasCryptoUser)
        {
            Screen.Line($"{name} can use only the KMS: it has no crypto-user for PKCS#11.");
        }

        var oldEnvironmentFile = new Applications(layout).EnvironmentFileOf(name);
        if (!isNew && File.Exists(oldEnvironmentFile))
        {
            Screen.Warning($"{oldEnvironmentFile} and {name}.bundle beside it have the former credentials. Programs that use them need the new file too.");
        }

        Screen.Line("Move that file to the application's machine, and run there:");
        Screen.Command($"strongroom connect {ShellWord.Quote(Path.GetFileName(file))}");
    }

    // Creates the credentials if overlap is null, or else rotates them. Returns a note on when the former ones end.
    private static async Task<string> IssueAsync(AppCredentials credentials, string name, string file, TimeSpan? overlap, CancellationToken cancel)
    {
        if (overlap is not { } time)
        {
            await credentials.CreateAsync(name, file, cancel);
            return "";
        }

        var (first, last) = await credentials.RotateAsync(name, file, time, cancel);
        return last - first < TimeSpan.FromMinutes(1) ? $". The former ones end at {first:u}" : $". The former ones end between {first:u} and {last:u}";
    }

    internal static void RequireValidName(string name)
    {
        // An application may use the KMS keys whose alias has its name. The KMS uses "aws" and "kmip" for its own keys.
        if (ApplicationList.IsReserved(name) || name is "aws" or "kmip")
        {
            throw new RefusalException($"Strongroom itself uses the name {name}.", "Choose another name.");
        }

        var isValid = name.Contains('-', StringComparison.Ordinal)
            ? KmsName().IsMatch(name)
            : Init.InitQuestions.NameFault(name) is null && !name.AsSpan().ContainsAny(' ', ',');
        if (!isValid)
        {
            throw new RefusalException(
                $"'{name}' can't be an application's name. Use up to 31 lower-case letters, digits and underscores.",
                "An application that needs only the KMS can also have hyphens in its name, and then up to 64 characters."
            );
        }
    }

    [GeneratedRegex(@"\A[a-z0-9_][a-z0-9_-]{1,63}\z")]
    private static partial Regex KmsName();
}
