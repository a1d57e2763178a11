using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Strongroom.Deployment.Reporting;
using Strongroom.Xks;

namespace Strongroom.Deployment.Servers;

/// <summary>The key stores of the XKS proxy, and their credentials. A key store is identified by its URI path.</summary>
public sealed partial class XksStores(Layout layout, TimeProvider time)
{
    private const string PathEnd = "/kms/xks/v1";
    private readonly XksFile _file = XksSetup.FileOf(layout);

    public static string PathOf(string prefix) =>
        prefix switch
        {
            "" => PathEnd,
            _ when PrefixPattern().IsMatch(prefix) => $"/{prefix}{PathEnd}",
            _ => throw new RefusalException($"'{prefix}' is not a valid prefix: it can have at most 100 letters, digits, - and _."),
        };

    public XksRecord Read() => _file.Read() ?? throw NotServed();

    /// <summary>Adds a key store, or changes the keys and callers of an existing one. An empty list keeps the old values.</summary>
    public XksStore Add(string path, string[] keys, string[] principals) =>
        Change(record =>
        {
            var old = Array.Find(record.Stores, store => store.Path == path);
            var changed = With(old ?? new XksStore(path, [], [], []), keys, principals);
            return old is null ? [.. record.Stores, changed] : [.. record.Stores.Select(store => store == old ? changed : store)];
        })
            .Stores.Single(store => store.Path == path);

    public void Remove(string path) => ChangeStore(path, _ => null);

    public XksCredential AddCredential(string path) => ChangeCredentials(path, all => [.. all, NewCredential()]).Credentials[^1];

    public XksStore RemoveCredential(string path, string id) =>
        ChangeCredentials(path, all =>
            all.Any(credential => credential.AccessKeyId == id)
                ? [.. all.Where(credential => credential.AccessKeyId != id)]
                : throw new RefusalException($"{path} has no credential {id}.")
        );

    /// <summary>
    /// Returns a key store with other keys or callers. A key store without credentials gets a new one.
    /// </summary>
    internal XksStore With(XksStore store, string[] keys, string[] principals)
    {
        if (keys.FirstOrDefault(key => !LabelPattern().IsMatch(key)) is { } foreign)
        {
            throw new RefusalException(
                $"AWS can't ask for a key with the label '{foreign}': it takes 1 to 128 letters, digits, -, _ and dots.",
                "cloudhsm-cli key set-attribute gives the key another label."
            );
        }

        var changed = store with
        {
            Keys = keys.Length > 0 ? keys : store.Keys,
            Principals = principals.Length > 0 ? principals : store.Principals,
            Credentials = store.Credentials.Length > 0 ? store.Credentials : [NewCredential()],
        };
        return changed.Keys.Length > 0 ? changed : throw new RefusalException("A key store needs a key: --key LABEL.");
    }

    private XksStore ChangeCredentials(string path, Func<XksCredential[], XksCredential[]> change) =>
        Find(ChangeStore(path, store => store with { Credentials = change(store.Credentials) }), path);

    // If the function returns null, the key store is removed.
    private XksRecord ChangeStore(string path, Func<XksStore, XksStore?> change) =>
        Change(record =>
        {
            var old = Find(record, path);
            return [.. record.Stores.Select(store => store == old ? change(old) : store).OfType<XksStore>()];
        });

    private XksRecord Change(Func<XksRecord, XksStore[]> change) => _file.Change(old => old is null ? throw NotServed() : old with { Stores = change(old) });

    private static XksStore Find(XksRecord record, string path) =>
        Array.Find(record.Stores, store => store.Path == path) ?? throw new RefusalException($"There is no key store at {path}.");

    private XksCredential NewCredential() =>
        new(
            RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", 24),
            RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 43),
            time.GetUtcNow()
        );

    private RefusalException NotServed() => new($"{layout.Root} serves no external key stores yet.", OwnCommand.In(layout, "xks serve --help"));

    [GeneratedRegex(@"\A[a-zA-Z0-9_.-]{1,128}\z")]
    private static partial Regex LabelPattern();

    [GeneratedRegex(@"\A[a-zA-Z0-9_-]{1,100}\z")]
    private static partial Regex PrefixPattern();
}
