using System.Globalization;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Kms;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms rotate-key</c> replaces the KMS's metadata key and this server's identity.</summary>
internal static class KmsRotateCommand
{
    private static readonly Option<string?> Every = new("--every")
    {
        Description = "don't rotate now, but let every KMS server do so at this interval (1 to 3650 days); never ends the schedule",
        HelpName = "DAYS|never",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "rotate-key",
            "Replace this KMS server's identity, and the key that encrypts the KMS's records. The KMS keeps serving.",
            "strongroom kms rotate-key --as admin",
            RunAsync,
            [.. Actor.Options, Every, ApprovalPrompt.File]
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var every = parsed.GetValue(Every);
        int? days =
            every is null or "never" ? null
            : int.TryParse(every, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number is >= 1 and <= 3650 ? number
            : throw new RefusalException($"--every must be a number of days from 1 to 3650, or never, not '{every}'.");
        var kms = new KmsFiles(parsed.Layout()).Require();
        if (parsed.GetValue(ClusterCommand.Cluster) is { } named && named != kms.Cluster)
        {
            throw new RefusalException($"The KMS makes its keys in {kms.Cluster}, not in {named}.", "Leave out --cluster.");
        }

        await using var admin = await Actor.LoginAsync(parsed, kms.Cluster, Role.Admin, cancel);
        var rotation = new KmsRotation(
            parsed.Layout(),
            admin,
            (change, act) => KmsCommand.ChangeAsync(parsed, admin, change.Operation, change.Target, act, cancel),
            Screen.Progress,
            TimeProvider.System
        );
        await (every is null ? rotation.RunAsync(cancel) : rotation.ScheduleAsync(days, cancel));
        return 0;
    }
}
