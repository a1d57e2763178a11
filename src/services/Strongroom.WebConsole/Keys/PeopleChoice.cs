namespace Strongroom.WebConsole.Keys;

/// <summary>Form fields for choosing among the users and roles that the person may list.</summary>
/// <remarks>A field shows a few. The script replaces those that are not chosen by a search's matches.</remarks>
internal sealed class PeopleChoice((string Arn, string Name)[] all)
{
    private const int MaxShown = 8;

    public bool IsEmpty => all.Length == 0;

    public static async Task<PeopleChoice> ReadAsync(Visit visit)
    {
        var users = await visit.TryAsync("iam", "ListUsers", []);
        var roles = await visit.TryAsync("iam", "ListRoles", []);
        return new([
            .. users.Items("Items").Select(user => (user.Text("Arn"), user.Text("Name"))),
            .. roles.Items("Items").Select(role => (role.Text("Arn"), role.Text("Name") + " (role)")),
        ]);
    }

    public static async Task<Reply> FindAsync(Visit visit)
    {
        var people = await ReadAsync(visit);
        if (visit.Unanswered.TryPeek(out var failure))
        {
            throw failure;
        }

        var inputType = visit["type"] == "radio" ? "radio" : "checkbox";
        return new Fragment(people.ShowMatches(visit["field"], inputType, visit["text"]));
    }

    /// <param name="name">The field of the form that gets the chosen ARN.</param>
    public Html? SingleChoiceField(string legend, string name) => ChoiceField(legend, name, "radio", hint: "");

    /// <param name="name">The field of the form that gets the chosen ARNs.</param>
    public Html? MultipleChoiceField(string legend, string name, string hint) => ChoiceField(legend, name, "checkbox", hint);

    private Html? ChoiceField(string legend, string name, string type, string hint)
    {
        var address = To("keys/people", ("field", name), ("type", type));
        var search = H(
            $"""<input type="search" data-finds="{address}" aria-label="Search users and roles" placeholder="Search users and roles" autocomplete="off">"""
        );
        return When(
            !IsEmpty,
            $"""
            <fieldset class="people"><legend>{legend}</legend>{When(hint.Length > 0, Hint(hint))}{When(all.Length > MaxShown, search)}
            <div class="checks" aria-live="polite">{ShowMatches(name, type, "")}</div></fieldset>
            """
        );
    }

    // An exact match is listed first. Otherwise longer matching names could fill the list and hide it.
    private Html ShowMatches(string name, string type, string text)
    {
        var found = all.Where(user => user.Name.Contains(text, StringComparison.OrdinalIgnoreCase) || user.Arn == text)
            .OrderByDescending(person => person.Arn.EndsWith($"/{text}", StringComparison.OrdinalIgnoreCase))
            .ToArray();
        var choices = found
            .Take(MaxShown)
            .Select(person => H($"""<label class="check"><input type="{type}" name="{name}" value="{person.Arn}">{person.Name}</label>"""));
        return Join(
            Join(choices),
            When(found is [], Hint("No user or role matches.")),
            When(found.Length > MaxShown, Hint($"Search to find the other {Count(found.Length - MaxShown)}."))
        );
    }
}
