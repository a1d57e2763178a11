using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Endpoint;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Serving;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Wire;
using Strongroom.Xks;

namespace Strongroom.AdminCli.Xks;

// The subcommands that manage the proxy's key stores and their credentials.
internal static partial class XksCommand
{
    private static Task<int> AddStore(ParseResult parsed, CancellationToken cancel)
    {
        var path = PathOf(parsed);
        var store = Change(parsed, record =>
        {
            var old = Array.Find(record.Stores, store => store.Path == path);
            var changed = With(old ?? new XksStore(path, [], [], []), parsed.GetValue(Keys) ?? [], parsed.GetValue(Principals) ?? []);
            return old is null ? [.. record.Stores, changed] : [.. record.Stores.Select(store => store == old ? changed : store)];
        })
            .Stores.Single(store => store.Path == path);
        Show(path, store.Credentials[^1]);
        return Task.FromResult(0);
    }

    /// <summary>
    /// Returns a key store with other keys or callers. If an option is not given, the old values stay. A key store without credentials gets a new one.
    /// </summary>
    internal static XksStore With(XksStore store, string[] keys, string[] principals)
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

    private static Task<int> RemoveStore(ParseResult parsed, CancellationToken cancel)
    {
        var path = PathOf(parsed);
        ChangeStore(parsed, path, _ => null);
        Screen.Done($"{path} is not served any more");
        return Task.FromResult(0);
    }

    private static Task<int> AddCredential(ParseResult parsed, CancellationToken cancel)
    {
        var (path, made) = (PathOf(parsed), NewCredential());
        ChangeCredentials(parsed, path, all => [.. all, made]);
        Show(path, made);
        return Task.FromResult(0);
    }

    private static Task<int> RemoveCredential(ParseResult parsed, CancellationToken cancel)
    {
        var (path, id) = (PathOf(parsed), parsed.GetValue(AccessKeyId)!);
        var changed = ChangeCredentials(parsed, path, all =>
            all.Any(credential => credential.AccessKeyId == id)
                ? [.. all.Where(credential => credential.AccessKeyId != id)]
                : throw new RefusalException($"{path} has no credential {id}.")
        );
        Screen.Done($"{path} no longer accepts {id}");
        if (Find(changed, path).Credentials.Length == 0)
        {
            Screen.Warning(
                "It was the last one: nothing that is encrypted under this key store can be read until AWS has another, from `strongroom xks add-credential`."
            );
        }

        return Task.FromResult(0);
    }

    private static Task<int> List(ParseResult parsed, CancellationToken cancel)
    {
        var record = FileOf(parsed.Layout()).Read() ?? throw NotServed(parsed.Layout());
        string[] headings = ["path", "credentials", "keys", "callers"];
        Cell[][] stores =
        [
            .. record.Stores.Select(store =>
                new Cell[]
                {
                    store.Path,
                    Cell.List(store.Credentials.Select(credential => credential.AccessKeyId), " "),
                    Cell.List(store.Keys, " "),
                    store.Principals.Length == 0 ? "all" : Cell.List(store.Principals, " "),
                }
            ),
        ];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Results.Print(
                new JsonObject
                {
                    ["url"] = $"https://{record.Listens}",
                    ["cluster"] = record.Cluster,
                    ["user"] = record.User,
                    ["stores"] = Results.ToJson(headings, stores),
                }
            );
        }
        else
        {
            Screen.Line($"https://{record.Listens}, keys of {record.User} in {record.Cluster}");
            Screen.Table(headings, stores);
        }

        return Task.FromResult(0);
    }

    private static XksRecord ChangeCredentials(ParseResult parsed, string path, Func<XksCredential[], XksCredential[]> change) =>
        ChangeStore(parsed, path, store => store with { Credentials = change(store.Credentials) });

    // If the function returns null, the key store is removed.
    private static XksRecord ChangeStore(ParseResult parsed, string path, Func<XksStore, XksStore?> change) => Change(parsed, record =>
        {
            var old = Find(record, path);
            return [.. record.Stores.Select(store => store == old ? change(old) : store).OfType<XksStore>()];
        });

    private static XksRecord Change(ParseResult parsed, Func<XksRecord, XksStore[]> change) =>
        FileOf(parsed.Layout()).Change(old => old is null ? throw NotServed(parsed.Layout()) : old with { Stores = change(old) });

    private static XksStore Find(XksRecord record, string path) =>
        Array.Find(record.Stores, store => store.Path == path) ?? throw new RefusalException($"There is no key store at {path}.");

    private static string PathOf(ParseResult parsed) =>
        parsed.GetValue(Prefix)! switch
        {
            "" => PathEnd,
            var prefix when PrefixPattern().IsMatch(prefix) => $"/{prefix}{PathEnd}",
            var prefix => throw new RefusalException($"'{prefix}' is not a valid prefix: it can have at most 100 letters, digits, - and _."),
        };

    private static XksCredential NewCredential() =>
        new(
            RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", 24),
            RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", 43),
            TimeProvider.System.GetUtcNow()
        );

    // AWS's console accepts this JSON. Its members are also parameters of `aws kms create-custom-key-store`.
    private static void Show(string path, XksCredential credential) =>
        Screen.Line(
            new JsonObject
            {
                ["XksProxyUriPath"] = path,
                ["XksProxyAuthenticationCredential"] = new JsonObject { ["AccessKeyId"] = credential.AccessKeyId, ["RawSecretAccessKey"] = credential.Secret },
            }.ToJsonString(new JsonSerializerOptions { WriteIndented = true })
        );
}
