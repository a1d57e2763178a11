using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>Finds a cluster's applications among its users and the IAM users. No record lists them, so those of all releases appear.</summary>
public sealed class ApplicationList(Layout layout, DeployedCluster cluster)
{
    private static readonly string[] Reserved = [EndpointFiles.Administrator, "kmsuser"];

    private readonly EndpointFiles _endpoint = new(layout);

    /// <summary>Whether the applications of this cluster can have IAM users.</summary>
    public bool HasKms => new KmsFiles(layout).Read()?.Cluster == cluster.Cluster && _endpoint.Exist;

    public static bool IsReserved(string name) => Reserved.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the applications, ordered by name. IAM users of people are left out: see <see cref="IsPerson"/>.</summary>
    /// <param name="records">Null if the cluster has no KMS.</param>
    public static Application[] FromUsers(IReadOnlyList<WireUser> users, RecordSet? records)
    {
        var identities = records?.Identities();
        var iamUsers = (identities?.Users ?? [])
            .Where(user => user.Account == identities!.Accounts[0])
            .ToDictionary(user => user.Name, StringComparer.OrdinalIgnoreCase);
        List<Application> all = [];
        foreach (var user in users.Where(user => user.Role == (ulong)Role.CryptoUser))
        {
            iamUsers.Remove(user.Name, out var iamUser); // This leaves the IAM users that have no crypto-user.
            all.Add(new(user.Name, user, iamUser));
        }

        var names = users.Select(user => user.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var kmsOnlyUsers = iamUsers.Values.Where(user => !IsPerson(user, names, records!));
        all.AddRange(kmsOnlyUsers.Select(user => new Application(user.Name, CryptoUser: null, user)));
        return [.. all.Where(application => !IsReserved(application.Name)).OrderBy(application => application.Name, StringComparer.OrdinalIgnoreCase)];
    }

    public static Application? Find(Application[] all, string name) =>
        Array.Find(all, application => application.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the records with the changes of all machines. Null if the cluster has no KMS.</summary>
    public RecordSet? ReadRecords() => HasKms ? _endpoint.Records.ReadNewest() : null;

    public async Task<IReadOnlyList<WireUser>> ListUsersAsync(CancellationToken cancel)
    {
        await using var client = await new ClusterControl(layout).ConnectAsync(cluster, cancel);
        return await client.ListUsersAsync(cancel);
    }

    internal User? FindIamUser(string name) => ReadRecords()?.Identities() is { } identities ? ApplicationPolicy.FindUser(identities, name) : null;

    /// <summary>Whether an admin or an auditor has this name.</summary>
    public async Task<bool> HasPersonAsync(string name, CancellationToken cancel) =>
        (await ListUsersAsync(cancel)).Any(user => user.Name == name && user.Role != (ulong)Role.CryptoUser);

    /// <summary>Returns null if the application was never revoked or deleted.</summary>
    /// <remarks>Also returns null without a KMS, because the mark is stored in the KMS's records.</remarks>
    public RevocationMark? FindRevocation(string name) => ReadRecords() is { } records ? RevocationMark.Read(records, name) : null;

    internal void ChangeRecords(Func<RecordSet, RecordSet> change)
    {
        if (HasKms)
        {
            _endpoint.Records.Change(change);
        }
    }

    public async Task<Application[]> ListAsync(CancellationToken cancel) => FromUsers(await ListUsersAsync(cancel), ReadRecords());

    public async Task<Application> RequireAsync(string name, CancellationToken cancel) => Find(await ListAsync(cancel), name) ?? throw NotFoundError(name);

    /// <summary>Returns the error for a name that is not an application. It says what the name is instead.</summary>
    public RefusalException NotFoundError(string name)
    {
        User[] ReadUsers() => _endpoint.Identities.Read().Record.Users;
        bool IsInFirstAccount() => ApplicationPolicy.FindUser(_endpoint.Identities.Read().Record, name) is not null;
        if (IsReserved(name) || (HasKms && IsInFirstAccount()))
        {
            return new($"{name} is not an application, but a person or a user of Strongroom itself.", "Use `strongroom user` or `strongroom iam` for it.");
        }

        if (HasKms && Array.Find(ReadUsers(), user => user.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } other)
        {
            return new(
                $"{other.Name} is a user of the account {other.Account}, but applications belong to the first account.",
                "End its credentials with `strongroom iam access-key delete`, `strongroom vault token delete` and `strongroom kmip client revoke`."
            );
        }

        return new($"There is no application {Printable.Text(name)}. To list them, run:", OwnCommand.In(layout, "app list"));
    }

    // For an IAM user without a crypto-user. A cluster user of the same name is therefore an admin or an auditor.
    private static bool IsPerson(User user, HashSet<string> clusterUsers, RecordSet records)
    {
        var hasAppPolicy = user.Policies.Any(policy => policy.Name == ApplicationPolicy.Name);
        return !hasAppPolicy && (clusterUsers.Contains(user.Name) || ConsoleAccess.HasPassword(records, user.Id));
    }
}
