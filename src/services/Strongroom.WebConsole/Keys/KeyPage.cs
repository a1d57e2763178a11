using Strongroom.WebConsole.Activity;

namespace Strongroom.WebConsole.Keys;

internal static class KeyPage
{
    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var key = await ShownKey.ReadAsync(visit);
        var aliases = await key.ListAliasesAsync(visit);
        var title = key.TitleOf(aliases);
        var lastUse = await key.ShowLastUseAsync(visit);
        var encrypts = key.Details.Text("KeyUsage") == KmsKeyKind.Encryption;
        var (tab, body, command) = visit["tab"] switch
        {
            "policy" => ("Policy", await KeyPolicyTab.ShowAsync(visit, key), "get-key-policy --policy-name default"),
            "grants" => ("Grants", await KeyGrantsTab.ShowAsync(visit, key), "list-grants"),
            "use" => ("Who used it", await ActivityPage.ShowForKeyAsync(visit, key.Details.Text("KeyId")), "get-key-last-usage"),
            "try" when encrypts => ("Encrypt and decrypt", KeyTrialTab.Show(key), "encrypt --plaintext fileb://text.txt"),
            _ => ("Details", await KeyDetailsTab.ShowAsync(visit, key, aliases, lastUse), "describe-key"),
        };
        (string Name, string Tab, bool IsOffered)[] tabs =
        [
            ("Details", "", true),
            ("Policy", "policy", await key.MayAsync(visit, "GetKeyPolicy")),
            ("Grants", "grants", await key.MayAsync(visit, "ListGrants") || await key.MayAsync(visit, "CreateGrant")),
            ("Who used it", "use", await visit.MayAsync("cloudtrail:LookupEvents")),
            ("Encrypt and decrypt", "try", encrypts),
        ];
        var offered = tabs.Where(item => item.IsOffered || item.Name == tab);
        var menu = Tabs(tab, [.. offered.Select(item => (item.Name, To("key", ("id", key.Name), ("tab", item.Tab))))]);
        var deletionWarning = key.Details.Moment("DeletionDate") is { } date
            ? Notice("warn", $"<p>This key will be deleted on {Time(date)}. After that, nobody can decrypt what it has encrypted.</p>")
            : null;
        return new Page(KeyListPage.Section, title, Join(deletionWarning, menu, body))
        {
            Parent = (KeyListPage.Section, "keys"),
            State = Badge(key.State),
            Actions = ActionsOf(key, title, Join(key.IdentifyingFacts(lastUse), OtherRegionsWarning(key))),
            Commands = [$"aws kms {command} --key-id {key.Name}"],
        };
    }

    private static Html? OtherRegionsWarning(ShownKey key)
    {
        var regions = string.Join(", ", key.Relatives.Select(replica => replica.Text("Region")));
        var warning = Notice("warn", $"This does not change the same key in {regions}. It decrypts the same data there.");
        return When(key.Relatives is [_, ..], warning);
    }

    private static Html?[] ActionsOf(ShownKey key, string title, Html identity)
    {
        if (key.State.EndsWith("Deletion", StringComparison.Ordinal))
        {
            return [Form.Button("Cancel deletion", key.FormAddress("CancelKeyDeletion"))];
        }

        var disableHint = Hint("Programs can't use the key until you enable it again.");
        var disable = Form.Dialog("Disable", $"Disable {title}?", key.FormAddress("DisableKey"), identity, disableHint);
        var delete = Form.Danger(
            "Schedule deletion",
            $"Delete {title}?",
            key.FormAddress("ScheduleKeyDeletion"),
            identity,
            Hint(
                "Programs can't use the key from now on. You can cancel the deletion during the waiting period. After it, data encrypted under the key is lost."
            ),
            Field.Number("Waiting period in days", "days", 30, 7, 30),
            Field.Confirmation(title)
        );
        var enable = Form.Button("Enable", key.FormAddress("EnableKey"));
        return [When(key.State == "Disabled", enable), When(key.State == "Enabled", disable), delete];
    }
}
