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
        await records.LookAsync();
        var clients = ClientsOf(request.UserId);
        while (request.RevokesClients && ClientsOf(request.UserId) is [_, ..] left)
        {
            await records.ChangeInTurnAsync(ClientManagement.Turn, set => Revoke(set, left.Take(ClientsAtOnce), request.UserId), cancel);
        }

        if (!request.ListsKeys || users.FindCaller(request.UserId) is not { } caller)
        {
            return new(clients, []);
        }

        var keys = await Task.Factory.StartNew(() => ListKeys(request, caller, users, cancel), cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        return new(clients, keys);
    }

    private static bool Revoke(ChangeSet set, IEnumerable<KmipClient> clients, string userId)
    {
        foreach (var client in clients.Where(client => set.KmipClient(client.Path)?.UserId == userId))
        {
            set.Delete(client.Path);
        }

        return true;
    }

    private KmipClient[] ClientsOf(string userId) =>
        [.. records.State.Kmip.Clients.Where(client => client.UserId == userId).OrderBy(client => client.Name, StringComparer.Ordinal)];

    private UsableKey[] ListKeys(UserRequest request, Caller caller, UserCalls users, CancellationToken cancel)
    {
        var state = records.State;
        var ofClients = ClientsOf(request.UserId).SelectMany(client => state.Kmip.KeysOf(client.Place).Append(client.Key)).ToHashSet();
        List<UsableKey> usable = [];
        foreach (var region in state.Keys.GroupBy(key => key.Record.Region))
        {
            var call = users.Begin(caller, "", [], new CallOrigin("", IsSecure: true, region.Key));
            foreach (var view in region.Select(key => KeyView.Of(state, state.Now(key))))
            {
                cancel.ThrowIfCancellationRequested();
                var permissions = new KeyPermissions(call, access, view);
                var byClients = ofClients.Contains(view.Key.Record.Id) ? permissions.OfKmipClients(state.Kmip) : [];
                var own = Partitions.Shown(caller.Arn, region.Key);
                KeyPermission[] found = [.. permissions.OfUse(caller, isAnySession: false), .. byClients.Where(one => one.Principal == own)];
                if (found is [])
                {
                    continue;
                }

                var searches = request.FindsOtherUsers && usable.Count < MaxSearchedKeys;
                usable.Add(Show(view, found) with { HasOtherUsers = searches ? HasOtherUsers(call, view, permissions) : null });
            }
        }

        return [.. usable.OrderBy(key => key.Aliases.FirstOrDefault() ?? key.Arn, StringComparer.Ordinal)];
    }

    private UsableKey Show(KeyView view, KeyPermission[] permissions) =>
        new(
            view.Key.Arn,
            [.. view.Aliases],
            KeyStates.Of(view.Key.Record, records.State.IsAvailable(view.Key.Record)).ToString(),
            [.. permissions.Select(one => one.Operation).Distinct()],
            [.. permissions.Select(one => one.Through).Distinct()],
            string.Join("; ", permissions.Select(one => one.Conditions).Where(words => words.Length > 0).Distinct())
        );

    private bool HasOtherUsers(AwsCall call, KeyView view, KeyPermissions permissions)
    {
        var own = Partitions.Shown(call.Caller.Arn, call.Region);
        return permissions.OfKmipClients(records.State.Kmip).Any(one => one.Principal != own)
            || permissions.OfOtherAccounts().Any(one => one.Principal != own && OperationRule.Of(one.Operation).Usage is not null)
            || call.Rights.CallersOf(view.Key.Record.Account, permissions.Named)
                .Where(other => other.Caller.PrincipalId != call.Caller.PrincipalId)
                .Any(other => permissions.OfUse(other.Caller, other.IsAnySession).Any() && !permissions.Administers(other.Caller, other.IsAnySession));
    }
}
