using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Client;
using Strongroom.Kms.CustomKeyStores;
using Strongroom.Kms.Seeds;
using Strongroom.Store.Sqlite;
using Strongroom.Trail;

[assembly: AssemblyFixture(typeof(Strongroom.Kms.Tests.KmsWorld))]

namespace Strongroom.Kms.Tests;

/// <summary>A KMS with a real HSM behind it and a real HTTP server in front. Tests share it, each with keys of its own.</summary>
public sealed class KmsWorld : IAsyncLifetime
{
    public const string Region = "xx-central-1";
    private const string Everything = """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""";
    private static readonly byte[] InstanceKey = [.. Enumerable.Range(1, 32).Select(number => (byte)number)];

    private readonly TestHsm _hsm = new() { Mode = "NON_FIPS" };
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-kms-").FullName;
    private readonly ConcurrentDictionary<string, string> _tokens = new(); // of sessions, by access key
    private CancellationTokenSource _stop = new();
    private IdentityStore _identities = null!;
    private ApiServer _server = null!;
    private Task _running = Task.CompletedTask;

    // With STRONGROOM_TEST_SERVERS=3, two more servers share the records, and each request goes to the next server.
    private static readonly int Servers = int.Parse(Environment.GetEnvironmentVariable("STRONGROOM_TEST_SERVERS") ?? "1", CultureInfo.InvariantCulture);
    private readonly List<SharedServer> _others = [];
    private int _requests;

    /// <summary>The KMS's clock. It starts at the real time, which the HSM uses.</summary>
    internal TestClock Clock { get; } = new(DateTimeOffset.UtcNow);

    internal TestClusters Clusters { get; } = new();

    /// <summary>Read when the KMS starts; null: <see cref="ProxyAddresses"/> and <see cref="ProxyAuthority"/>.</summary>
    internal ProxyNetwork? Proxies { get; set; }

    /// <summary>Where the external key store proxies of tests are, by host name.</summary>
    internal ConcurrentDictionary<string, IPEndPoint> ProxyAddresses { get; } = new();

    /// <summary>The CA that certifies the proxies.</summary>
    internal TestAuthority ProxyAuthority { get; } = new("proxies");

    /// <summary>Read when the KMS starts.</summary>
    internal Dictionary<string, double> Quotas { get; } = [];

    /// <summary>Read when the KMS starts.</summary>
    internal string? AttestationAuthorities { get; set; }

    /// <summary>Read when the KMS starts.</summary>
    internal bool IsDevelopment { get; set; }

    /// <summary>Whether a single KMS also keeps the deployment's records in its store, as it does in a deployment.</summary>
    internal bool StoresDeployment { get; set; }

    internal string Mode
    {
        get => _hsm.Mode;
        init => _hsm = new() { Mode = value };
    }

    internal bool TakesSeeds { get; set; } = true;

    internal KmsServer Kms { get; private set; } = null!;

    internal TestHsm Hsm => _hsm;

    /// <summary>The credentials by which the HSM recognises the KMS server.</summary>
    internal HsmClientOptions ServerOptions =>
        (PathToHsm is { } path ? _hsm.Options with { Hsms = [path], FollowCluster = false, ReachWithin = TimeSpan.FromSeconds(20) } : _hsm.Options) with
        {
            InstanceKey = InstanceKey,
        };

    /// <summary>The HSM's address as the deployment reports it. Null: its real address.</summary>
    internal IPEndPoint? PathToHsm { get; set; }

    internal string Folder => _folder;

    public string Account => _identities.Read().Record.Accounts[0];

    public string OtherAccount => _identities.Read().Record.Accounts[1];

    /// <summary>May do everything in <see cref="Account"/>.</summary>
    internal AccessKey Admin { get; private set; } = null!;

    /// <summary>May do everything in <see cref="OtherAccount"/>.</summary>
    internal AccessKey Stranger { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        await _hsm.InitializeAsync();
        await using (var admin = new HsmClient(_hsm.Options))
        {
            await admin.LoginAsync(Wire.UserType.So, "admin", "adminpassword"u8.ToArray());
            await admin.EnrolKmsServerAsync("kms-test", HsmClient.PublicKeyOf(InstanceKey));
        }

        await File.WriteAllTextAsync(ProxyAuthorityFile, ProxyAuthority.Pem);
        _identities = new IdentityStore(_folder);
        Admin = AddUser("admin", Everything);
        _identities.Change(record => record.WithAccount(out _));
        Stranger = AddUser("stranger", Everything, OtherAccount);
        Begin();
        await ServesAsync();
        _server = ApiServer.Start(
            new IPEndPoint(IPAddress.Loopback, 0),
            certificate: null,
            _identities,
            [new Current(this)],
            NullLoggerFactory.Instance,
            TimeProvider.System
        );
        while (_others.Count + 1 < Servers)
        {
            _others.Add(await SharedServer.StartAsync(this, "other", new SqliteStoreKind(), SharedDatabase, time: Clock));
            await Waiting.UntilAsync(() => _others[^1].Kms.Status.IsServing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var other in _others)
        {
            await other.DisposeAsync();
        }

        await _server.DisposeAsync();
        await EndAsync();
        await _hsm.DisposeAsync();
        _stop.Dispose();
        ProxyAuthority.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Ends the KMS and starts it again on the same files.</summary>
    /// <param name="meanwhile">done while it is down</param>
    /// <param name="serves">whether it can serve then</param>
    internal async Task RestartAsync(Action? meanwhile = null, bool serves = true)
    {
        await EndAsync();
        meanwhile?.Invoke();
        _stop.Dispose();
        _stop = new CancellationTokenSource();
        Begin();
        if (serves)
        {
            await ServesAsync();
        }
    }

    /// <summary>Lets time pass for the KMS until this long after the world's start. Its background work does not run.</summary>
    internal void PassUntil(TimeSpan sinceStart) => Clock.Suspend(Clock.Start + sinceStart - Clock.Now);

    internal AccessKey AddUser(string name, string? policy, string? account = null)
    {
        var key = UniqueId.NewAccessKey(DateTimeOffset.UtcNow);
        _identities.Change(record =>
        {
            account ??= record.Accounts[0];
            record = record.WithUser(account, name, DateTimeOffset.UtcNow);
            record = policy is null ? record : record.WithPolicy(record.FindUser(account, name), new UserPolicy("test", policy));
            return record.WithKey(record.FindUser(account, name), key);
        });
        return key;
    }

    /// <summary>Makes many users at once, each with a policy.</summary>
    internal AccessKey[] AddUsers(IReadOnlyList<(string Name, string Policy)> users)
    {
        var keys = users.Select(_ => UniqueId.NewAccessKey(DateTimeOffset.UtcNow)).ToArray();
        _identities.Change(record =>
            users
                .Zip(keys)
                .Aggregate(record, (grown, user) =>
                {
                    grown = grown.WithUser(grown.Accounts[0], user.First.Name, DateTimeOffset.UtcNow);
                    grown = grown.WithPolicy(grown.FindUser(grown.Accounts[0], user.First.Name), new UserPolicy("test", user.First.Policy));
                    return grown.WithKey(grown.FindUser(grown.Accounts[0], user.First.Name), user.Second);
                })
        );
        return keys;
    }

    /// <summary>Creates a role and assumes it.</summary>
    /// <returns>the session's credentials</returns>
    internal async Task<AccessKey> AddRoleAsync(string name, string? policy)
    {
        _identities.Change(record =>
            record.WithRole(
                Account,
                name,
                $$"""{"Statement":{"Effect":"Allow","Principal":{"AWS":"{{UserArn("admin")}}"},"Action":"sts:AssumeRole"} }""",
                3600,
                DateTimeOffset.UtcNow
            )
        );
        _identities.Change(record => policy is null ? record : record.WithPolicies(record.FindRole(Account, name), [new UserPolicy("test", policy)]));
        var (status, text) = await TestRequest
            .Sts(Admin, $"AssumeRole&RoleArn=arn%3Aaws%3Aiam%3A%3A{Account}%3Arole%2F{name}&RoleSessionName=test")
            .SendAsync(await NextServerAsync());
        Assert.Equal(200, status);
        string Value(string element) => XDocument.Parse(text).Descendants().First(one => one.Name.LocalName == element).Value;
        _tokens[Value("AccessKeyId")] = Value("SessionToken");
        return new AccessKey(Value("AccessKeyId"), Value("SecretAccessKey"), DateTimeOffset.UtcNow);
    }

    internal void DeleteUser(string name, string? account = null) =>
        _identities.Change(record => record.WithoutUser(record.FindUser(account ?? record.Accounts[0], name)));

    internal string UserArn(string name) => $"arn:aws:iam::{Account}:user/{name}";

    /// <summary>Returns "ok", or the message of the first refusal.</summary>
    internal async Task<string> SeedAsync(params SeedKey[] keys)
    {
        foreach (var key in keys)
        {
            if (
                await CallAsync(key.Account is null ? Admin : Stranger, "SeedKey", key.ToRequest(checkOnly: false), key.Region ?? Region) is
                { Status: not 200 } refusal
            )
            {
                return $"{refusal.Message}";
            }
        }

        return "ok";
    }

    /// <summary>Calls an operation as a client does.</summary>
    internal async Task<Answer> CallAsync(AccessKey who, string operation, JsonObject? input = null, string region = Region)
    {
        var answer = await SendAsync(who, operation, (input ?? []).ToJsonString(), region);

        // On a busy machine, our own proxy may report that it can't reach its HSM in time.
        for (var tries = 0; tries < 20 && answer.Message.Contains("The external key store proxy did not answer in time", StringComparison.Ordinal); tries++)
        {
            answer = await SendAsync(who, operation, (input ?? []).ToJsonString(), region);
        }

        return answer;
    }

    /// <summary>Connects a custom key store, and returns its state afterwards.</summary>
    internal async Task<JsonNode> ConnectAsync(AccessKey who, string store)
    {
        var named = new JsonObject { ["CustomKeyStoreId"] = store };
        for (var tries = 0; ; tries++)
        {
            Assert.Equal("OK", (await CallAsync(who, "ConnectCustomKeyStore", named)).Result);
            var described = await Waiting.ForAsync(
                async () => (await CallAsync(who, "DescribeCustomKeyStores", named)).Ok["CustomKeyStores"]![0]!,
                found => found["ConnectionState"]!.GetValue<string>() != "CONNECTING"
            );
            if (tries == 10 || described["ConnectionErrorCode"]?.GetValue<string>() != "XKS_PROXY_TIMED_OUT")
            {
                return described;
            }

            Assert.Equal("OK", (await CallAsync(who, "DisconnectCustomKeyStore", named)).Result);
        }
    }

    internal Task<Answer> CallAsync(string operation, JsonObject? input = null, string region = Region) => CallAsync(Admin, operation, input, region);

    internal async Task<Answer> SendAsync(AccessKey who, string operation, string body, string region = Region)
    {
        var request = new TestRequest
        {
            Key = who,
            Service = "kms",
            Region = region,
            Body = body,
        };
        request.Headers["X-Amz-Target"] = $"TrentService.{operation}";
        request.Headers["User-Agent"] = "tests/1.0";
        if (_tokens.TryGetValue(who.Id, out var token))
        {
            request.Headers["X-Amz-Security-Token"] = token;
        }

        var (status, text) = await request.SendAsync(await NextServerAsync());
        return new Answer(status, text.Length == 0 ? [] : JsonNode.Parse(text)!.AsObject());
    }

    /// <summary>Makes a key and returns its id.</summary>
    internal async Task<string> KeyAsync(string spec = "SYMMETRIC_DEFAULT", string? usage = null, JsonObject? more = null)
    {
        var input = more ?? [];
        input["KeySpec"] = spec;
        if (usage is not null)
        {
            input["KeyUsage"] = usage;
        }

        return (await CallAsync("CreateKey", input)).Ok["KeyMetadata"]!["KeyId"]!.GetValue<string>();
    }

    /// <summary>Returns the events in the trail that contain a text, such as a key's id.</summary>
    internal JsonNode[] EventsOf(string text) =>
        [
            .. _others
                .Select(other => other.Folder)
                .Prepend(Path.Combine(_folder, "kms"))
                .SelectMany(folder => TrailSearch.All.Read(KmsSetup.TrailIn(folder)))
                .Where(line => line.Contains(text, StringComparison.Ordinal))
                .Select(line => JsonNode.Parse(line)!),
        ];

    /// <summary>The way to the proxies in <see cref="ProxyAddresses"/>, with the usual time limit.</summary>
    internal ProxyNetwork FakeProxies => new(ProxyAddresses, ProxyAuthorityFile);

    /// <summary>Where clients reach the KMS.</summary>
    internal Uri Url => _server.Url;

    internal string Arn(string key, string region = Region) => $"arn:aws:kms:{region}:{Account}:key/{key}";

    private string ProxyAuthorityFile => Path.Combine(_folder, "proxies.pem");

    private string SharedDatabase => Path.Combine(_folder, "shared.db");

    // Servers may need a second to refuse what another one has withdrawn. Reading the store stands for that second.
    private async Task<Uri> NextServerAsync()
    {
        if (_others.Count == 0)
        {
            return _server.Url;
        }

        var next = Interlocked.Increment(ref _requests) % (_others.Count + 1);
        var (identities, url) = next == 0 ? (_identities, _server.Url) : (_others[next - 1].Identities, _others[next - 1].Url);
        await identities.Records.Keeper!.CommitAsync(0, [], CancellationToken.None);
        return url;
    }

    private void Begin()
    {
        Kms = new KmsServer(
            _ =>
                Task.FromResult<KmsSetup?>(
                    new KmsSetup(Path.Combine(_folder, "kms"), ServerOptions)
                    {
                        BootClock = Clock.Boot,
                        Clusters = Clusters,
                        Shared = Servers > 1 ? new SharedRecords(new SqliteStoreKind(), SharedDatabase) : null,
                        Proxies = (Proxies ?? FakeProxies) with { AnswerWithin = Waiting.Limit }, // a busy machine can exceed the usual limit
                        TakesSeeds = _ => Task.FromResult(TakesSeeds),
                        IsDevelopment = IsDevelopment,
                        Quotas = Quotas,
                        AttestationAuthorities = AttestationAuthorities,
                    }
                ),
            NullLogger.Instance,
            Clock
        )
        {
            Records = Servers > 1 || StoresDeployment ? _identities.Records : null,
        };
        _running = Kms.RunAsync(_stop.Token);
    }

    // A call waits 5 s for a KMS that is just starting, and on a busy machine that may take longer.
    private Task ServesAsync() => Waiting.UntilAsync(() => Kms.Status.IsServing);

    private async Task EndAsync()
    {
        await _stop.CancelAsync();
        await _running;
        Kms.Dispose();
    }

    // The HTTP server keeps running while the KMS behind it is replaced.
    private sealed class Current(KmsWorld world) : IAwsApi
    {
        public bool LogsItself => true;

        public Task LogInvalidAsync(AwsCall call, AwsException refusal) => world.Kms.LogInvalidAsync(call, refusal);

        public Aws.ApiModels.ServiceModel Model => Aws.ApiModels.ServiceModel.Kms;

        public IReadOnlyList<string> ResourcesOf(AwsCall call) => [];

        public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) => world.Kms.AnswerAsync(call, cancel);
    }
}
