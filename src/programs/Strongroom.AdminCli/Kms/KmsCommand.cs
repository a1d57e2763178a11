using System.Globalization;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.Kms.Enrolling;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Kms;

/// <summary>
/// <c>strongroom kms</c> configures which cluster creates and uses the KMS keys, and which KMS servers may send it
/// requests. Quickstart creates a KMS automatically.
/// </summary>
internal static class KmsCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "the server, as `kms server list` lists it" };

    public static Command Create()
    {
        var kms = ExampleHelp.Group(
            "kms",
            "Serve the AWS KMS API. Its keys exist in the clear only inside your HSMs.",
            "strongroom kms enable",
            CommandLineOptions.Command(
                "enable",
                "Create this deployment's KMS, and let it use a cluster for its keys. Enrols a withdrawn server again, with a new identity.",
                "strongroom kms enable --cluster cluster-abcdefghijk",
                EnableAsync,
                CommandApprovals.LoginOptions
            ),
            KmsAccessCommand.Create(),
            KmsSeedCommand.Create(),
            KmsRotateCommand.Create(),
            ExampleHelp.Group(
                "server",
                "Manage the KMS servers that may use keys in a cluster.",
                CommandLineOptions.Command(
                    "list",
                    "List the KMS servers that may use keys in a cluster.",
                    "strongroom kms server list",
                    ListServersAsync,
                    [.. Actor.Options, CommandLineOptions.Json]
                ),
                CommandLineOptions.Command(
                    "delete",
                    "Revoke a KMS server's access to a cluster. The other servers then replace the records' key.",
                    "strongroom kms server delete kms-0123abcd",
                    WithdrawAsync,
                    [.. CommandApprovals.LoginOptions, Name]
                )
            ),
            ExampleHelp.Group(
                "domain-key",
                "List the keys under which the HSMs encrypt the KMS keys.",
                CommandLineOptions.Command(
                    "list",
                    "Show when deleted keys can no longer be recovered from any copy of the KMS records.",
                    "strongroom kms domain-key list",
                    ListEpochsAsync,
                    [.. Actor.Options, CommandLineOptions.Json]
                )
            )
        );
        Array.ForEach([.. KmsRepairCommands.Create(), .. KmsPartnerCommands.Create()], kms.Add);
        return kms;
    }

    private static async Task EnableAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        var enrolment = new KmsEnrolment(
            parsed.Layout(),
            () => approvals.LoginAsync(Role.Admin, cancel),
            (admin, change, enrol) => approvals.ChangeClusterAsync(admin, change, enrol, cancel),
            Screen.Progress,
            TimeProvider.System
        );
        await enrolment.RunAsync(parsed.GetValue(ClusterCommand.Cluster), cancel);
    }

    private static async Task ListServersAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var servers = await admin.ListKmsServersAsync(cancel);
        var ownServer = new KmsFiles(parsed.Layout()).Read()?.Server;
        Results.Print(parsed, ["server", "public key", "of this machine"], servers, server =>
            [server.Name, Convert.ToHexStringLower(server.PublicKey.Span), Cell.Flag(server.Name == ownServer)]
        );
    }

    private static async Task ListEpochsAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var epochs = await admin.ListTokenEpochsAsync(cancel);

        // Scripts for 0.11.0 read the JSON member "epoch".
        string[] headings = [parsed.WantsJson() ? "epoch" : "number", "began", "ends", "waits for"];
        Results.Print(parsed, headings, epochs, epoch => [Cell.Number(epoch.Epoch), Day(epoch.Begun), Day(epoch.Ends), epoch.WaitsFor]);
        if (!parsed.WantsJson())
        {
            Screen.Line("A deleted key is unrecoverable when all domain keys that began before its deletion have ended.");
        }

        static string Day(ulong seconds) =>
            seconds switch
            {
                0 => "", // the domain key has not begun, or has no end yet
                1 => "before", // its beginning was not recorded
                _ => DateTimeOffset.FromUnixTimeSeconds((long)seconds).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
            };
    }

    private static async Task WithdrawAsync(ParseResult parsed, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed);
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        var withdrawal = new KmsServerWithdrawal(
            parsed.Layout(),
            admin,
            (change, operation) => approvals.ChangeClusterAsync(admin, change, operation, cancel),
            Screen.Progress
        );
        await withdrawal.RunAsync(parsed.GetValue(Name)!, cancel);
    }
}
