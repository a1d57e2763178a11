using Strongroom.CloudHsmCli.Quorum;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>
/// cluster setting: lists and changes the cluster's settings. CloudHSM's tool does not have this command. Each option of `set` has the name
/// of its setting. Settings that are not given keep their values.
/// </summary>
internal static class SettingCommand
{
    private static readonly Option<string?>[] Settings =
    [
        OnOffOption(
            "--pkcs1-decryption",
            "whether RSA PKCS#1 v1.5 can decrypt and unwrap. Older applications need it, but its errors can reveal plaintexts to an attacker"
        ),
        new("--login-age") { Description = "how long a login lasts after the password was entered: 30m, 12h, 90d, or off for no limit", HelpName = "AGE" },
        OnOffOption("--wrap-with-trusted", "whether sensitive keys can be wrapped only by trusted keys, so that an application can't export them"),
        new("--revocation-within")
        {
            Description =
                "how soon every HSM refuses a revoked key, password or share: 1s to 1d. HSMs also keep serving this long while the store is unavailable",
            HelpName = "TIME",
        },
        OnOffOption("--auto-join", "whether HSMs that are certified under the cluster's identity CAs can join and get its keys without an admin's approval"),
        new("--kms-retention")
        {
            Description =
                "how long copies of the KMS records and of the cluster's store stay usable: 1d to 3650d. A deleted KMS key can be recovered from them for this long",
            HelpName = "TIME",
        },
        OnOffOption(
            "--trusted-gcm-unwrap",
            "whether older trusted keys unwrap with AES-GCM. Their users may then be able to read the keys that were wrapped this way"
        ),
        OnOffOption("--short-wrap-tags", "whether trusted keys also unwrap older data whose GCM tag has fewer than 128 bits"),
        OnOffOption(
            "--approve-rights",
            "whether new credentials and rights in the KMS need the approvals for changes of users. One person can always withdraw them"
        ),
        OnOffOption("--restart-unsealed", "whether a planned restart keeps an HSM unsealed"),
        OnOffOption("--named-approvals", "whether admins approve only requests that name their act, and deleting a key needs the approvals for managing it"),
        OnOffOption("--password-approvals", "whether admins can approve with their passwords instead of their keys while the cluster serves"),
        OnOffOption("--local-socket", "whether programs on an HSM's machine can use an unencrypted Unix socket instead of TLS"),
        OnOffOption(
            "--strict-fips",
            "in FIPS mode: whether the HSMs also check hashes that callers computed, and refuse the other uses that docs/security/fips.md lists"
        ),
        OnOffOption("--require-fips-provider", "in FIPS mode: whether HSMs without OpenSSL's FIPS provider are refused"),
    ];

    public static IEnumerable<Command> CreateAll(CommandShell shell)
    {
        yield return shell.Define("list", "Show the cluster's settings", ListAsync);
        var set = shell.Define(
            "set",
            "Change settings of the cluster. Settings that you leave out keep their values",
            SetAsync,
            [.. Settings, ApprovalFile.Option]
        );
        set.Validators.Add(result =>
        {
            bool IsGiven(Option setting) => result.GetResult(setting) is { Implicit: false };
            if (!Settings.Any(IsGiven))
            {
                result.AddError($"Give at least one of {string.Join(", ", Settings.Select(setting => setting.Name))}");
            }
        });
        yield return set;
    }

    private static async Task<JsonNode> ListAsync(Call call) => await DescribeAsync(await call.LoggedInAsync(), call.Cancel);

    private static async Task<JsonNode> SetAsync(Call call)
    {
        var given = Settings.Where(option => call.Get(option) is not null);
        var changes = given.Select(option => new WireSetting(option.Name["--".Length..], call.Get(option)!)).ToArray();
        var cluster = await call.LoggedInAsync();
        await ApprovalFile.SendIfGivenAsync(call);
        await cluster.Client.ChangeSettingsAsync(changes, call.Cancel);
        return await DescribeAsync(cluster, call.Cancel);
    }

    private static async Task<JsonNode> DescribeAsync(ClusterLink cluster, CancellationToken cancel)
    {
        var json = new JsonObject();
        foreach (var setting in await cluster.Client.ListSettingsAsync(cancel))
        {
            json[setting.Name] = setting.Value;
        }

        return json;
    }

    private static Option<string?> OnOffOption(string name, string description) =>
        new Option<string?>(name) { Description = description, HelpName = "on|off" }.AcceptOnlyFromAmong("on", "off");
}
