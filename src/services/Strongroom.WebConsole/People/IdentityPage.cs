namespace Strongroom.WebConsole.People;

/// <summary>One IAM user, group or role.</summary>
internal static class IdentityPage
{
    private static readonly string FirstPolicy = PeoplePage.PolicyOf(
        new()
        {
            ["Effect"] = "Allow",
            ["Action"] = new[] { "kms:ListKeys", "kms:ListAliases", "kms:DescribeKey" }.ToJson(),
            ["Resource"] = "*",
        }
    );

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var kind = PeoplePage.KindOf(visit);
        var name = visit.Id;
        var word = kind.ToLowerInvariant();
        var shown = await visit.IamAsync("Get" + kind, new() { [kind + "Name"] = name });
        var facts = Facts(
            ("ARN", Id(shown.Text("Arn"))),
            ("Unique id", Id(shown.Text("Id"))),
            ("Created", Time(shown.Moment("Created"))),
            ("Longest session", When(kind == "Role", $"{Count(shown.Number("MaxSessionDuration") / 60)} minutes")),
            ("Managed policies", shown.Texts("Attached") is [_, ..] attached ? Actions([.. attached.Select(arn => Id(arn))]) : null),
            ("Groups", shown.Texts("Groups") is [_, ..] groups ? Actions([.. groups.Select(group => Link(PeoplePage.AddressOf("Group", group), group))]) : null)
        );
        var parts = kind switch
        {
            "User" => Join(AccessKeys(name, shown), await CardAsync("Console login", () => LoginAsync(visit, name))),
            "Group" => Members(name, shown),
            _ => Card(
                "Trust policy",
                Code(shown.Text("Trust")),
                Form.Dialog(
                    "Change trust policy",
                    "Change the trust policy",
                    PeoplePage.Change(kind, "UpdateAssumeRolePolicy", name),
                    Field.Editor("Trust policy", "document", shown.Text("Trust"), rows: 14)
                )
            ),
        };
        return new Page(PeoplePage.Section, name, Join(Card("Details", facts), Policies(kind, name, shown), parts))
        {
            Parent = (kind + "s", To("people", ("kind", kind))),
            Actions =
            [
                When(
                    kind != "Group" && await visit.MayAsync("cloudtrail:LookupEvents"),
                    LinkButton(
                        To("activity", ("user", kind == "Role" ? $":{visit.Session.Person.Account}:assumed-role/{name}/" : shown.Text("Arn"))),
                        "Activity"
                    )
                ),
                Form.Danger(
                    $"Delete {word}",
                    $"Delete the {word} {name}?",
                    PeoplePage.Change(kind, "Delete" + kind, name),
                    Hint("All access that it has or gives ends at once."),
                    Field.Confirmation(name)
                ),
            ],
            Commands = [$"strongroom iam {word} list --json", $"strongroom iam policy list --{word} {Shell.Word(name)}"],
        };
    }

    private static Html Needs(string permission) => Notice("quiet", $"To see this, you need the permission iam:{permission}.");

    private static Html Policies(string kind, string name, JsonNode shown)
    {
        var put = PeoplePage.Change(kind, $"Put{kind}Policy", name);
        var rows =
            from policy in shown.Items("Policies")
            let title = policy.Text("Name")
            select new Html[]
            {
                $"{title}<details><summary>Show the policy</summary>{Code(policy.Text("Document"))}</details>",
                Actions(
                    Form.Dialog(
                        "Change policy",
                        $"Change {title}",
                        put,
                        Field.Hidden("item", title),
                        Field.Editor("Policy in JSON", "document", policy.Text("Document"), rows: 16)
                    ),
                    Form.Danger(
                        "Delete policy",
                        $"Delete the policy {title}?",
                        PeoplePage.Change(kind, $"Delete{kind}Policy", name, title),
                        Code(policy.Text("Document"))
                    )
                ),
            };
        return Card(
            "Policies",
            shown["Policies"] is null
                ? Needs($"Get{kind}Policy")
                : Table(["Policy", "Actions"], rows, shown.Texts("Attached") is [] ? "There are no policies." : "There are only managed policies."),
            Form.Dialog(
                "Add policy",
                "Add a policy",
                put,
                Field.Text("Name", "item", hint: "A policy with the same name is replaced."),
                Field.Editor("Policy in JSON", "document", FirstPolicy, rows: 16)
            )
        );
    }

    private static Html AccessKeys(string name, JsonNode shown)
    {
        var rows =
            from key in shown.Items("AccessKeys")
            let id = key.Text("Id")
            select new[]
            {
                Id(id),
                Badge(key.Text("Status")),
                Time(key.Moment("Created")),
                key.Moment("LastUsed") is { } used ? Below(Time(used), key.Text("LastService")) : Quiet("Never"),
                Actions(
                    key.Text("Status") == "Active"
                        ? Form.Dialog(
                            "Deactivate",
                            $"Deactivate {id}?",
                            PeoplePage.Change("User", "UpdateAccessKey", name, id),
                            Field.Hidden("status", "Inactive"),
                            Hint("Its requests are refused until you activate it again.")
                        )
                        : Form.Button("Activate", PeoplePage.Change("User", "UpdateAccessKey", name, id) + "&status=Active"),
                    Form.Danger(
                        "Delete key",
                        $"Delete {id}?",
                        PeoplePage.Change("User", "DeleteAccessKey", name, id),
                        Hint("This can't be undone."),
                        Field.Confirmation("delete")
                    )
                ),
            };
        return Card(
            "Access keys",
            shown["AccessKeys"] is null
                ? Needs("ListAccessKeys")
                : Table(["Access key", "State", "Created", "Last used", "Actions"], rows, "The user has no access keys."),
            Form.Dialog(
                "Create access key",
                $"Create an access key for {name}",
                PeoplePage.Change("User", "CreateAccessKey", name),
                Hint("Programs sign their requests with it. Its secret is shown only once.")
            )
        );
    }

    private static async Task<Html> LoginAsync(Visit visit, string name) =>
        Join(
            Hint(
                (await visit.IamAsync("GetLoginProfile", new() { ["UserName"] = name })).Flag("HasPassword")
                    ? "The user has a password and an authenticator app."
                    : "The user has no password."
            ),
            Actions(
                Form.Dialog(
                    "Create login address",
                    $"Create a login address for {name}",
                    PeoplePage.Change("User", "CreateLoginProfile", name),
                    Hint("The address logs this user in once. The user can then set a password.")
                ),
                Form.Danger(
                    "Remove login",
                    $"Remove the console login of {name}?",
                    PeoplePage.Change("User", "DeleteLoginProfile", name),
                    Hint("This deletes the password and unused addresses, and ends the user's sessions.")
                )
            )
        );

    private static Html Members(string name, JsonNode shown) =>
        Card(
            "Members",
            Table(
                ["User", "Action"],
                shown
                    .Texts("Members")
                    .Select(user =>
                        new[]
                        {
                            Link(PeoplePage.AddressOf("User", user), user),
                            Form.Button("Remove from group", PeoplePage.Change("Group", "RemoveUserFromGroup", name, user)),
                        }
                    ),
                "The group has no members."
            ),
            Form.Dialog("Add member", $"Add a member to {name}", PeoplePage.Change("Group", "AddUserToGroup", name), Field.Text("User", "item"))
        );
}
