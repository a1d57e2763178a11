using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Clocks;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Pkcs11;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>
/// Creates and replaces an application's password and access key, and writes them into its <see cref="Bundle"/>. No machine keeps the password. FILE.new has
/// both while they are being set, so an interrupted run can continue with them.
/// </summary>
/// <param name="admin">Null if the application has no crypto-user.</param>
public sealed class AppCredentials(Layout layout, DeployedCluster cluster, AppAdmin? admin, TimeProvider time)
{
    private static readonly TimeSpan NoOverlap = TimeSpan.FromSeconds(1);

    private readonly EndpointFiles _endpoint = new(layout);
    private readonly ApplicationList _list = new(layout, cluster);

    // The IAM user that the first attempt of a rotation found. It may be replaced while the command waits for admins.
    private User? _rotatedUser;

    /// <summary>Whether a new application may use KMS keys that already have its name as their alias.</summary>
    public bool AdoptsKeys { get; init; }

    /// <summary>Whether a rotation may end the overlap of the previous one. Only one former password and access key can be kept.</summary>
    public bool EndsPreviousOverlap { get; init; }

    public Task CreateAsync(string name, string file, CancellationToken cancel) => CreateOrRotateAsync(name, file, overlap: null, cancel);

    /// <param name="overlap">How long the present password and access keys stay valid.</param>
    /// <returns>When the first and the last of the former credentials end.</returns>
    public async Task<(DateTimeOffset First, DateTimeOffset Last)> RotateAsync(string name, string file, TimeSpan overlap, CancellationToken cancel)
    {
        RefuseOverlapDuringRevocation(name, overlap);
        var user = _list.FindIamUser(name);
        _rotatedUser ??= user;
        if (_rotatedUser?.Id != user?.Id)
        {
            throw new RefusalException(
                $"Nothing was changed, because the IAM user of {name} was created or deleted meanwhile.",
                "If the application still needs new credentials, repeat the command."
            );
        }

        // A revocation has left nothing that could stay valid.
        if (_list.FindRevocation(name) is { Stage: RevocationMark.Finished })
        {
            overlap = NoOverlap;
        }

        await CreateOrRotateAsync(name, file, overlap, cancel);

        // The password and the access key can need different approvals, and each overlap begins with its own change.
        var expectedEnd = time.GetUtcNow() + overlap;
        var ends = await ListOverlapEndsAsync(name, cancel);
        return (ends.Append(expectedEnd).Min(), ends.DefaultIfEmpty(expectedEnd).Max());
    }

    /// <summary>Whether a command has stopped after sending a new password. Only the draft, FILE.new, has it.</summary>
    public bool IsHalfDone(string name, string file)
    {
        try
        {
            return admin is not null && BundleFiles.ReadDraft(file)?.User == name;
        }
        catch (Exception error) when (error is RefusalException or IOException or UnauthorizedAccessException)
        {
            // An unreadable draft may belong to this application.
            return true;
        }
    }

    // Creates the application if overlap is null. Otherwise it rotates the credentials.
    private async Task CreateOrRotateAsync(string name, string file, TimeSpan? overlap, CancellationToken cancel)
    {
        if (admin is null && !_list.HasKms)
        {
            throw new RefusalException(
                $"{cluster.Cluster} has no KMS, so its applications need a crypto-user.",
                "Leave out --kms-only, and use no hyphen in the name."
            );
        }

        using var heldLock = BundleFiles.LockDraft(file);
        var hasCryptoUser = (await _list.ListUsersAsync(cancel)).Any(user => user.Name == name && user.Role == (ulong)Role.CryptoUser);
        var iamUser = _list.HasKms ? ApplicationPolicy.FindUser(_endpoint.Identities.Read().Record, name) : null;
        var isNew = overlap is null;
        var (draft, isDraftInEffect) = await FindDraftAsync(name, file, hasCryptoUser, iamUser, cancel);
        if (!isDraftInEffect)
        {
            RequireRoomFor(name, hasCryptoUser, iamUser, isNew);
            await RefuseDuringOverlapAsync(name, overlap, cancel);
        }

        if (isNew && iamUser is null)
        {
            await RequireUnclaimedNameAsync(name, cancel);
        }

        var clocks = await MachineClocks.ReadAsync(MachineList.Find(layout), cancel);
        if (clocks.Latest - clocks.Earliest > MachineClocks.MaxSkew)
        {
            throw new RefusalException("The machines' clocks differ, so nothing was changed. Correct the wrong one:", OwnCommand.In(layout, "status"));
        }

        var now = time.GetUtcNow() + clocks.Latest; // Corrects this clock to the upper median of all machines' clocks.
        var newKey = UniqueId.NewAccessKey(now);

        // An IAM user that an admin has deleted stays deleted.
        var needsAccessKey = _list.HasKms && (isNew || iamUser is not null);
        var bundle = await Bundle.CreateAsync(layout, cluster, cancel) with
        {
            Issued = now,
            Application = admin is null ? name : null,
            Pin = admin is null ? null : draft?.Pin ?? $"{name}:{RandomPassword.Generate()}",
            AccessKeyId = needsAccessKey ? draft?.AccessKeyId ?? newKey.Id : null,
            SecretAccessKey = needsAccessKey ? draft?.SecretAccessKey ?? newKey.Secret : null,
        };
        if (bundle.Pin is not null && !isDraftInEffect)
        {
            await SetPasswordAsync(name, bundle, overlap, file, cancel);
        }
        else
        {
            BundleFiles.WriteDraft(file, bundle);
        }

        if (bundle.AccessKeyId is { } id)
        {
            try
            {
                // Read the time again, because the password may have waited for its approvals.
                now = time.GetUtcNow() + clocks.Latest;
                AddKey(name, newKey with { Id = id, Secret = bundle.SecretAccessKey! }, overlap, now);
            }
            catch (IdentityException refusal) when (admin is not null)
            {
                BundleFiles.WriteDraft(file, bundle with { FormerPinEnds = await FindFormerPinEndAsync(name, cancel) });
                throw new RefusalException(
                    $"The password of {name} is set, but its access key is not. {refusal.Message}",
                    isNew ? null : "Finish this soon, because the former password ends after the overlap.",
                    inner: refusal
                );
            }
        }

        if (_list.FindRevocation(name) is { IsInForce: true })
        {
            _list.ChangeRecords(all => RevocationMark.Renew(all, name));
        }

        BundleFiles.FinishDraft(file);
    }

    private async Task RequireUnclaimedNameAsync(string name, CancellationToken cancel)
    {
        if (await _list.HasPersonAsync(name, cancel))
        {
            throw new RefusalException(
                $"An admin or an auditor is named {name}, so the application could be mistaken for that person.",
                "Choose another name."
            );
        }

        if (_list.HasKms && !AdoptsKeys)
        {
            await new AppDescription(layout).RequireNoKeysAsync(name, cancel);
        }
    }

    private void RefuseOverlapDuringRevocation(string name, TimeSpan? overlap)
    {
        if (overlap > NoOverlap && _list.FindRevocation(name) is { Stage: RevocationMark.Begun })
        {
            throw new RefusalException(
                $"The revocation of {name} has not finished, so an overlap would keep its leaked credentials working.",
                "Give --overlap 1s, or first finish `strongroom app revoke`."
            );
        }
    }

    private async Task RefuseDuringOverlapAsync(string name, TimeSpan? overlap, CancellationToken cancel)
    {
        if (KeepsPreviousOverlap(overlap))
        {
            RequireEnded(name, await ListOverlapEndsAsync(name, cancel));
        }
    }

    private bool KeepsPreviousOverlap(TimeSpan? overlap) => overlap > NoOverlap && !EndsPreviousOverlap;

    private void RequireEnded(string name, IEnumerable<DateTimeOffset> overlapEnds)
    {
        // Another machine's clock may have set the end.
        var end = overlapEnds.DefaultIfEmpty().Max();
        if (end > time.GetUtcNow() + MachineClocks.MaxSkew)
        {
            throw OverlapNotOver(name, end);
        }
    }

    private static RefusalException OverlapNotOver(string name, DateTimeOffset end) =>
        new(
            $"Nothing was changed, because the former credentials of {name} are valid until {end:u}. Another rotation would end them at once.",
            "If no program uses them any more, add --yes."
        );

    // Returns when each replaced access key ends, and the former password. Without a former password, that is now.
    private async Task<List<DateTimeOffset>> ListOverlapEndsAsync(string name, CancellationToken cancel)
    {
        var ends = ListEndsOfReplacedKeys(_list.FindIamUser(name));
        if (admin is not null && await FindFormerPinEndAsync(name, cancel) is { } seconds)
        {
            ends.Add(seconds == 0 ? time.GetUtcNow() : DateTimeOffset.FromUnixTimeSeconds((long)seconds));
        }

        return ends;
    }

    private List<DateTimeOffset> ListEndsOfReplacedKeys(User? user) =>
        [.. (user?.Keys ?? []).Select(key => ReplacedKeys.EndOf(_list.ReadRecords()!, key.Id)).OfType<DateTimeOffset>()];

    // Returns the draft bundle that an interrupted run has left. IsSet says whether its password is already in effect,
    // or its access key if it has no password.
    // Withdrawn credentials are never used again, because they may have leaked.
    private async Task<(Bundle? Draft, bool IsSet)> FindDraftAsync(string name, string file, bool hasCryptoUser, User? iamUser, CancellationToken cancel)
    {
        var draft = BundleFiles.ReadDraft(file);
        var isSameKind = (draft?.Pin is null) == (admin is null);
        if (draft is null || draft.User != name || !isSameKind || draft.Issued < _list.FindRevocation(name)?.Time)
        {
            return (null, false);
        }

        if (draft.Pin is null)
        {
            return (draft, iamUser?.Keys.Any(key => key.Id == draft.AccessKeyId) == true);
        }

        // A password that does not work may have been set and then withdrawn.
        if (!hasCryptoUser || !await PasswordWorksAsync(draft, cancel))
        {
            BundleFiles.DeleteDraft(file);
            return (null, false);
        }

        // A replaced password still works during the overlap. A later rotation shows as a different end of the overlap.
        var formerPinEnds = draft.FormerPinEnds is null ? null : await FindFormerPinEndAsync(name, cancel);
        var isReplaced = formerPinEnds > 0 && formerPinEnds != draft.FormerPinEnds;
        return isReplaced ? (null, false) : (draft, true);
    }

    // Returns when the former password expires, in Unix seconds, or 0 if there is no former password.
    // Returns null if the HSM's release does not support this call.
    private async Task<ulong?> FindFormerPinEndAsync(string name, CancellationToken cancel)
    {
        try
        {
            return (await admin!.Client.CallAsync<DescribeUserRequest, DescribeUserReply>(new(name, 0, NewOwner: ""), cancel)).FormerPasswordEnds;
        }
        catch (HsmRefusedException refused) when (refused.Rv == Ckr.FunctionNotSupported)
        {
            return null;
        }
    }

    private Task SetPasswordAsync(string name, Bundle bundle, TimeSpan? overlap, string file, CancellationToken cancel)
    {
        var (client, approve) = admin!;
        var password = Encoding.UTF8.GetBytes(bundle.Pin![(name.Length + 1)..]); // The PIN is name:password.
        if (overlap is not { TotalSeconds: var seconds })
        {
            return approve(new ApprovedChange(ApprovedOperation.CreateUser, name, Role.CryptoUser), () =>
                SendAsync(() => client.CreateUserAsync(name, Role.CryptoUser, password, cancel))
            );
        }

        // The HSM repeats the check of the previous overlap in its transaction, because two rotations can pass it at once.
        var request = new ReplacePasswordRequest(name, password, (ulong)seconds)
        {
            Tolerance = KeepsPreviousOverlap(overlap) ? (ulong)MachineClocks.MaxSkew.TotalSeconds : null,
        };
        return approve(new ApprovedChange(ApprovedOperation.ReplacePassword, $"{name} {(ulong)seconds}", Role.CryptoUser), () =>
            SendAsync(() => client.CallAsync<ReplacePasswordRequest, ReplacePasswordReply>(request, cancel))
        );

        // Runs after the admins have approved. The draft bundle is written only now, because the next run tries its
        // password, and wrong passwords lock the application.
        // The checks are repeated, because with a token file nothing else runs after the wait for approval.
        async Task SendAsync(Func<Task> send)
        {
            RefuseOverlapDuringRevocation(name, overlap);
            BundleFiles.RequireUnwritten(file);
            await RefuseDuringOverlapAsync(name, overlap, cancel);
            if (overlap is null && _list.FindIamUser(name) is not null)
            {
                throw AlreadyExists(name);
            }

            if (overlap is null)
            {
                await RequireUnclaimedNameAsync(name, cancel);
            }

            BundleFiles.WriteDraft(file, bundle);
            try
            {
                await send();
            }
            catch (HsmRefusedException refused) when (refused.Reason == RefusalReason.FormerPasswordValid)
            {
                BundleFiles.DeleteDraft(file);
                throw OverlapNotOver(name, (await ListOverlapEndsAsync(name, cancel)).Max());
            }
            catch (HsmRefusedException refused) when (refused.Rv is Ckr.FunctionRejected or Ckr.ArgumentsBad)
            {
                BundleFiles.DeleteDraft(file);
                throw;
            }
        }
    }

    private static RefusalException AlreadyExists(string name) =>
        new(
            $"There is already a user {name}.",
            "Choose another name. To give it new credentials, use `strongroom app rotate`. To begin again, use `strongroom app delete`."
        );

    private void RequireRoomFor(string name, bool hasCryptoUser, User? iamUser, bool isNew)
    {
        if (isNew && (hasCryptoUser || iamUser is not null))
        {
            throw AlreadyExists(name);
        }

        // A replaced key does not count, because AddKey deletes it.
        bool IsCurrent(AccessKey key) => !new ReplacedKeys(layout, time).IsReplaced(key.Id);
        if (iamUser is { Keys.Length: >= User.MaxKeys } && iamUser.Keys.All(IsCurrent))
        {
            throw new RefusalException(
                $"{name} already has {User.MaxKeys} access keys, which is the maximum.",
                "If another command has just added one, repeat this command. Otherwise delete the unused one with `strongroom iam access-key delete`."
            );
        }
    }

    private async Task<bool> PasswordWorksAsync(Bundle bundle, CancellationToken cancel)
    {
        var pin = bundle.Pin!.Split(':', 2);
        await using var client = await new ClusterControl(layout).ConnectAsync(cluster, cancel);
        try
        {
            await client.LoginAsync(UserType.User, pin[0], Encoding.UTF8.GetBytes(pin[1]), cancel);
            return true;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv is Ckr.PinIncorrect or Ckr.PinLocked)
        {
            return false;
        }
    }

    // Adds the key, and schedules the deletion of the user's other keys.
    // Keys that a previous rotation has already replaced are deleted at once.
    private void AddKey(string name, AccessKey key, TimeSpan? overlap, DateTimeOffset now)
    {
        var isNew = overlap is null;
        var replaced = new ReplacedKeys(layout, time);
        var updated = _endpoint.Identities.Change(record =>
        {
            var user = ApplicationPolicy.FindUser(record, name);
            if (user?.Keys.Any(other => other.Id == key.Id) == true)
            {
                return record;
            }

            // Another command may have created or deleted the application meanwhile.
            var exists = user is not null;
            if (isNew == exists)
            {
                throw isNew ? AlreadyExists(name) : _list.NotFoundError(name);
            }

            // Another rotation may have finished since this one's first check.
            if (KeepsPreviousOverlap(overlap))
            {
                RequireEnded(name, ListEndsOfReplacedKeys(user));
            }

            record = user is null ? ApplicationPolicy.WithUser(record, name, time.GetUtcNow()) : ApplicationPolicy.WithPresentPolicy(record, user);
            foreach (var id in (user?.Keys ?? []).Select(other => other.Id).Where(replaced.IsReplaced))
            {
                record = record.WithoutKey(id);
            }

            return record.WithKey(ApplicationPolicy.FindUser(record, name)!, key);
        });
        foreach (var former in ApplicationPolicy.FindUser(updated, name)!.Keys.Where(other => other.Id != key.Id))
        {
            replaced.ScheduleDeletion(former.Id, now + overlap.GetValueOrDefault());
        }
    }
}
