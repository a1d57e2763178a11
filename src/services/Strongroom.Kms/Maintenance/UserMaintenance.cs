using Strongroom.Aws.Policies;
using Strongroom.Kms.Access;
using Strongroom.Kms.Kmip;

namespace Strongroom.Kms.Maintenance;

/// <summary>Carries out a <see cref="UserRequest"/>. <see cref="KeyAccess"/> decides which keys the user may use.</summary>
internal sealed class UserMaintenance(RecordStore records, KeyAccess access)
{
    // A transaction of etcd has at most 128 operations.
    private const int ClientsAtOnce = 50;

    // The search for a key's other users asks for each user and role of the account.
    private const int MaxSearchedKeys = 200;

    public async Task<UserReport> AnswerAsync(UserRequest request, UserCalls users, CancellationToken cancel)
    {
        await records.ReadNewestAsync();
        var clients = ClientsOf(request.UserId); // The report lists the clients from before the revocation.
        while (request.RevokesClients && ClientsOf(request.UserId) is [_, ..] remaining)
        {
            await records.ChangeUnderLockAsync(ClientManagement.LockName, set => Revoke(set, remaining.Take(ClientsAtOnce), request.UserId), cancel);
        }

        var viewer = BeginViewerCall(request.Viewer?.Origin.Region, request, users);
        clients = IsAllowed(viewer, "kms:ListKmipClients") ? clients : [];
        if (!request.ListsKeys || users.FindCaller(request.UserId) is not { } caller)
        {
            return new(clients, []);
        }

        return await KeyAccessReport.RunUnderLockAsync(() => ListKeys(request, caller, clients, users, cancel), cancel);
    }

    /// <summary>Returns the first aliases of an account that have this name, or begin with it and a slash.</summary>
    public async Task<string[]> FindAliasesAsync(string account, string name)
    {
        await records.ReadNewestAsync();
        bool IsBelow(string alias) => alias == name || alias.StartsWith($"{name}/", StringComparison.Ordinal);
        return [.. records.State.ListAliasNames(account).Where(IsBelow).Distinct().Order(StringComparer.Ordinal).Take(MaxSearchedKeys)];
    }

    // Returns an empty call with the console user's rights. Null if the deployment's owner asks, who sees everything.
    private static AwsCall? BeginViewerCall(string? region, UserRequest request, UserCalls users) =>
        request.Viewer is { } viewer ? users.CreateCall(viewer.Caller, operation: "", [], viewer.Origin with { Region = region! }) : null;

    private static bool IsAllowed(AwsCall? viewer, string action) => viewer is null || viewer.Rights.ForOtherResource().Decide(action, "*") == Decision.Allowed;

    private static void Revoke(ChangeSet set, IEnumerable<KmipClient> clients, string userId)
    {
        foreach (var client in clients.Where(client => set.KmipClient(client.Path)?.UserId == userId))
        {
            set.Delete(client.Path);
        }
    }

    private KmipClient[] ClientsOf(string userId) =>
        [.. records.State.Kmip.Clients.Where(client => client.UserId == userId).OrderBy(client => client.Name, StringComparer.Ordinal)];

    private UserReport ListKeys(UserRequest request, Caller caller, KmipClient[] clients, UserCalls users, CancellationToken cancel)
    {
        var state = records.State;
        var keysOfClients = clients.SelectMany(client => state.Kmip.KeysOf(client.FullScope).Append(client.Key)).ToHashSet();
        var usable = new List<UsableKey>();
        var hiddenCount = 0;
        foreach (var region in state.Keys.GroupBy(key => key.Record.Region))
        {
            var call = users.CreateCall(caller, operation: "", [], new CallOrigin(Address: "", IsSecure: true, region.Key));
            var viewer = BeginViewerCall(region.Key, request, users);
            var seesAliases = IsAllowed(viewer, "kms:ListAliases");
            var mayUse = access.PrepareUseTest(call, KeyPermissions.KnownKeyFacts | Known.Session);
            foreach (var view in region.Select(key => KeyView.Of(state, state.WithoutExpired(key))))
            {
                cancel.ThrowIfCancellationRequested();
                var isUsedByKmipClients = keysOfClients.Contains(view.Key.Record.Id);
                if (!isUsedByKmipClients && !mayUse(view))
                {
                    continue;
                }

                var permissions = new KeyPermissions(call, access, view);
                var clientPermissions = isUsedByKmipClients ? permissions.ListForKmipClients(state.Kmip) : [];
                var userArn = Partitions.ToShown(caller.Arn, region.Key);
                KeyPermission[] granted =
                [
                    .. permissions.FindCryptoPermissions(caller, isAnySession: false),
                    .. clientPermissions.Where(entry => entry.Principal == userArn),
                ];
                if (granted is [])
                {
                    continue;
                }

                if (viewer is not null && !MaySeeKey(viewer, view.Key))
                {
                    hiddenCount++;
                    continue;
                }

                var findsOthers = request.FindsOtherUsers && usable.Count < MaxSearchedKeys;
                var shown = Show(seesAliases ? view : view with { Aliases = [] }, granted);
                usable.Add(shown with { HasOtherUsers = findsOthers ? HasOtherUsers(call, view, permissions) : null });
            }
        }

        var sorted = usable.OrderBy(key => key.Aliases.FirstOrDefault() ?? key.Arn, StringComparer.Ordinal);
        return new UserReport(clients, [.. sorted]) { HiddenKeys = hiddenCount };
    }

    private bool MaySeeKey(AwsCall viewer, KnownKey key) =>
        key.Record.Account == viewer.Caller.AccountId && IsAllowed(viewer, "kms:ListKeys") && access.AllowsReport(viewer, key);

    private UsableKey Show(KeyView view, KeyPermission[] permissions) =>
        new(
            view.Key.Arn,
            [.. view.Aliases],
            records.State.StateOf(view.Key.Record).ToString(),
            [.. permissions.Select(entry => entry.Operation).Distinct()],
            [.. permissions.Select(entry => entry.Through).Distinct()],
            string.Join("; ", permissions.Select(entry => entry.Conditions).Where(words => words.Length > 0).Distinct())
        );

    // Whether another KMIP client, account or principal can use the key. The key's administrators don't count.
    private bool HasOtherUsers(AwsCall call, KeyView view, KeyPermissions permissions)
    {
        var userArn = Partitions.ToShown(call.Caller.Arn, call.Region);
        return permissions.ListForKmipClients(records.State.Kmip).Any(entry => entry.Principal != userArn)
            || permissions.ListForOtherAccounts().Any(entry => entry.Principal != userArn && OperationRule.Of(entry.Operation).Usage is not null)
            || call.Rights.CallersOf(view.Key.Record.Account, permissions.NamedPrincipals)
                .Where(other => other.Caller.PrincipalId != call.Caller.PrincipalId)
                .Any(other => IsNonAdminUser(other.Caller, other.IsAnySession));

        bool IsNonAdminUser(Caller other, bool isAnySession) =>
            permissions.FindCryptoPermissions(other, isAnySession).Any() && !permissions.CanChangePolicy(other, isAnySession);
    }
}
