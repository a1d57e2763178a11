using Strongroom.Client;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary>The admin with which a command logs in, if it needs no approvals.</summary>
internal static class Actor
{
    private static readonly Option<string> Name = NewOption.WithDefault("--as", "who does it", "USER", "admin");
    private static readonly Option<string?> PasswordFile = new("--as-password-file")
    {
        Description = "file whose first line is the password of the acting user",
        HelpName = "FILE",
    };

    /// <summary>The options for this user, and for the cluster to log in to.</summary>
    public static Option[] Options { get; } = [CommandLineOptions.Directory, ClusterCommand.Cluster, Name, PasswordFile, SecondFactorLogin.Token];

    /// <summary>Logs in as an admin to the cluster that the command line names.</summary>
    public static async Task<HsmClient> LoginAdminAsync(ParseResult parsed, CancellationToken cancel)
    {
        var client = await new ClusterControl(parsed.Layout()).ConnectAsync(parsed.FindCluster(), cancel);
        return await LoginAsync(parsed, client, cancel);
    }

    /// <summary>Logs a client in as the user in --as, who is an admin or an auditor.</summary>
    public static Task<HsmClient> LoginAsync(ParseResult parsed, HsmClient client, CancellationToken cancel)
    {
        var name = parsed.GetValue(Name)!;
        var passwordForms = SecretInput.ReadExisting(parsed.GetValue(PasswordFile), $"Password of {name}");
        return UserLogin.LoginAsync(client, Role.Admin, name, passwordForms, SecondFactorLogin.CreateSigner(parsed, name, cancel), cancel);
    }
}
