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
/// both before they are set, so an interrupted run can continue with them.
/// </summary>
/// <param name="admin">A client that is logged in as an admin.</param>
/// <param name="approve">Runs a change with the approvals that the cluster's quorum requires.</param>
public sealed class AppCredentials(Layout layout, DeployedCluster cluster, HsmClient admin, Func<ApprovedChange, Func<Task>, Task> approve, TimeProvider time)
{
    private readonly EndpointFiles _endpoint = new(layout);

    private bool HasKms => new KmsFiles(layout).Read()?.Cluster == cluster.Cluster && _endpoint.Exist;

    public Task CreateAsync(string name, string file, CancellationToken cancel) =>
        RunAsync(name, file, overlap: null, password => admin.CreateUserAsync(name, Role.CryptoUser, password, cancel), cancel);

    /// <param name="overlap">How long the present password and access keys stay valid.</param>
    public Task RotateAsync(string name, string file, TimeSpan overlap, CancellationToken cancel) =>
        RunAsync(
            name,
            file,
            overlap,
            password => admin.CallAsync<ReplacePasswordRequest, ReplacePasswordReply>(new(name, password, (ulong)overlap.TotalSeconds), cancel),
            cancel
        );

    private async Task RunAsync(string name, string file, TimeSpan? overlap, Func<byte[], Task> setPassword, CancellationToken cancel)
    {
        var draft = BundleFiles.ReadDraft(file);
        var begun = draft?.Pin?.StartsWith(name + ":", StringComparison.Ordinal) == true ? draft : null;
        var isUser = (await admin.ListUsersAsync(cancel)).Any(user => user.Name == name && user.Role == (ulong)Role.CryptoUser);
        var isSet = begun is not null && isUser && await WorksAsync(begun, cancel);
        if (!isSet)
        {
            Check(name, isUser, isNew: overlap is null);
        }

        var clocks = await MachineClocks.ReadAsync(MachineList.Find(layout), cancel);
        if (clocks.Latest - clocks.Earliest > MachineClocks.MaxSkew)
        {
            throw new RefusalException("The machines' clocks differ, so nothing was changed. Correct the wrong one:", OwnCommand.In(layout, "status"));
        }

        var now = time.GetUtcNow() + clocks.Latest;
        var key = UniqueId.AccessKey(now);

        // An IAM user that an admin has deleted stays deleted.
        var hasKey = HasKms && (overlap is null || ApplicationPolicy.FindUser(_endpoint.Identities.Read().Record, name) is not null);
        var bundle = await Bundle.OfAsync(layout, cluster, cancel) with
        {
            Issued = now,
            Pin = begun?.Pin ?? $"{name}:{RandomPassword.Draw()}",
            AccessKeyId = hasKey ? begun?.AccessKeyId ?? key.Id : null,
            SecretAccessKey = hasKey ? begun?.SecretAccessKey ?? key.Secret : null,
        };
        BundleFiles.WriteDraft(file, bundle);
        try
        {
            var change = overlap is { TotalSeconds: var seconds }
                ? new ApprovedChange(ApprovedOperation.ReplacePassword, $"{name} {(ulong)seconds}", Role.CryptoUser)
                : new ApprovedChange(ApprovedOperation.CreateUser, name, Role.CryptoUser);
            await (isSet ? Task.CompletedTask : approve(change, () => setPassword(Encoding.UTF8.GetBytes(bundle.Pin[(name.Length + 1)..]))));
        }
        catch (Exception refused) when (refused is RefusalException or HsmRefusedException { Rv: Ckr.FunctionRejected or Ckr.ArgumentsBad })
        {
            // The next run would try this password, and wrong passwords lock the application.
            BundleFiles.DeleteDraft(file);
            throw;
        }

        if (bundle.AccessKeyId is { } id)
        {
            try
            {
                AddKey(name, key with { Id = id, Secret = bundle.SecretAccessKey! }, now + (overlap ?? TimeSpan.Zero));
            }
            catch (IdentityException refusal)
            {
                throw new RefusalException(
                    $"The password of {name} is set, but its access key is not. {refusal.Message}",
                    overlap is null ? null : "Finish this soon, because the former password ends after the overlap.",
                    inner: refusal
                );
            }
        }

        BundleFiles.FinishDraft(file);
    }

    private void Check(string name, bool isUser, bool isNew)
    {
        if (isNew && (isUser || (HasKms && ApplicationPolicy.FindUser(_endpoint.Identities.Read().Record, name) is not null)))
        {
            throw new RefusalException($"There is already a user {name}.", "Choose another name. To give it new credentials, use `strongroom app rotate`.");
        }

        if (!isNew && !isUser)
        {
            throw new RefusalException($"There is no crypto-user {name}.", "Create the application with `strongroom app create`.");
        }

        if (
            !isNew
            && HasKms
            && ApplicationPolicy.FindUser(_endpoint.Identities.Read().Record, name) is { Keys.Length: >= User.MaxKeys } full
            && !full.Keys.Any(key => new ReplacedKeys(layout, time).Has(key.Id))
        )
        {
            throw new RefusalException(
                $"{name} already has {User.MaxKeys} access keys, which is the maximum.",
                "Delete the one that is not used with `strongroom iam key delete`."
            );
        }
    }

    private async Task<bool> WorksAsync(Bundle bundle, CancellationToken cancel)
    {
        var pin = bundle.Pin!.Split(':', 2);
        await using var client = await new ClusterControl(layout).ConnectAsync(cluster, cancel);
        try
        {
            await client.LoginAsync(UserType.User, pin[0], Encoding.UTF8.GetBytes(pin[1]), cancel);
            return true;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.PinIncorrect)
        {
            return false;
        }
    }

    // A second replacement ends the overlap of the first, as it does for the password.
    private void AddKey(string name, AccessKey key, DateTimeOffset endOfOthers)
    {
        var replaced = new ReplacedKeys(layout, time);
        var after = _endpoint.Identities.Change(record =>
        {
            record = ApplicationPolicy.FindUser(record, name) is null ? ApplicationPolicy.WithUser(record, name, time.GetUtcNow()) : record;
            var keys = ApplicationPolicy.FindUser(record, name)!.Keys;
            if (keys.Any(other => other.Id == key.Id))
            {
                return record;
            }

            record = keys.Select(other => other.Id).Where(replaced.Has).Aggregate(record, (all, id) => all.WithoutKey(id));
            return record.WithKey(ApplicationPolicy.FindUser(record, name)!, key);
        });
        foreach (var former in ApplicationPolicy.FindUser(after, name)!.Keys.Where(other => other.Id != key.Id))
        {
            replaced.Add(former.Id, endOfOthers);
        }
    }
}
