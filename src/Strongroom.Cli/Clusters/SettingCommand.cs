using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.Cli.Quorum;
using Strongroom.Cli.Shell;
using Strongroom.Wire;

namespace Strongroom.Cli.Clusters;

/// <summary>
/// cluster setting: lists and changes the cluster's settings. CloudHSM's tool does not have this command. Each option of `set` has the name
/// of its setting. Settings that are not given keep their values.
/// </summary>
internal static class SettingCommand
{
    private static readonly Option<string?>[] Settings =
    [
        Switch("--pkcs1-decryption", "whether RSA PKCS#1 v1.5 decrypts: its failures tell an attacker of plaintexts, and older applications need it"),
        new("--login-age") { Description = "how long after its password was given a login ends: 30m, 12h, 90d, or off for never", HelpName = "AGE" },
        Switch("--wrap-with-trusted", "whether sensitive keys leave under trusted keys only, so that an application can't take them away"),
        new("--revocation-within")
        {
            Description =
                "how soon what was taken away (a key, a password, a share) is refused by every HSM: 1s to 1d. HSMs also answer for so long while the store is away",
            HelpName = "TIME",
        },
        Switch("--auto-join", "whether HSMs certified under the cluster's roots join and get its keys without the word of an admin"),
        new("--kms-retention")
        {
            Description = "how long copies of the KMS's records are kept: 1d to 3650d. A deleted KMS key can be opened with them for so long",
            HelpName = "TIME",
        },
    ];

    public static IEnumerable<Command> CreateAll(CommandShell shell)
    {
        yield return shell.Define("list", "Show the cluster's settings", ListAsync);
        var set = shell.Define("set", "Change settings of the cluster; the others stay", SetAsync, [.. Settings, ApprovalFile.Option]);
        set.Validators.Add(result =>
        {
            if (!Settings.Any(setting => result.GetResult(setting) is { Implicit: false }))
            {
                result.AddError($"Give at least one of {string.Join(", ", Settings.Select(setting => setting.Name))}");
            }
        });
        yield return set;
    }

    private static async Task<JsonNode> ListAsync(Call call) =>
        await DescribeAsync(await call.LoggedInAsync().ConfigureAwait(false), call.Cancel).ConfigureAwait(false);

    private static async Task<JsonNode> SetAsync(Call call)
    {
        WireSetting[] changes =
        [
            .. Settings.Where(setting => call.Get(setting) is not null).Select(setting => new WireSetting(setting.Name[2..], call.Get(setting)!)),
        ];
        var cluster = await call.LoggedInAsync().ConfigureAwait(false);
        await ApprovalFile.ShowAsync(call, cluster).ConfigureAwait(false);
        await cluster.Client.ChangeSettingsAsync(changes, call.Cancel).ConfigureAwait(false);
        return await DescribeAsync(cluster, call.Cancel).ConfigureAwait(false);
    }

    private static async Task<JsonNode> DescribeAsync(ClusterLink cluster, CancellationToken cancel)
    {
        var json = new JsonObject();
        foreach (var setting in await cluster.Client.ListSettingsAsync(cancel).ConfigureAwait(false))
        {
            json[setting.Name] = setting.Value;
        }

        return json;
    }

    private static Option<string?> Switch(string name, string description) =>
        new Option<string?>(name) { Description = description, HelpName = "on|off" }.AcceptOnlyFromAmong("on", "off");
}
