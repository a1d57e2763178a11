using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>
/// cluster certificate request and install: an admin gets a new certificate for the cluster, from the same or another customer CA. The
/// cluster's key stays the same, so the key pins in the clients' configurations remain valid. To move clients to another CA, first put both
/// CAs into their files, and later remove the old one. With --next-key, the certificate is for a new key, which clients must know in
/// advance.
/// </summary>
internal static class CertificateCommands
{
    private const int MaxSize = 20000;

    private static readonly Option<string> RequestPath = CommonOptions.Path("the file for the request, PEM");
    private static readonly Option<string> Certificate = CommonOptions.Required<string>(
        "--certificate",
        "the certificate that your CA issued for the request, PEM",
        "PATH"
    );
    private static readonly Option<string> Anchor = CommonOptions.Required<string>(
        "--trust-anchor",
        "the customer's CA, PEM: issuing CA first, root last",
        "PATH"
    );

    private static readonly Option<bool> NextKey = new("--next-key")
    {
        Description =
            "request a certificate for a new key pair, which replaces the current pair when the certificate is installed; repeating the command returns the same request",
    };

    private static readonly Option<bool> NoWait = new("--no-wait")
    {
        Description = "with --next-key, after a theft: don't wait 45 seconds for clients with a bundle to learn the key",
    };

    // Clients ask every 30 seconds, and repeat a failed request after ten.
    private static readonly TimeSpan LearningTime = TimeSpan.FromSeconds(45);

    public static IEnumerable<Command> CreateAll(CommandShell shell)
    {
        yield return shell.Define(
            "request",
            "Get a request for a new certificate of the cluster's key. Example: cluster certificate request --path cluster.csr",
            RequestAsync,
            RequestPath,
            NextKey,
            NoWait
        );
        yield return shell.Define(
            "install",
            "Install a new certificate, from the same or another CA. Example: cluster certificate install --certificate cluster.crt --trust-anchor customerCA.crt",
            InstallAsync,
            Certificate,
            Anchor,
            ApprovalFile.Option
        );
    }

    private static async Task<JsonNode> RequestAsync(Call call)
    {
        var cluster = await LogInDespiteExpiryAsync(call);
        if (call.Get(NextKey))
        {
            var next = await cluster.Client.CallAsync<RequestNextKeyRequest, RequestNextKeyReply>(new(), call.Cancel);
            if (!call.Get(NoWait))
            {
                await WaitForClientsAsync(call.Cancel);
            }

            await File.WriteAllTextAsync(call.Need(RequestPath), next.Csr, call.Cancel);
            return new JsonObject
            {
                ["path"] = call.Need(RequestPath),
                ["next-cluster-key"] = next.KeySha256,
                ["message"] =
                    $"Before you install its certificate, let every client accept the key: configure-cli --next-cluster-key {next.KeySha256}. Do the same with configure-pkcs11. Clients with a bundle learn the key while they make calls. Repeat `strongroom connect` on those that are idle or read-only. A client that misses the key fails when it next connects",
            };
        }

        var reply = await cluster.Client.CallAsync<RequestCertificateRequest, RequestCertificateReply>(new(), call.Cancel);
        await File.WriteAllTextAsync(call.Need(RequestPath), reply.Csr, call.Cancel);
        return new JsonObject { ["path"] = call.Need(RequestPath), ["message"] = "Certificate request written successfully" };
    }

    // Gives clients time to learn the next key. Call this before writing the certificate request:
    // without the request, nobody can install a certificate too early.
    private static async Task WaitForClientsAsync(CancellationToken cancel)
    {
        if (!Console.IsErrorRedirected)
        {
            var notice = $"Waiting {LearningTime.TotalSeconds:0} seconds, so that clients with a bundle learn the next key.";
            await Console.Error.WriteLineAsync(notice, cancel);
        }

        await new PollTimer(LearningTime) { Interval = LearningTime }.PauseAsync(cancel);
    }

    private static async Task<JsonNode> InstallAsync(Call call)
    {
        var request = new InstallCertificateRequest(Read(call.Need(Certificate)), Read(call.Need(Anchor)));
        var cluster = await LogInDespiteExpiryAsync(call);
        await ApprovalFile.SendIfGivenAsync(call);
        await cluster.Client.CallAsync<InstallCertificateRequest, InstallCertificateReply>(request, call.Cancel);
        return Call.Message("Certificate installed successfully");
    }

    private static Task<ClusterLink> LogInDespiteExpiryAsync(Call call)
    {
        call.Shell.RenewsCertificate = true;
        return call.LoggedInAsync();
    }

    private static string Read(string path) =>
        new FileInfo(path) is { Exists: true, Length: > MaxSize }
            ? throw new CommandRefusedException($"{path} is larger than {MaxSize} bytes")
            : SavedText.ReadPemFile(path);
}
