using System.Net;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Clients.Bundles;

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

    public static Option<IPAddress?> Address { get; } =
        AddressOption.Of("use only the HSM at this IP address, and leave the bundle unchanged: for a restored copy, or if the bundle's machines are gone");

    public static Command Create()
    {
        var command = CommandLineOptions.Command(
            "connect",
            "On a client: check an application's bundle, and write DIR/env for PKCS#11, cloudhsm-cli and AWS's clients. Repeat it after machines were replaced.",
            "strongroom connect web.bundle --dir /etc/strongroom/web",
            RunAsync,
            Folder,
            Address
        );
        command.Add(File);
        return command;
    }

    /// <summary>Stores the present HSMs in a bundle's file, so that it outlives the machines that it named first.</summary>
    public static void Update(ParseResult parsed, string file, Bundle present)
    {
        // The address may be that of a drill, which a client can't distinguish from a restored site.
        if (parsed.GetValue(Address) is not null)
        {
            if (!Bundle.Read(file).Hsms.Intersect(present.Hsms).Any())
            {
                Screen.Note($"{file} is unchanged. If the cluster has moved for good, set its member \"hsms\" to [\"{string.Join("\", \"", present.Hsms)}\"].");
            }

            return;
        }

        try
        {
            if (!Bundle.Read(file).Hsms.SequenceEqual(present.Hsms))
            {
                present.Write(file);
            }
        }
        catch (Exception denied) when (denied is IOException or UnauthorizedAccessException)
        {
            Screen.Note($"{file} keeps its old addresses: {denied.Message}");
        }
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var (layout, file) = (new Layout(parsed.GetValue(Folder) ?? CommandLineOptions.FindDirectory(mayBeInstalled: false)), parsed.GetValue(File)!);
        var bundle = await BundleInstallation.RunAsync(layout, Bundle.Read(file), parsed.GetValue(Address), cancel);
        Update(parsed, file, bundle);
        Screen.Done(
            $"{bundle.Cluster} answers{(bundle.Pin is null ? "" : $", and accepts {bundle.Pin.Split(':')[0]}")}. Its HSMs: {string.Join(", ", bundle.Hsms)}"
        );
        if (bundle.Endpoint is not null)
        {
            Screen.Line($"AWS's clients will use {bundle.Endpoint}. To test it, run the next line, and then `aws sts get-caller-identity`.");
        }

        Screen.Command($". {ShellWord.Quote(layout.EnvironmentFile)}");
        return 0;
    }
}
