using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;

[assembly: AssemblyFixture(typeof(Strongroom.Aws.Tests.Serving.ServedApi))]

namespace Strongroom.Aws.Tests.Serving;

/// <summary>
/// An API server on loopback with CloudHSM's model. Its operations return what the tests need. It has two users: admin has all permissions,
/// and reader can only describe resources.
/// </summary>
public sealed class ServedApi : IAsyncLifetime
{
    public const string Region = "xx-central-1";
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-api-").FullName;
    private IdentityStore? _identities;
    private ApiServer[] _servers = [];
    private int _requests;

    /// <summary>The next of two servers, which have only the records in common.</summary>
    public Uri Url => _servers[Interlocked.Increment(ref _requests) % _servers.Length].Url;

    public CallCounters Calls { get; } = new();

    public AccessKey Admin { get; private set; } = null!;

    public AccessKey Reader { get; private set; } = null!;

    internal IdentityStore Identities => _identities!;

    public string Account => _identities!.Read().Record.Accounts[0];

    public ValueTask InitializeAsync()
    {
        _identities = new IdentityStore(_folder);
        Admin = AddUser("admin", """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""");
        Reader = AddUser(
            "reader",
            """{"Statement":[{"Effect":"Allow","Action":"cloudhsm:Describe*","Resource":"*"},{"Effect":"Deny","Action":"cloudhsm:DescribeBackups","Resource":"*"}]}"""
        );
        _servers = Array.ConvertAll([_identities, new IdentityStore(_folder)], identities =>
            ApiServer.Start(
                new IPEndPoint(IPAddress.Loopback, 0),
                certificate: null,
                identities,
                [new EchoApi()],
                NullLoggerFactory.Instance,
                TimeProvider.System,
                Calls,
                () => ["https://app.example"]
            )
        );
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers)
        {
            await server.DisposeAsync();
        }

        Directory.Delete(_folder, recursive: true);
    }

    public AccessKey AddUser(string name, string policy)
    {
        var key = UniqueId.NewAccessKey(DateTimeOffset.UtcNow);
        _identities!.Change(record =>
        {
            var account = record.Accounts[0];
            record = record.WithUser(account, name, DateTimeOffset.UtcNow);
            record = record.WithPolicy(record.FindUser(account, name), new UserPolicy("test", policy));
            return record.WithKey(record.FindUser(account, name), key);
        });
        return key;
    }

    private sealed class EchoApi : IAwsApi
    {
        public ServiceModel Model => ServiceModel.CloudHsm;

        public Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel) =>
            call.Operation switch
            {
                "DescribeClusters" => Task.FromResult(new JsonObject { ["Clusters"] = new JsonArray(), ["Input"] = call.Input.DeepClone() }),
                "DeleteCluster" => throw new AwsException("CloudHsmResourceNotFoundException", "There is none."),
                "DeleteBackup" => throw new AwsException("CloudHsmInternalFailureException", "It broke."),
                _ => throw new InvalidOperationException("Nobody may see this text."),
            };
    }
}
