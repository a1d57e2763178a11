using System.Net;
using System.Net.Security;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Clients;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Files;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>The clients with which a story sees a command's effect, as an application would. They use the deployment of <c>$STRONGROOM_DIR</c>.</summary>
internal static class StoryClients
{
    public static string[] Names => ["kms", "vault", "login", "generate-key", "destroy-key", "receive-logs"];

    private static Layout Layout => new(Story.Expand("$STRONGROOM_DIR"));

    /// <returns>1 after a refusal, which goes to standard error.</returns>
    public static async Task<int> RunAsync(string[] words, CancellationToken cancel)
    {
        try
        {
            Console.WriteLine(
                await (
                    words switch
                    {
                        ["kms", var operation, .. var input] => CallKmsAsync(operation, input.SingleOrDefault("{}"), cancel),
                        ["vault", var url, var token] => ReadVaultAsync(new(url), token, cancel),
                        ["login", var pin] => UseHsmAsync(pin, label: null, Cka.Wrap, cancel),
                        ["generate-key", var pin, var label] => UseHsmAsync(pin, label, Cka.Wrap, cancel),
                        ["generate-key", var pin, var label, "encrypt"] => UseHsmAsync(pin, label, Cka.Encrypt, cancel),
                        ["destroy-key", var pin, var reference] => DestroyKeyAsync(pin, reference, cancel),
                        ["receive-logs"] => ReceiveLogsAsync(cancel),
                        _ => throw new InvalidDataException($"Wrong arguments for {words[0]}."),
                    }
                )
            );
            return 0;
        }
        catch (Exception refused)
            when (refused is KmsClientException or HsmRefusedException or HsmUnreachableException or HttpRequestException or RefusalException)
        {
            await Console.Error.WriteLineAsync(refused.Message, CancellationToken.None);
            return 1;
        }
    }

    private static async Task<string> CallKmsAsync(string operation, string input, CancellationToken cancel)
    {
        using var kms = new KmsConnection(EndpointEnvironment.KmsAccessOf(Layout, Environment.GetEnvironmentVariable));
        return $"{await kms.CallJsonAsync(operation, JsonNode.Parse(input)!.AsObject(), cancel)}";
    }

    private static async Task<string> ReadVaultAsync(Uri url, string token, CancellationToken cancel)
    {
        using var handler = PrivateCa.Handler(Path.Combine(Layout.Client, "endpoint-ca.crt"));
        using var http = new HttpClient(handler) { DefaultRequestHeaders = { { "X-Vault-Token", token } } };
        return await http.GetStringAsync(url, cancel);
    }

    // Serves until the story ends.
    private static async Task<string> ReceiveLogsAsync(CancellationToken cancel)
    {
        using var authority = new TestAuthority("receiver");
        using var certificate = authority.IssueServer(IPAddress.Loopback);
        await File.WriteAllTextAsync("receiver.crt", authority.Pem, cancel);
        var context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        var folder = Directory.CreateDirectory("received").FullName;
        await using var receiver = await ScriptedServer.StartAsync(StoreAsync, new(() => context));
        Console.WriteLine($"https://{receiver.Url.Authority}/v1/logs is ready");
        return await new TaskCompletionSource<string>().Task.WaitAsync(cancel);

        async Task StoreAsync(HttpContext http)
        {
            await using var file = File.Create(Path.Combine(folder, $"{Guid.NewGuid()}"));
            await http.Request.Body.CopyToAsync(file, http.RequestAborted);
        }
    }

    private static async Task<HsmClient> LoginAsync(string pin, CancellationToken cancel)
    {
        var clusters = new ClusterControl(Layout);
        var parts = pin.Split(':', 2);
        return await UserLogin.LoginAsync(
            clusters,
            clusters.Find(null),
            Role.CryptoUser,
            parts[0],
            [Encoding.UTF8.GetBytes(parts[1])],
            Task.FromResult,
            cancel
        );
    }

    private static async Task<string> DestroyKeyAsync(string pin, string reference, CancellationToken cancel)
    {
        await using var client = await LoginAsync(pin, cancel);
        await using var session = await client.OpenSessionAsync(readWrite: true, cancel);
        await session.DestroyObjectAsync(Convert.ToUInt64(reference, 16), cancel);
        return "destroyed";
    }

    // Logs in as a crypto user. With a label, it also generates an AES key.
    private static async Task<string> UseHsmAsync(string pin, string? label, ulong usage, CancellationToken cancel)
    {
        await using var client = await LoginAsync(pin, cancel);
        if (label is null)
        {
            return "logged in";
        }

        byte[] yes = [1];
        await using var session = await client.OpenSessionAsync(readWrite: true, cancel);
        WireAttribute[] template =
        [
            new(Cka.Label, Encoding.UTF8.GetBytes(label)),
            new(Cka.ValueLen, BitConverter.GetBytes(32UL)),
            new(Cka.Token, yes),
            new(usage, yes),
        ];
        return $"0x{await session.GenerateKeyAsync(new(Ckm.AesKeyGen, 0), template, cancel):x16}";
    }
}
