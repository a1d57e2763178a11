using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Records;
using Strongroom.Wire;
using Strongroom.Xks;

namespace Strongroom.Kms.Tests.CustomKeyStores;

/// <summary>External key stores: our KMS asks our external key store proxy, which asks a cluster of its own. Each side follows AWS's specification.</summary>
[SystemTest(Needs.Clients)]
public sealed partial class ProxyStoreTests : IAsyncLifetime
{
    private const string KeyPath = "/tenant/kms/xks/v1",
        User = "xks_user",
        Password = "xkspassword",
        Caller = "arn:aws:iam::123456789012:user/alice",
        RequestId = "4112f4d6-db54-4af4-ae30-c55a22a8dfae";
    private static readonly XksCredential First = new("AKIAXKSPROXYTESTFIRST", new string('a', 43), DateTimeOffset.UnixEpoch),
        Second = new("AKIAXKSPROXYTESTSECOND", new string('b', 43), DateTimeOffset.UnixEpoch);
    private readonly KmsWorld _world = new();
    private readonly TestHsm _owner = new();
    private readonly TestFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly IPAddress _address = new([127, 99, (byte)RandomNumberGenerator.GetInt32(0, 256), (byte)RandomNumberGenerator.GetInt32(1, 255)]);
    private XksFile _file = null!;
    private DeploymentRecords _records = null!;
    private Task _serving = Task.CompletedTask;

    public async ValueTask InitializeAsync()
    {
        await _owner.InitializeAsync();
        await MakeKeysAsync();
        IssueCertificate();
        File.WriteAllText(_folder.File("ca.crt"), _owner.Customer.Pem);

        // Like AWS's, the client certificate is sent with its intermediate CA's certificate, which the proxy does not know.
        using (var root = new TestAuthority("client root"))
        using (var between = new TestAuthority("client authority", issuer: root))
        using (var client = between.IssueServer(_address))
        {
            File.WriteAllText(_folder.File("client-root.crt"), root.Pem);
            File.WriteAllText(_folder.File("client.crt"), client.ExportCertificatePem() + "\n" + between.Pem);
            File.WriteAllText(_folder.File("client.key"), client.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        }

        _file = new XksFile(_folder.File("xks"));
        _file.Change(_ => new XksRecord(
            XksRecord.CurrentFormat,
            TestHsm.Cluster,
            $"{_address}:8443",
            _folder.File("server.crt"),
            _folder.File("server.key"),
            User,
            Password
        ));
        _records = new DeploymentRecords(_folder.File("endpoint"));
        _records.Change(all =>
            all.With(XksStore.Kind, new XksStore(KeyPath, [First], ["ext-1", "ext-2", "short", "twice", "missing", "encrypts", "decrypts", "neither"], []))
        );
        _serving = new XksServer(_file, _records, (_, _) => Task.FromResult(_owner.Options), NullLoggerFactory.Instance, TimeProvider.System).RunAsync(
            _stop.Token
        );
        _world.Proxies = new ProxyNetwork(new Dictionary<string, IPEndPoint> { [_address.ToString()] = new(_address, 8443) }, _folder.File("ca.crt"))
        {
            Client = (_folder.File("client.crt"), _folder.File("client.key")),
        };
        await _world.InitializeAsync();
        await Waiting.UntilAsync(async () => (string?)(await AskAsync("health", Metadata())).Answer["ekmFleetDetails"]?[0]?["healthStatus"] == "ACTIVE");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        await _world.DisposeAsync();
        await _owner.DisposeAsync();
        _stop.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_KMS_key_encrypts_with_a_key_that_never_leaves_its_owner()
    {
        Assert.Equal("XksProxyIncorrectAuthenticationCredentialException", (await CreateStoreAsync(Second)).Result);
        Assert.Equal("XksProxyInvalidConfigurationException", (await CreateStoreAsync(First, "/other/kms/xks/v1")).Result);
        var store = (await CreateStoreAsync(First)).Ok["CustomKeyStoreId"]!.GetValue<string>();
        var described = await _world.ConnectAsync(_world.Admin, store);
        Assert.Equal(
            ("CONNECTED", KeyPath),
            (described["ConnectionState"]!.GetValue<string>(), described["XksProxyConfiguration"]!["UriPath"]!.GetValue<string>())
        );
        Assert.Equal("XksKeyNotFoundException", (await CreateKeyAsync(store, "missing")).Result);
        Assert.Equal("XksKeyInvalidConfigurationException", (await CreateKeyAsync(store, "short")).Result);
        var key = (await CreateKeyAsync(store, "ext-1")).Ok["KeyMetadata"]!;
        Assert.Equal("ext-1", key["XksKeyConfiguration"]!["Id"]!.GetValue<string>());
        Assert.Equal("XksKeyAlreadyInUseException", (await CreateKeyAsync(store, "ext-1")).Result);

        var largest = new string('A', 5460) + "AA==";
        var context = new JsonObject { ["tenant"] = "blue" };
        var encrypted = (
            await _world.CallAsync(
                "Encrypt",
                new JsonObject
                {
                    ["KeyId"] = key["KeyId"]!.DeepClone(),
                    ["Plaintext"] = largest,
                    ["EncryptionContext"] = context.DeepClone(),
                }
            )
        ).Ok["CiphertextBlob"]!;
        var decrypt = new JsonObject { ["CiphertextBlob"] = encrypted.DeepClone(), ["EncryptionContext"] = context };
        Assert.Equal(largest, (await _world.CallAsync("Decrypt", decrypt)).Ok["Plaintext"]!.GetValue<string>());

        // The key's owner withdraws the key, and then makes it available again.
        ChangeStore(store => store with { Keys = [] });
        await Waiting.UntilAsync(async () =>
            await _world.CallAsync("Decrypt", decrypt) is { Result: "KMSInvalidStateException" } refused
            && refused.Message.Contains("does not find the external key", StringComparison.Ordinal)
        );
        ChangeStore(store => store with { Keys = ["ext-1"] });
        await Waiting.UntilAsync(async () => (await _world.CallAsync("Decrypt", decrypt)).Body["Plaintext"]?.GetValue<string>() == largest);

        // The owner requires client certificates. The KMS has the right one, and another client has none. Then the certificate's name is wrong.
        _file.Change(record => record! with { ClientAuthority = _folder.File("client-root.crt"), ClientName = "server" });
        await Waiting.UntilAsync(async () => (await AskAsync("health", Metadata())).Status == 0);
        await Waiting.UntilAsync(async () => (await _world.CallAsync("Decrypt", decrypt)).Result == "OK");
        _file.Change(record => record! with { ClientName = "cks.kms.eu-central-1.amazonaws.com" });
        await Waiting.UntilAsync(async () => (await _world.CallAsync("Decrypt", decrypt)).Result == "KMSInvalidStateException");
    }

    [Fact]
    public async Task The_proxy_follows_the_specification()
    {
        // The specification's sizes: 4300 bytes of plaintext and 8192 of additional data.
        var (plaintext, associated) = (RandomNumberGenerator.GetBytes(4300), RandomNumberGenerator.GetBytes(8192));
        var encrypt = Metadata(
            ("plaintext", Convert.ToBase64String(plaintext)),
            ("additionalAuthenticatedData", Convert.ToBase64String(associated)),
            ("ciphertextDataIntegrityValueAlgorithm", "SHA_256")
        );
        var (status, made) = await AskAsync("keys/ext-2/encrypt", encrypt);
        Assert.Equal(200, status);
        var whole = SHA256.HashData([.. associated, .. Bytes(made, "initializationVector"), .. Bytes(made, "ciphertext"), .. Bytes(made, "authenticationTag")]);
        Assert.Equal(Convert.ToBase64String(whole), made["ciphertextDataIntegrityValue"]!.GetValue<string>());
        var decrypt = Metadata(
            ("ciphertext", Text(made, "ciphertext")),
            ("initializationVector", Text(made, "initializationVector")),
            ("authenticationTag", Text(made, "authenticationTag")),
            ("additionalAuthenticatedData", Convert.ToBase64String(associated))
        );
        Assert.Equal(plaintext, Bytes((await AskAsync("keys/ext-2/decrypt", decrypt)).Answer, "plaintext"));

        // The HSM's audit log has AWS's id of the request at each of the key's uses: here an encryption that is checked, and a decryption.
        var log = string.Concat(Directory.EnumerateFiles(_owner.Folder, "segment-*.log", SearchOption.AllDirectories).Select(Read));
        Assert.Equal(3, log.Split($"request {RequestId}").Length - 1);

        await RefusesAsync(400, "InvalidCiphertextException", "keys/ext-2/decrypt", With(decrypt, "additionalAuthenticatedData", "AAAA"));
        await RefusesAsync(400, "InvalidCiphertextException", "keys/ext-1/decrypt", decrypt);
        await RefusesAsync(400, "ValidationException", "keys/ext-2/encrypt", With(encrypt, "encryptionAlgorithm", "AES_CBC"));
        await RefusesAsync(400, "ValidationException", "keys/ext-2/encrypt", With(encrypt, "plaintext", "%"));
        await RefusesAsync(400, "ValidationException", "keys/ext-2/encrypt", []);
        await RefusesAsync(501, "UnsupportedOperationException", "keys/ext-2/encrypt", With(encrypt, "plaintext", Convert.ToBase64String(new byte[20_000])));
        await RefusesAsync(404, "KeyNotFoundException", "keys/secret/metadata", Metadata());
        await RefusesAsync(400, "InvalidStateException", "keys/twice/encrypt", encrypt);
        Assert.Equal($"{User} has no key missing in the cluster.", Text((await AskAsync("keys/missing/metadata", Metadata())).Answer, "errorMessage"));
        Assert.InRange(Text((await AskAsync($"keys/{new string('k', 900)}/metadata", Metadata())).Answer, "errorMessage").Length, 1, 511);
        await RefusesAsync(404, "InvalidUriPathException", "keys/ext-2/rotate", Metadata());
        await RefusesAsync(401, "AuthenticationFailedException", "health", Metadata(), Second);

        // A second credential is added without a restart, and the store is restricted to this caller.
        ChangeStore(store => store with { Credentials = [First, Second], Principals = ["arn:aws:iam::123456789012:role/*"] });
        await Waiting.UntilAsync(async () => (await AskAsync("health", Metadata(), Second)).Status == 200);
        Assert.Equal(200, (await AskAsync("health", Metadata())).Status);
        await RefusesAsync(403, "AccessDeniedException", "keys/ext-2/encrypt", encrypt);

        // A proxy that can't use its keys any more is not healthy; and it does not lock its user by asking again and again.
        await using var admin = new HsmClient(_owner.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), TestContext.Current.CancellationToken);
        await admin.ChangePasswordAsync(User, Role.CryptoUser, "anotherpassword"u8.ToArray(), TestContext.Current.CancellationToken);
        for (var tries = 0; tries < 6; tries++)
        {
            Assert.Equal("UNAVAILABLE", (await AskAsync("health", Metadata())).Answer["ekmFleetDetails"]![0]!["healthStatus"]!.GetValue<string>());
        }

        ChangeStore(store => store with { Principals = [] });
        var message =
            $"{User} can't log in to the cluster any more: the user name or the password is wrong. Run `strongroom xks enable` with the new password.";
        await Waiting.UntilAsync(async () => (await AskAsync("keys/ext-2/metadata", Metadata())).Answer["errorMessage"]?.GetValue<string>() == message);

        // The KMS reconnects to an unhealthy proxy and reads its own certificate again, because that certificate may have expired.
        await using var store = new ProxyKeyStore(
            new XksProxy(new ProxySettings($"https://{_address}", KeyPath, First.AccessKeyId, First.Secret, "PUBLIC_ENDPOINT"), "us-east-1", _world.Proxies!),
            null!
        );
        Assert.False(store.IsLost);
        await Assert.ThrowsAsync<ProxyRefusal>(() => store.CheckHealthAsync(TestContext.Current.CancellationToken));
        Assert.True(store.IsLost);

        // Restarts do not lock the user either. Each server checks its login, and then finds the address in use.
        for (var restart = 0; restart < 6; restart++)
        {
            using var stop = new CancellationTokenSource();
            var server = new XksServer(_file, _records, (_, _) => Task.FromResult(_owner.Options), NullLoggerFactory.Instance, TimeProvider.System);
            var running = server.RunAsync(stop.Token);
            await Waiting.UntilAsync(() => server.State.Now?.Text.Contains("in use", StringComparison.Ordinal) == true);
            await stop.CancelAsync();
            await running;
        }

        await using var user = new HsmClient(_owner.Options);
        await user.LoginAsync(UserType.User, User, "anotherpassword"u8.ToArray(), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Next_connection_gets_a_renewed_certificate()
    {
        var renewed = IssueCertificate();
        Assert.Equal(200, (await AskAsync("health", Metadata(), certificate: renewed)).Status);
    }

    [Fact]
    public async Task Proxy_follows_its_only_HSM_to_a_new_address()
    {
        var file = new XksFile(_folder.File("second-xks"));
        file.Change(_ => _file.Read()! with { Listens = $"{_address}:8444" });
        var options = _owner.Options with { Hsms = [new IPEndPoint(_address, 8445)] };
        var server = new XksServer(file, _records, (_, _) => Task.FromResult(options), NullLoggerFactory.Instance, TimeProvider.System);
        _serving = Task.WhenAll(_serving, server.RunAsync(_stop.Token));
        await Waiting.UntilAsync(() => server.State.Now?.Text.Contains(":8444", StringComparison.Ordinal) == true);
        Assert.NotNull(await server.FindTroubleAsync(_stop.Token));

        options = _owner.Options;

        await Waiting.UntilAsync(async () => await server.FindTroubleAsync(_stop.Token) is null);
    }

    private static JsonObject Metadata(params (string Name, string Value)[] members)
    {
        var request = new JsonObject
        {
            ["requestMetadata"] = new JsonObject
            {
                ["awsPrincipalArn"] = Caller,
                ["kmsOperation"] = "Encrypt",
                ["kmsRequestId"] = RequestId,
                ["kmsKeyArn"] = "arn:aws:kms:us-east-1:123456789012:key/1",
                ["added"] = "later",
            },
            ["encryptionAlgorithm"] = "AES_GCM",
        };
        foreach (var (name, value) in members)
        {
            request[name] = value;
        }

        return request;
    }

    private static JsonObject With(JsonObject request, string name, string value)
    {
        var changed = request.DeepClone().AsObject();
        changed[name] = value;
        return changed;
    }

    private static string Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var reader = new StreamReader(file, Encoding.Latin1);
        return reader.ReadToEnd();
    }

    private static string Text(JsonObject answer, string member) => answer[member]!.GetValue<string>();

    private static byte[] Bytes(JsonObject answer, string member) => Convert.FromBase64String(Text(answer, member));

    private async Task RefusesAsync(int status, string name, string path, JsonObject request, XksCredential? credential = null)
    {
        var (found, answer) = await AskAsync(path, request, credential);
        Assert.Equal((status, name), (found, answer["errorName"]?.GetValue<string>()));
    }

    private async Task<(int Status, JsonObject Answer)> AskAsync(
        string path,
        JsonObject request,
        XksCredential? credential = null,
        string? certificate = null,
        string prefix = KeyPath
    )
    {
        credential ??= First;
        var target = new Uri($"https://{_address}:8443{prefix}/{path}");
        var body = Encoding.UTF8.GetBytes(request.ToJsonString());
        var signer = new RequestSigner(credential.AccessKeyId, credential.Secret, "us-east-1", "kms-xks-proxy");
        using var http = new HttpClient(
            new HttpClientHandler
            {
                ServerCertificateCustomValidationCallback = (_, served, _, _) => certificate is null || served!.ExportCertificatePem() == certificate,
            }
        );
        using var message = signer.Post(target, body, DateTimeOffset.UtcNow);
        try
        {
            using var response = await http.SendAsync(message, TestContext.Current.CancellationToken);
            return ((int)response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken))!.AsObject());
        }
        catch (HttpRequestException)
        {
            return (0, []);
        }
    }

    private Task<Answer> CreateStoreAsync(XksCredential credential, string path = KeyPath) =>
        _world.CallAsync(
            "CreateCustomKeyStore",
            new JsonObject
            {
                ["CustomKeyStoreName"] = "external",
                ["CustomKeyStoreType"] = "EXTERNAL_KEY_STORE",
                ["XksProxyConnectivity"] = "PUBLIC_ENDPOINT",
                ["XksProxyUriEndpoint"] = $"https://{_address}",
                ["XksProxyUriPath"] = path,
                ["XksProxyAuthenticationCredential"] = new JsonObject { ["AccessKeyId"] = credential.AccessKeyId, ["RawSecretAccessKey"] = credential.Secret },
            }
        );

    private Task<Answer> CreateKeyAsync(string store, string external) =>
        _world.CallAsync(
            "CreateKey",
            new JsonObject
            {
                ["Origin"] = "EXTERNAL_KEY_STORE",
                ["CustomKeyStoreId"] = store,
                ["XksKeyId"] = external,
            }
        );

    private string IssueCertificate()
    {
        using var certificate = _owner.Customer.IssueServer(_address);
        var pem = certificate.ExportCertificatePem();
        File.WriteAllText(_folder.File("server.crt"), pem);
        File.WriteAllText(_folder.File("server.key"), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        return pem;
    }

    private async Task MakeKeysAsync()
    {
        await using (var admin = new HsmClient(_owner.Options))
        {
            await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray());
            await admin.CreateUserAsync(User, Role.CryptoUser, Encoding.UTF8.GetBytes(Password));
        }

        await AddKeysAsync("ext-1", "ext-2", "short", "secret", "twice", "twice", "encrypts", "decrypts", "neither");
    }

    private async Task AddKeysAsync(params string[] labels)
    {
        await using var client = new HsmClient(_owner.Options);
        await client.LoginAsync(UserType.User, User, Encoding.UTF8.GetBytes(Password));
        await using var session = await client.OpenSessionAsync(readWrite: true);
        foreach (var label in labels)
        {
            await session.GenerateKeyAsync(
                new WireMechanism(0x1080, 0),
                [
                    new(1, new byte[] { 1 }),
                    new(3, Encoding.UTF8.GetBytes(label)),
                    new(0x161, BitConverter.GetBytes(label == "short" ? 16UL : 32UL)),
                    new(0x104, BitConverter.GetBytes(label is not ("decrypts" or "neither"))),
                    new(0x105, BitConverter.GetBytes(label is not ("encrypts" or "neither"))),
                ]
            );
        }
    }

    private void ChangeStore(Func<XksStore, XksStore> change) => _records.Change(all => all.With(XksStore.Kind, change(all.All(XksStore.Kind).Single())));
}
