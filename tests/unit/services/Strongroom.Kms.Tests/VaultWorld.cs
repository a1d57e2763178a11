using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Aws.Serving;
using Strongroom.Vault;

namespace Strongroom.Kms.Tests;

/// <summary>
/// A KMS with the Vault-compatible API, and a key with the alias store. Tokens: "store" may use keys, "owner" may do everything, and the user of "gone" was
/// deleted.
/// </summary>
public sealed class VaultWorld : IAsyncLifetime
{
    private const string Use =
        """{"Statement":{"Effect":"Allow","Action":["kms:GenerateDataKey*","kms:Decrypt","kms:Encrypt","kms:ReEncrypt*","kms:DescribeKey"],"Resource":"*"}}""";
    private const string Everything = """{"Statement":{"Effect":"Allow","Action":"kms:*","Resource":"*"}}""";
    private readonly TestFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly IPAddress _address = new([127, 98, (byte)RandomNumberGenerator.GetInt32(0, 256), (byte)RandomNumberGenerator.GetInt32(1, 255)]);
    private readonly HttpClient _http = new(new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, _, _, _) => true });
    private Task _serving = Task.CompletedTask;

    internal KmsWorld Kms { get; } = new();

    internal DeploymentRecords Records { get; private set; } = null!;

    /// <summary>If set, the KMS reports this instead of checking its state.</summary>
    internal Trouble? Trouble { get; set; }

    /// <summary>Id of the KMS key.</summary>
    internal string Key { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        await Kms.InitializeAsync();
        Kms.AddUser("store", Use);
        Kms.AddUser("owner", Everything);
        using (var certificate = Kms.Hsm.Customer.IssueServer(_address))
        {
            File.WriteAllText(Path.Combine(Kms.Folder, "server.crt"), certificate.ExportCertificatePem());
            File.WriteAllText(Path.Combine(Kms.Folder, "server.key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        }

        var identities = new IdentityStore(Kms.Folder);
        var record = identities.Read().Record;
        VaultToken[] tokens =
        [
            Token("store", record.FindUser(record.Accounts[0], "store").Id),
            Token("owner", record.FindUser(record.Accounts[0], "owner").Id),
            Token("gone", "AIDAGONE"),
        ];
        Records = Kms.Kms.Records ?? identities.Records;
        Records.Change(all =>
            all.WithOnly(VaultToken.Kind, tokens)
                .With(ServiceSettings.Kind, new ServiceSettings(ServiceSettings.Vault, "here", 8200) { Region = KmsWorld.Region })
        );
        _serving = new VaultServer(Records, () => _address, new Doubtful(this), NullLoggerFactory.Instance, TimeProvider.System)
        {
            Versions = Kms.Kms.Versions,
        }.RunAsync(_stop.Token);
        Key = await Kms.KeyAsync();
        await AliasAsync("store");
        await StoreSecretAsync();
        await Waiting.UntilAsync(async () => (await AskAsync("GET", "sys/health")).Status == 200);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _http.Dispose();
        await Kms.DisposeAsync();
        _stop.Dispose();
        _folder.Dispose();
    }

    /// <summary>Stores a new data key as the secret db/1, under the key that alias/store names now.</summary>
    internal async Task StoreSecretAsync()
    {
        var secret = new VaultSecret("db", "1", "alias/store", null, DateTimeOffset.UtcNow, "here");
        var generated = (await Kms.CallAsync("GenerateDataKeyWithoutPlaintext", secret.ToDataKeyRequest())).Ok;
        Records.Change(all => all.With(VaultSecret.Kind, secret with { Ciphertext = (string)generated["CiphertextBlob"]! }));
    }

    /// <summary>Gives the KMS key one more name.</summary>
    internal async Task AliasAsync(string name) =>
        Assert.Equal("OK", (await Kms.CallAsync("CreateAlias", new JsonObject { ["AliasName"] = $"alias/{name}", ["TargetKeyId"] = Key })).Result);

    /// <summary>Asks with the token "store".</summary>
    internal async Task<(int Status, JsonObject Data)> AskAsync(string method, string path, JsonObject? body = null) =>
        await SendAsync("store", method, path, body?.ToJsonString()) is var (status, answer) ? (status, answer["data"] as JsonObject ?? []) : default;

    /// <param name="token">sent twice, as Ceph's gateway does</param>
    /// <param name="method">of HTTP, or LIST</param>
    /// <param name="path">behind /v1/</param>
    /// <param name="body">null: none</param>
    /// <param name="isBearer">whether the token is in the header Authorization</param>
    /// <param name="header">one more header and its value</param>
    /// <param name="isChunked">whether the body is sent without its length</param>
    /// <returns>status 0: nobody listens</returns>
    internal async Task<(int Status, JsonObject Answer)> SendAsync(
        string token,
        string method,
        string path,
        string? body,
        bool isBearer = false,
        (string Name, string Value)? header = null,
        bool isChunked = false
    )
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"https://{_address}:8200/v1/{path}")
        {
            Content = body is null ? null : new StringContent(body),
        };
        request.Headers.TransferEncodingChunked = isChunked;
        if (header is { } more)
        {
            request.Headers.Add(more.Name, more.Value);
        }

        if (isBearer)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }
        else
        {
            request.Headers.Add("X-Vault-Token", [token, token]);
        }

        try
        {
            using var response = await _http.SendAsync(request, TestContext.Current.CancellationToken);
            var answer = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
            return ((int)response.StatusCode, answer.Length == 0 ? [] : JsonNode.Parse(answer) as JsonObject ?? []);
        }
        catch (HttpRequestException)
        {
            return (0, []);
        }
    }

    private sealed class Doubtful(VaultWorld world) : IAwsApi
    {
        public ServiceModel Model => world.Kms.Kms.Model;

        public IReadOnlyList<string> ResourcesOf(AwsCall call) => world.Kms.Kms.ResourcesOf(call);

        public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) => world.Kms.Kms.AnswerAsync(call, cancel);

        public Task<Trouble?> FindTroubleAsync(CancellationToken cancel) =>
            world.Trouble is null ? world.Kms.Kms.FindTroubleAsync(cancel) : Task.FromResult<Trouble?>(world.Trouble);
    }

    internal static VaultToken Token(string token, string user, string machine = "here") =>
        new(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token))), user, token, DateTimeOffset.UtcNow, machine);
}
