using System.Security.Cryptography;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Ceremony;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.AdminCli.Jobs;

/// <summary><c>strongroom certificate renew</c> renews the certificates of all HSMs, of the cluster and of the endpoints.</summary>
internal static class RenewCertificatesCommand
{
    private static readonly Option<bool> KeepCluster = new("--keep-cluster-certificate")
    {
        Description = "leave out the cluster's certificate, because a CA that you can't use here signs it",
    };

    public static Command Create() =>
        CommandLineOptions.Command(
            "renew",
            "Renew the certificates of all HSMs, of the cluster and of the endpoints, on every machine. The admin who has the CAs signs them while approving the request. With passwords or a token file, name the CAs here.",
            "strongroom certificate renew",
            RunAsync,
            [KeepCluster, .. JobCommands.Options, .. RootsOption.All, RootsOption.CustomerCa]
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var run = JobCommands.CreateRun(parsed);
        var job = new CertificateJob(run, withCluster: !parsed.GetValue(KeepCluster));
        using var approvals = new CommandApprovals(parsed);
        var isApprovedElsewhere = run.HasQuorum && !approvals.AreChosen;
        if (isApprovedElsewhere && (RootsOption.OptionsToRepeat(parsed).Any() || RootsOption.FindCustomerCa(parsed) is not null))
        {
            throw new RefusalException(
                "The CAs are not needed on this machine.",
                "Leave out --ceremony and --ca-folder. The admin who has the CAs gives them to `strongroom approve`."
            );
        }

        // Keep the passphrase: AnswerAsync can run several times, but a pipe delivers the passphrase only once.
        byte[]? passphrase = null;
        try
        {
            await approvals.RunJobAsync(() => job.RunAsync(cancel), run.HasQuorum, AnswerAsync, cancel);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(passphrase);
        }

        async Task<string> AnswerAsync()
        {
            var folder = RootsOption.Find(parsed);
            passphrase ??= RootsOption.ReadPassphrase(parsed, folder);
            var customer = RootsOption.FindCustomerCa(parsed) ?? new CustomerAuthority(parsed.Layout().Customer);
            return await job.AnswerAsync(new CeremonyRoots(folder), customer, passphrase, cancel);
        }
    }
}
