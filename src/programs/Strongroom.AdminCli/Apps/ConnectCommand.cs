using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.AdminCli.Apps;

/// <summary><c>strongroom connect</c> installs a bundle on a client.</summary>
internal static class ConnectCommand
{
    private static readonly Argument<string> File = new("FILE") { Description = "the bundle from `strongroom init` or `strongroom app`" };

    // Never the folder of the installed service, which belongs to a deployment and to another user.
    private static readonly Option<string?> Folder = new("--dir", "-d")
    {
        Description = "the folder to write (default: $STRONGROOM_DIR, then .strongroom)",
        HelpName = "FOLDER",
    };

    private static readonly Option<bool> SetDefault = new("--set-default")
    {
        Description =
            $"also use this cluster in programs that don't get the variables of DIR/env, such as daemons: write links into {MachineDefault.UsualFolder}",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "connect",
            "On a client: check an application's bundle, and write DIR/env for PKCS#11, cloudhsm-cli and AWS's clients. Programs in use then follow planned changes of the cluster. After a theft, or if the bundle is stale, repeat it with --update-from.",
            "strongroom connect web.bundle --dir /etc/strongroom/web",
            RunAsync,
            [Folder, SetDefault, .. BundleOptions.All, File]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = new Layout(parsed.GetValue(Folder) ?? CommandLineOptions.FindDirectory(mayBeInstalled: false));
        var file = parsed.GetValue(File)!;
        var original = Bundle.Read(file);
        var isKmsOnly = original.Application is not null;
        if (isKmsOnly && BundleOptions.ReadConnection(parsed) is not (null, null, null)) // address, certificate, key
        {
            throw new RefusalException(
                $"{original.Application} uses only the KMS, and never connects to an HSM.",
                "Leave out --address, --client-cert and --client-key."
            );
        }

        var newer = BundleOptions.ReadNewer(parsed);
        var connection = BundleOptions.ReadConnection(parsed);
        var (bundle, endpointFailure) = await BundleInstallation.RunAsync(layout, original, newer, connection, cancel);
        BundleOptions.Update(parsed, file, original, bundle);
        if (BundleInstallation.DescribeAddedCas(layout, bundle) is { } added)
        {
            Screen.Note(added);
        }

        if (bundle.Application is null) // not a KMS-only application
        {
            var acceptsUser = bundle.Pin is null ? "" : $", and accepts {bundle.User}";
            Screen.Done($"{bundle.Cluster} answers{acceptsUser}. Its HSMs: {string.Join(", ", bundle.Hsms)}");
        }
        else if (endpointFailure is not null) // A KMS-only application can do nothing without the endpoint.
        {
            throw new RefusalException(
                $"{layout.EnvironmentFile} is written, but a call to {bundle.Endpoint} has failed: {endpointFailure.TrimEnd('.')}.",
                "Remove the cause, and repeat this command."
            );
        }

        if (endpointFailure is not null)
        {
            Screen.Warning(
                $"AWS's clients will use {bundle.Endpoint}, but a call with the access key has failed: {endpointFailure.TrimEnd('.')}. To test it again, repeat this command."
            );
        }
        else if (bundle.Endpoint is not null)
        {
            Screen.Line($"AWS's clients will use {bundle.Endpoint}.{(bundle.AccessKeyId is null ? "" : " It accepts the access key.")}");
        }

        if (parsed.GetValue(SetDefault))
        {
            if (new MachineDefault().Set(layout) is { } former)
            {
                Screen.Warning($"The default was {former}. Daemons that used it change to this configuration when they restart.");
            }

            Screen.Line($"It is now this machine's default. A daemon's user must be able to read {layout.Client}.");
        }

        Screen.Command($". {ShellWord.Quote(layout.EnvironmentFile)}");
    }
}
