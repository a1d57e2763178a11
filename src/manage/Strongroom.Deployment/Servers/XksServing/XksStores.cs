using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Xks;

namespace Strongroom.Deployment.Servers.XksServing;

/// <summary>The key stores of the XKS proxy, and their credentials. A key store is identified by its URI path.</summary>
public sealed partial class XksStores(Layout layout, TimeProvider time)
{
    private const string PathEnd = "/kms/xks/v1";
    private static readonly TimeSpan ReachWithin = TimeSpan.FromSeconds(2);

    private DeploymentRecords Records => new EndpointFiles(layout).Records;

    public static string PathOf(string prefix) =>
        prefix switch
        {
            "" => PathEnd,
            _ when PrefixPattern().IsMatch(prefix) => $"/{prefix}{PathEnd}",
            _ => throw new RefusalException($"'{prefix}' is not a valid prefix: it can have at most 100 letters, digits, - and _."),
        };

    /// <summary>Returns the settings of this machine's proxy, and the key stores of all machines.</summary>
    public (XksRecord Proxy, XksStore[] Stores) Read() =>
        (RequireProxy(), [.. Records.ReadNewest().All(XksStore.Kind).OrderBy(store => store.Path, StringComparer.Ordinal)]);

    /// <summary>Adds a key store, or changes the keys and callers of an existing one. An empty list keeps the old values.</summary>
    public XksStore Add(string path, string[] keys, string[] principals)
    {
        RequireProxy();
        var changed = Records.Change(all =>
        {
            var stores = StoresAt(all, path) is [_, ..] existing ? existing : [new XksStore(path, [], [], [], Records.Machine)];
            var updated = stores.Select(store => WithKeysAndCallers(store, keys, principals));
            return updated.Aggregate(all, (records, store) => records.With(XksStore.Kind, store));
        });
        return StoresAt(changed, path)[0];
    }

    /// <summary>Warns of each key that the proxy's user lacks. A missing key is not an error, because a script may
    /// create it later. A failed check is not an error either, because the HSMs may be sealed.</summary>
    public async Task WarnOfMissingKeysAsync(string[] keys, IProgress<ProgressReport> progress, CancellationToken cancel)
    {
        if (keys is [])
        {
            return;
        }

        var proxy = RequireProxy();
        var clusters = new ClusterControl(layout);
        try
        {
            var options = await clusters.ClientOptionsAsync(clusters.Find(proxy.Cluster), cancel);
            options = options with { ReachWithin = ReachWithin, StopsWhenCertificateIsRefused = true };
            await using var login = XksLogin.Create(XksSetup.FileOf(layout), proxy, options);
            foreach (var key in keys.Distinct())
            {
                if (await login.FindAsync(key, cancel) is [])
                {
                    progress.Warning(
                        $"{proxy.User} has no key {key} in {proxy.Cluster}, so AWS can't use it yet. To create the key, run this as {proxy.User}:\n"
                            + $"cloudhsm-cli key generate-symmetric aes --label {key} --key-length-bytes 32 --attributes encrypt=true decrypt=true"
                    );
                }
            }
        }
        catch (Exception unknown) when (unknown is RefusalException or HsmRefusedException or HsmUnreachableException or HsmNotTrustedException or IOException)
        {
            progress.Note($"Cannot check whether the keys exist: {unknown.Message}");
        }
    }

    public void Remove(string path) => Change(path, (all, _) => all.Without(XksStore.Kind, store => store.Path == path));

    public XksCredential AddCredential(string path)
    {
        var added = NewCredential();
        Change(path, (all, stores) =>
        {
            var store = Array.Find(stores, candidate => candidate.Machine == Records.Machine) ?? stores[0];
            return all.With(XksStore.Kind, store with { Credentials = [.. store.Credentials, added] });
        });
        return added;
    }

    public XksStore RemoveCredential(string path, string id)
    {
        XksStore? changed = null;
        Change(path, (all, stores) =>
        {
            var owners = Array.FindAll(stores, store => store.Credentials.Any(credential => credential.AccessKeyId == id));
            if (owners is [])
            {
                throw new RefusalException($"{path} has no credential {id}.");
            }

            foreach (var store in owners)
            {
                changed = store with { Credentials = [.. store.Credentials.Where(credential => credential.AccessKeyId != id)] };
                all = all.With(XksStore.Kind, changed);
            }

            return all;
        });
        return changed!;
    }

    /// <summary>Returns the key store with other keys or callers. If it has no credential, it gets one.</summary>
    internal XksStore WithKeysAndCallers(XksStore store, string[] keys, string[] principals)
    {
        if (keys.FirstOrDefault(key => !LabelPattern().IsMatch(key)) is { } invalidLabel)
        {
            throw new RefusalException(
                $"AWS can't ask for a key with the label '{invalidLabel}': it takes 1 to 128 letters, digits, -, _ and dots.",
                "cloudhsm-cli key set-attribute gives the key another label."
            );
        }

        var changed = store with
        {
            Keys = keys.Length > 0 ? keys : store.Keys,
            Principals = principals.Length > 0 ? principals : store.Principals,
            Credentials = store.Credentials.Length > 0 ? store.Credentials : [NewCredential()],
        };
        return changed.Keys.Length > 0 ? changed : throw new RefusalException("A key store needs a key: --hsm-key LABEL.");
    }

    // There are several only if several machines have each imported a key store at this path.
    private static XksStore[] StoresAt(RecordSet all, string path) => [.. all.All(XksStore.Kind).Where(store => store.Path == path)];

    private void Change(string path, Func<RecordSet, XksStore[], RecordSet> change)
    {
        RequireProxy();
        Records.Change(all =>
        {
            var stores = StoresAt(all, path);
            return stores is [] ? throw new RefusalException($"There is no key store at {path}.") : change(all, stores);
        });
    }

    private XksRecord RequireProxy() =>
        XksSetup.FileOf(layout).Read()
        ?? throw new RefusalException($"{layout.Root} serves no external key stores yet.", OwnCommand.In(layout, "xks enable --help"));

    private XksCredential NewCredential() =>
        new(
            RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", 24),
            RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 43),
            time.GetUtcNow()
        );

    [GeneratedRegex(@"\A[a-zA-Z0-9_.-]{1,128}\z")]
    private static partial Regex LabelPattern();

    [GeneratedRegex(@"\A[a-zA-Z0-9_-]{1,100}\z")]
    private static partial Regex PrefixPattern();
}
