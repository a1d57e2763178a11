using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Apps;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Users;

/// <summary><c>strongroom admin</c> adds and removes admins. A newcomer first runs <c>create</c> on their own computer, and then an admin runs it with <c>--from-file</c>.</summary>
internal static class AdminCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "the admin" };
    private static readonly Option<string?> From = new("--from-file")
    {
        Description = "as an existing admin: create the admin with the newcomer's file",
        HelpName = "FILE",
    };
    private static readonly Option<string?> PasswordFile = new("--password-file")
    {
        Description = "as the newcomer: file whose first line is your new password",
        HelpName = "FILE",
    };
    private static readonly Option<string?> BundleFile = new("--bundle")
    {
        Description = $"as the newcomer: names the cluster (default: {Bundle.AdminsFileName} in this folder, or else this machine's deployment)",
        HelpName = "FILE",
    };

    private static Option[] NewcomerOptions => [PasswordFile, BundleFile, .. BundleOptions.ConnectionOptions];

    public static Command Create()
    {
        var create = CommandLineOptions.Command(
            "create",
            "Create an admin who can approve. The newcomer runs this first, and gets NAME.key and NAME.admin. Then an admin runs it with --from-file.",
            "strongroom admin create carol --from-file carol.admin --as alice",
            (parsed, cancel) => parsed.GetValue(From) is { } file ? CreateAsync(parsed, file, cancel) : PrepareAsync(parsed, cancel),
            [From, .. CommandApprovals.LoginOptions, .. NewcomerOptions, Name]
        );
        var delete = CommandLineOptions.Command(
            "delete",
            "Delete an admin, unless fewer approvers than the quorum would remain.",
            "strongroom admin delete carol --as alice",
            DeleteAsync,
            [.. CommandApprovals.LoginOptions, Name]
        );
        var list = DeploymentCommand.Create(
            "list",
            "List the admins. Needs no login.",
            "strongroom admin list",
            (parsed, cancel) => UserCommands.ListAsync(parsed, Role.Admin, cancel),
            Clusters.ClusterCommand.Cluster,
            CommandLineOptions.Json
        );
        return ExampleHelp.Group("admin", "Manage the admins of a cluster.", "strongroom admin create carol", create, list, delete);
    }

    // Run by the new admin. Writes the new admin's approval key, and a file for an existing admin's --from-file.
    private static async Task PrepareAsync(ParseResult parsed, CancellationToken cancel)
    {
        RefuseIfAnyGiven(parsed, [.. CommandApprovals.Options, Clusters.SecondFactorLogin.Token], $"needs {From.Name}");
        var files = new NewAdminFiles(parsed.GetValue(Name)!);
        var password = SecretInput.Read(parsed.GetValue(PasswordFile), $"New password of {files.Name}", confirm: true);
        using var clearedOnExit = new ClearedBytes(password);
        var bundle = parsed.GetValue(BundleFile) ?? (File.Exists(Bundle.AdminsFileName) ? Bundle.AdminsFileName : null);
        var fingerprint = "";
        async Task PrepareInAsync(HsmClient client, string cluster) =>
            fingerprint = await NewAdmins.PrepareAsync(client, cluster, files, password, AskPassphrase, cancel);
        await BundleOptions.UseClusterAsync(parsed, bundle, PrepareInAsync, cancel);
        Screen.Done($"wrote {files.EncryptedFile} with the fingerprint {fingerprint}");
        Screen.Line(
            $"Keep {files.KeyFile}, your approval key. Tell the approvers the fingerprint. Give {files.EncryptedFile} to an admin, who runs within seven days:"
        );
        Screen.Command($"strongroom admin create {files.Name} --from-file {ShellWord.Quote(files.EncryptedFile)} --as ADMIN");

        byte[][] AskPassphrase() => SecretInput.ReadExisting(file: null, $"Passphrase of {files.KeyFile}");
    }

    private static async Task CreateAsync(ParseResult parsed, string file, CancellationToken cancel)
    {
        RefuseIfAnyGiven(parsed, NewcomerOptions, $"is for the newcomer, and can't be combined with {From.Name}");
        var request = new CreateAdminRequest(new NewAdminFiles(parsed.GetValue(Name)!).Name, NewAdminFiles.Read(file));
        using var approvals = new CommandApprovals(parsed) { WaitsOnTerminal = true };
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        await approvals.RunRequestedAsync(() => admin.CallAsync<CreateAdminRequest, CreateAdminReply>(request, cancel), cancel);
        Screen.Done($"{request.Name} is an admin, and can approve");
    }

    private static async Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        var name = parsed.GetValue(Name)!.ToLowerInvariant();
        using var approvals = new CommandApprovals(parsed) { WaitsOnTerminal = true };
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        await NewAdmins.RequireDeletableAsync(admin, name, cancel);
        await approvals.RunRequestedAsync(() => admin.DeleteUserAsync(name, Role.Admin, cancel), cancel);
        Screen.Done($"deleted the admin {name}");
    }

    private static void RefuseIfAnyGiven(ParseResult parsed, Option[] options, string cause)
    {
        if (Array.Find(options, parsed.IsGiven) is { } misplaced)
        {
            throw new RefusalException($"{misplaced.Name} {cause}.");
        }
    }
}
