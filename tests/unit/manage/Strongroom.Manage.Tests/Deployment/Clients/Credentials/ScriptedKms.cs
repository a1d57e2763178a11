using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Files;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Manage.Tests.Deployment.Clients.Credentials;

/// <summary>The records and the maintenance socket of a machine's KMS. The cluster has that KMS after <see cref="Create"/>.</summary>
internal sealed class ScriptedKms : IAsyncDisposable
{
    public const string Account = "111122223333";

    private static readonly DateTimeOffset Created = new(2029, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Layout _layout;
    private readonly CancellationTokenSource _stop = new();
    private readonly UnixSocketServer _socket;
    private readonly Task _serving;

    public ScriptedKms(Layout layout)
    {
        _layout = layout;
        _socket = new(layout.KmsSocket, backlog: 16);
        _serving = _socket.ServeAsync(AnswerAsync, 16, _ => { }, _stop.Token);
    }

    /// <summary>The KMIP clients by the id of their user.</summary>
    public Dictionary<string, KmipClient[]> Clients { get; } = [];

    public UsableKey[] Keys { get; set; } = [];

    /// <summary>If set, it replaces each answer.</summary>
    public MaintenanceReport? Answer { get; set; }

    public static MaintenanceReport EmptyReport => new(null, null, [], false, [], new());

    public RecordSet Records => new EndpointFiles(_layout).Records.ReadNewest();

    public static string IdOf(string key) => $"AKIA{key.ToUpperInvariant()}".PadRight(20, 'A');

    public static UsableKey Key(string arn, bool? hasOtherUsers = null, params string[] aliases) =>
        new(arn, aliases, "Enabled", [], [], "") { HasOtherUsers = hasOtherUsers };

    public void Create()
    {
        var endpoint = new EndpointFiles(_layout);
        var kms = new KmsFiles(_layout);
        endpoint.CreateFolder();
        Change(all => all.WithIdentities(new IdentityRecord(IdentityRecord.CurrentFormat, [Account], [])));
        endpoint.Write(new(1, "127.0.0.1", 2226, "xx-central-1", PlainHttp: true));
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new(1, MachineFolder.ClusterName, "a"));
    }

    public void Stop() => File.Delete(_layout.KmsSocket);

    public void Change(Func<RecordSet, RecordSet> change) =>
        new EndpointFiles(_layout).Records.Update(local => local with { Committed = change(local.Committed) });

    public User? Find(string name) => ApplicationPolicy.FindUser(Records.Identities()!, name);

    public string KeysOf(string name) => string.Join(' ', Find(name)!.Keys.Select(key => key.Id).Order(StringComparer.Ordinal));

    public void AddUser(string name) => ChangeIdentities(record => ApplicationPolicy.WithUser(record, name, Created));

    public void SetPolicy(string name, UserPolicy policy) => ChangeIdentities(record => record.WithPolicy(ApplicationPolicy.FindUser(record, name)!, policy));

    public void DeleteUser(string name) => ChangeIdentities(record => record with { Users = Array.FindAll(record.Users, user => user.Name != name) });

    public void AddKey(string name, string key, bool isDisabled = false) =>
        ChangeIdentities(record => record.WithKey(ApplicationPolicy.FindUser(record, name)!, new(IdOf(key), new('s', 40), Created, isDisabled)));

    /// <summary>Adds a user with an access key, a Vault token, a console password and a KMIP client that has two certificates.</summary>
    public void AddUserWithEverything(string name)
    {
        AddUser(name);
        AddKey(name, name);
        var id = Find(name)!.Id;
        var password = new RecordWrite($"console-logins/{id}/a", Encoding.UTF8.GetBytes($$"""{"user_id": "{{id}}", "machine": "a"}"""));
        Change(all => all.With(VaultToken.Kind, new VaultToken(name.PadRight(64, '0'), id, $"{name}-token", Created, "a")).Apply([password]));
        KmipCertificate[] certificates = [new("first", Created.AddYears(2), Created), new("second", Created.AddYears(3))];
        Clients[id] = [new(Account, "xx-central-1", $"{name}-client", id, $"user/{name}", $"{name}-scope", "key", certificates)];
    }

    /// <summary>Names all credentials that a user still has, except KMIP clients.</summary>
    public string CredentialsOf(User user) => Credential.Describe(new AppDescription(_layout).ListIamCredentials(user, Records));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _socket.Dispose();
        _stop.Dispose();
    }

    private void ChangeIdentities(Func<IdentityRecord, IdentityRecord> change) => Change(all => all.WithIdentities(change(all.Identities()!)));

    private async Task AnswerAsync(Socket connection, CancellationToken stop)
    {
        await using var stream = new NetworkStream(connection);
        var request = (await JsonSerializer.DeserializeAsync<MaintenanceRequest>(stream, cancellationToken: stop))!.User;
        if (request is null)
        {
            await JsonSerializer.SerializeAsync(stream, Answer ?? EmptyReport with { Aliases = [] }, cancellationToken: stop);
            return;
        }

        var keys = Array.ConvertAll(Keys, key => request.FindsOtherUsers ? key : key with { HasOtherUsers = null });
        var report = new UserReport(Clients.GetValueOrDefault(request.UserId) ?? [], request.ListsKeys ? keys : []);
        if (request.RevokesClients)
        {
            Clients.Remove(request.UserId);
        }

        await JsonSerializer.SerializeAsync(stream, Answer ?? EmptyReport with { User = report }, cancellationToken: stop);
    }
}
