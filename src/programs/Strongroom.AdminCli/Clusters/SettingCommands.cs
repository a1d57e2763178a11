using System.Text.Json.Nodes;
using Strongroom.AdminCli.Approvals;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Clusters;

/// <summary><c>strongroom setting</c> lists and changes the settings of a cluster. The HSMs know their names and values.</summary>
internal static class SettingCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "the setting; docs/reference/configuration.md describes all" };
    private static readonly Argument<string> Value = new("VALUE") { Description = "on, off, or a time such as 12h" };

    public static Command Create()
    {
        var list = CommandLineOptions.Command(
            "list",
            "List the cluster's settings. Needs an admin or an auditor.",
            "strongroom setting list --as alice",
            ListAsync,
            [.. Actor.Options, CommandLineOptions.Json]
        );
        var set = CommandLineOptions.Command(
            "set",
            "Change a setting on all HSMs.",
            "strongroom setting set wrap-with-trusted on --as alice",
            SetAsync,
            [.. CommandApprovals.LoginOptions, Name, Value]
        );
        return ExampleHelp.Group("setting", "List and change the settings of a cluster.", list, set);
    }

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        var settings = await admin.ListSettingsAsync(cancel);
        if (parsed.WantsJson())
        {
            Results.Print(new JsonObject(settings.Select(setting => KeyValuePair.Create(setting.Name, (JsonNode?)setting.Value))));
        }
        else
        {
            Screen.Table(["setting", "value"], settings, setting => [setting.Name, setting.Value]);
        }
    }

    private static async Task SetAsync(ParseResult parsed, CancellationToken cancel)
    {
        var wanted = new WireSetting(parsed.GetValue(Name)!, parsed.GetValue(Value)!);
        using var approvals = new CommandApprovals(parsed) { WaitsOnTerminal = true };
        await using var admin = await approvals.LoginAsync(Role.Admin, cancel);
        if (await SettingChange.IsNeededAsync(admin, wanted, cancel))
        {
            await approvals.RunRequestedAsync(() => admin.ChangeSettingsAsync([wanted], cancel), cancel);
        }

        Screen.Done($"the setting {wanted.Name} is {wanted.Value}");
    }
}
