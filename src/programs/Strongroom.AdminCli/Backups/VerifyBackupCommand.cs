using System.Net.Security;
using System.Security.Cryptography;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Supervision;
using Strongroom.Client;
using Strongroom.Deployment.Backups.TestRestore;

namespace Strongroom.AdminCli.Backups;

/// <summary><c>strongroom backup verify</c> shows that the newest backup can be restored, and that its keys work.</summary>
internal static class VerifyBackupCommand
{
    private static readonly Option<string?> User = new("--hsm-user")
    {
        Description = "crypto user whose key is used; required if the cluster has keys of its own",
        HelpName = "USER",
    };
    private static readonly Option<string?> PasswordFile = new("--password-file")
    {
        Description = "file whose first line is that user's password",
        HelpName = "FILE",
    };
    private static readonly Option<string?> ClientCertificate = new("--client-cert")
    {
        Description = "client certificate that you keep away from the site; required if the cluster enforces mTLS",
        HelpName = "FILE",
    };
    private static readonly Option<string?> ClientKey = new("--client-key") { Description = "its private key, if that is in another file", HelpName = "FILE" };

    public static Command Create() =>
        DeploymentCommand.Create(
            "verify",
            "Restore the newest backup from the backup repository into a temporary HSM, open all its keys, and use a key of the cluster and of its KMS. Needs the same secrets and admins as a real restore. Does not change the running cluster. Keeps a proof for `strongroom evidence create`.",
            "strongroom backup verify --as alice --as bob --hsm-user web",
            RunAsync,
            [ClusterCommand.Cluster, .. RootsOption.All, .. CommandApprovals.PasswordOptions, User, PasswordFile, ClientCertificate, ClientKey]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var user = parsed.GetValue(User);
        if (user is null && parsed.GetValue(PasswordFile) is not null)
        {
            throw new RefusalException("--password-file is for a crypto user.", "Name the user with --hsm-user.");
        }

        var layout = parsed.Layout();
        var cluster = parsed.FindCluster();
        var ceremony = RootsOption.Find(parsed, cluster.Cluster);
        var test = new BackupTest(layout, cluster, ceremony, user, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
        await test.CheckAsync(cancel);

        using var secrets = new BackupTestSecrets();
        secrets.ClientCertificate = ReadClientCertificate(parsed);
        secrets.RootsPassphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using var approvals = new CommandApprovals(parsed);
        secrets.Admins.AddRange(approvals.AskAdmins("to accept the restored copy"));
        secrets.UserPassword = user is null ? [] : SecretInput.Read(parsed.GetValue(PasswordFile), $"Password of {user}");

        using var stop = new StopSignals(cancel);
        try
        {
            await test.RunAsync(secrets, stop.Token);
        }
        catch (Exception cause) when (stop.Token.IsCancellationRequested)
        {
            throw new RefusalException("The test was interrupted.", "Repeat the command.", cause);
        }
    }

    private static SslStreamCertificateContext? ReadClientCertificate(ParseResult parsed)
    {
        var certificate = parsed.GetValue(ClientCertificate);
        var key = parsed.GetValue(ClientKey);
        if (certificate is null && key is not null)
        {
            throw new RefusalException("--client-key is for a client certificate.", "Name the certificate with --client-cert.");
        }

        try
        {
            return certificate is null ? null : ClientCertificateFile.Read(certificate, key);
        }
        catch (Exception wrong) when (wrong is CryptographicException or ArgumentException)
        {
            throw new RefusalException($"Cannot read the client certificate {certificate} with its key: {wrong.Message}", "Both must be PEM files.", wrong);
        }
    }
}
