using Strongroom.Audit;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Pkcs11;

namespace Strongroom.Simulation.Acts;

/// <summary>Changes of users, access keys, the quorum and the cluster's settings. A user's state is its password.</summary>
internal static class UserActs
{
    public const string Retention = $"{Model.Cluster}/kms-retention",
        ShortRetention = "2d";

    private const string Users = $"{Model.Cluster}/users",
        AccessKeys = $"{Model.Iam}/access-keys";

    public static Act[] All =>
        [
            new("create-user", 10, 30, (site, _) => site.Model.Facts.In(Users).Length < 2 ? Create(site, site.Model.NewName("user")) : null)
            {
                NeedsApprovals = true,
            },
            new("change-password", 8, 30, (site, number) => Act.On(site.Model.Facts.In(Users), number, user => ChangePassword(site, user)))
            {
                NeedsApprovals = true,
            },
            new("delete-user", 8, 30, (site, number) => Act.On(site.Model.Facts.In(Users), number, user => Delete(site, user))) { NeedsApprovals = true },
            new("set-quorum", 4, 50, (site, number) => SetQuorum(site, 2 + ((ulong)number % 2))) { NeedsApprovals = true },
            new("set-retention", 4, 30, (site, number) => SetRetention(site, number % 2 == 0 ? ShortRetention : "30d")) { NeedsApprovals = true },
            new("create-access-key", 8, 5, (site, _) => site.Model.Facts.In(AccessKeys).Length < 2 ? CreateAccessKey(site) : null),
            new("delete-access-key", 8, 5, (site, number) => Act.On(site.Model.Facts.In(AccessKeys), number, key => DeleteAccessKey(site, key))),
        ];

    public static async Task CheckAsync(Site site)
    {
        var (model, client) = (site.Model, site.Programs.Owner.Client);
        string[] users =
        [
            .. (await client.ListUsersAsync()).Where(user => user.Name.StartsWith("user", StringComparison.Ordinal)).Select(user => $"{Users}/{user.Name}"),
        ];
        foreach (var user in model.Facts.In(Users).Union(users))
        {
            await model.TryAsync(user, password => LogsInAsync(site.Programs.Visitor, Path.GetFileName(user), password));
            BrokenRuleException.ThrowIf(users.Contains(user) && model.Is(user, Facts.Absent), "something exists that was deleted or never allowed", user);
        }

        model.See(Admins.Quorum, $"{(await client.GetQuorumSettingsAsync()).Cluster}");
        model.See(Retention, (await client.ListSettingsAsync()).Single(setting => setting.Name == Path.GetFileName(Retention)).Value);
        site.Copies.ForEach(copy => copy.HadShortRetention |= model.Is(Retention, ShortRetention));

        var identities = new EndpointFiles(site.Layout).Identities;
        var listed = identities.Read().Record.FindUser(site.Aws.Account, AwsPrograms.Employee).Keys;
        model.SeeAll(AccessKeys, listed.ToDictionary(key => key.Id, _ => Model.Present));
        foreach (var key in site.Aws.EmployeeKeys.TakeLast(2))
        {
            model.See(
                $"{AccessKeys}/{key.Id}",
                await site.Aws.TryAsync(key, "ListKeys", new(), "UnrecognizedClientException") is null ? Facts.Absent : Model.Present
            );
        }
    }

    private static Plan Create(Site site, string name) =>
        new($"create {name}", cancel =>
            site.Admins.ChangeAsync(Of(ApprovedOperation.CreateUser, name), admin =>
                admin.CreateUserAsync(name, Wire.Role.CryptoUser, "password"u8.ToArray(), cancel)
            )
        )
        {
            Change = ($"{Users}/{name}", "password"),
            Logs = AuditOperation.CreateUser,
        };

    private static Plan ChangePassword(Site site, string user)
    {
        var (change, password) = (Of(ApprovedOperation.ChangePassword, user), site.Model.NewName("password"));
        var old = site.Model.Facts[user].First();
        return new($"change the password of {user}", cancel =>
            site.Admins.ChangeAsync(change, admin => admin.ChangePasswordAsync(change.Target, Wire.Role.CryptoUser, Encoding.UTF8.GetBytes(password), cancel))
        )
        {
            Change = (user, password),
            Logs = AuditOperation.ChangePassword,
            CheckAsync = async () =>
                BrokenRuleException.ThrowIf(await LogsInAsync(site.Programs.Visitor, change.Target, old), "an old password still works", user),
        };
    }

    private static Plan Delete(Site site, string user) =>
        new($"delete {user}", cancel =>
            site.Admins.ChangeAsync(Of(ApprovedOperation.DeleteUser, user), admin =>
                admin.DeleteUserAsync(Path.GetFileName(user), Wire.Role.CryptoUser, cancel)
            )
        )
        {
            Change = (user, Facts.Absent),
            Logs = AuditOperation.DeleteUser,
        };

    // The quorum for changes of the quorum limits the others.
    private static Plan SetQuorum(Site site, ulong admins) => new($"require {admins} admins", async cancel =>
        {
            await site.Admins.ChangeAsync(QuorumService.Quorum, admin => admin.SetQuorumValueAsync(QuorumService.Quorum, 3, cancel));
            await site.Admins.ChangeAsync(QuorumService.Quorum, admin => admin.SetQuorumValueAsync(QuorumService.Cluster, admins, cancel));
        }) { Change = (Admins.Quorum, $"{admins}"), Logs = AuditOperation.SetQuorum };

    private static Plan SetRetention(Site site, string time) =>
        new($"set {Retention} to {time}", cancel =>
            site.Admins.ChangeAsync(QuorumService.Cluster, admin => admin.ChangeSettingsAsync([new(Path.GetFileName(Retention), time)], cancel))
        )
        {
            Change = (Retention, time),
            Logs = AuditOperation.ChangeSetting,
        };

    private static Plan CreateAccessKey(Site site)
    {
        var key = UniqueId.NewAccessKey(DateTimeOffset.UtcNow) with { Id = site.Model.NewName("AKIA").PadRight(20, 'X') };
        site.Aws.EmployeeKeys.Add(key);
        return new($"create {key}", cancel =>
            Task.Run(() => site.Aws.ChangeIdentities(record => record.WithKey(record.FindUser(site.Aws.Account, AwsPrograms.Employee), key)), cancel)
        )
        {
            Change = ($"{AccessKeys}/{key.Id}", Model.Present),
        };
    }

    private static Plan DeleteAccessKey(Site site, string key) =>
        new($"delete {key}", cancel => Task.Run(() => site.Aws.ChangeIdentities(record => record.WithoutKey(Path.GetFileName(key))), cancel))
        {
            Change = (key, Facts.Absent),
        };

    private static ApprovedChange Of(ApprovedOperation operation, string user) => new(operation, Path.GetFileName(user), Wire.Role.CryptoUser);

    private static async Task<bool> LogsInAsync(HsmClient client, string user, string password)
    {
        try
        {
            await client.LoginAsync(UserType.User, user, Encoding.UTF8.GetBytes(password));
            await client.LogoutAsync();
            return true;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.PinIncorrect)
        {
            return false;
        }
    }
}
