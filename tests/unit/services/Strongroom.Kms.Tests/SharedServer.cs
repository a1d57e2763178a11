using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Client;
using Strongroom.Store;

namespace Strongroom.Kms.Tests;

/// <summary>A KMS server that shares its records with others. It has an endpoint and users of its own, and uses the HSM of a world.</summary>
internal sealed class SharedServer : IAsyncDisposable, IServerIdentity
{
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-kms-").FullName;
    private readonly KmsWorld _world;
    private readonly ApiServer _api;
    private CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private byte[]? _firstKey;
    private volatile byte[] _instanceKey = [];

    private SharedServer(KmsWorld world, string name, IStoreKind kind, string location, TimeProvider time)
    {
        (_world, Identities) = (world, new IdentityStore(_folder));
        Admin = AddUser(name);
        Kms = new KmsServer(
            _ =>
                Task.FromResult<KmsSetup?>(
                    new KmsSetup(Folder, Options)
                    {
                        Clusters = world.Clusters,
                        FirstInstanceKey = _firstKey,
                        Identity = this,
                        Shared = new SharedRecords(kind, location),
                        Machine = Machine,
                    }
                ),
            NullLogger.Instance,
            time
        )
        {
            Records = Identities.Records,
        };
        _api = ApiServer.Start(new IPEndPoint(IPAddress.Loopback, 0), certificate: null, Identities, [Kms], NullLoggerFactory.Instance, TimeProvider.System);
    }

    public AccessKey Admin { get; }

    public IdentityStore Identities { get; }

    public KmsServer Kms { get; }

    /// <summary>Read when the KMS starts.</summary>
    public TestMachine? Machine { get; set; }

    public Uri Url => _api.Url;

    /// <summary>Whether the shared records have this server's users.</summary>
    public bool IsImported => Identities.Records.Local.Revision > 0;

    public string Folder => Path.Combine(_folder, "kms");

    public string Name { get; private set; } = "";

    public HsmClientOptions Options => _world.Hsm.Options with { InstanceKey = _instanceKey };

    public static async Task<SharedServer> StartAsync(
        KmsWorld world,
        string name,
        IStoreKind kind,
        string location,
        Action<SharedServer>? prepare = null,
        TimeProvider? time = null
    )
    {
        var server = new SharedServer(world, name, kind, location, time ?? TimeProvider.System);
        prepare?.Invoke(server);
        await server.EnrolAsync();
        server.Start();
        return server;
    }

    /// <summary>Gives the server a new identity.</summary>
    public async Task EnrolAsync()
    {
        _instanceKey = RandomNumberGenerator.GetBytes(32);
        _firstKey ??= _instanceKey;
        Name = $"kms-{Convert.ToHexStringLower(_instanceKey.AsSpan(0, 4))}";
        await AsAdminAsync(admin => admin.EnrolKmsServerAsync(Name, HsmClient.PublicKeyOf(_instanceKey)));
        Kms.Wake();
    }

    /// <summary>Replaces the server's identity and the metadata key.</summary>
    public async Task RotateAsync(CancellationToken cancel)
    {
        await RotateAsync(next => AsAdminAsync(admin => admin.CallAsync<Wire.RotateKmsKeyRequest, Wire.RotateKmsKeyReply>(new(Name, next), cancel)), cancel);
        await Kms.DoDueAsync(cancel);
    }

    public async Task RotateAsync(Func<byte[], Task> enrol, CancellationToken cancel)
    {
        var next = RandomNumberGenerator.GetBytes(32);
        await enrol(HsmClient.PublicKeyOf(next));
        _instanceKey = next;
    }

    public Task<byte[]?> AdoptAsync(ReadOnlyMemory<byte> publicKey, CancellationToken cancel) =>
        Task.FromResult(_instanceKey is var key && publicKey.Span.SequenceEqual(HsmClient.PublicKeyOf(key)) ? key : null);

    public Task WithdrawAsync() => AsAdminAsync(admin => admin.WithdrawKmsServerAsync(Name));

    /// <summary>Adds a user who may do everything.</summary>
    public AccessKey AddUser(string name)
    {
        var key = UniqueId.NewAccessKey(DateTimeOffset.UtcNow);
        Identities.Change(record =>
        {
            var account = record.Accounts[0];
            record = record.WithUser(account, name, DateTimeOffset.UtcNow);
            record = record.WithPolicy(
                record.FindUser(account, name),
                new UserPolicy("test", """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""")
            );
            return record.WithKey(record.FindUser(account, name), key);
        });
        return key;
    }

    public void Start() => _running = Kms.RunAsync(_stop.Token);

    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
        _stop = new CancellationTokenSource();
    }

    public async Task<Answer> CallAsync(AccessKey who, string operation, JsonObject input)
    {
        var request = new TestRequest
        {
            Key = who,
            Service = "kms",
            Region = KmsWorld.Region,
            Body = input.ToJsonString(),
        };
        request.Headers["X-Amz-Target"] = $"TrentService.{operation}";
        var (status, text) = await request.SendAsync(_api.Url);
        return new Answer(status, text.Length == 0 ? [] : JsonNode.Parse(text)!.AsObject());
    }

    public async ValueTask DisposeAsync()
    {
        await _api.DisposeAsync();
        await StopAsync();
        Kms.Dispose();
        _stop.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task AsAdminAsync(Func<HsmClient, Task> change)
    {
        await using var admin = new HsmClient(_world.Hsm.Options);
        await admin.LoginAsync(Wire.UserType.So, "admin", "adminpassword"u8.ToArray());
        await change(admin);
    }
}
