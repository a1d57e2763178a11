namespace Strongroom.WebConsole.Markup;

/// <summary>
/// A preview of the submitted form, with the button Confirm. That button has no copies of the values: the script sends the form again, as the screen
/// shows it. The button adds only a hash of the previewed values and effect, so a confirmation of anything else gets a new preview.
/// </summary>
/// <param name="effect">What the change does, apart from the form's values. It can change while the person reads the preview.</param>
internal sealed class Preview(Visit visit, string effect)
{
    private const string Seen = "seen";

    /// <summary>Whether to show the preview instead of saving.</summary>
    /// <param name="needsConfirmation">False if the change is harmless. It is then saved at once, unless the person has confirmed something else.</param>
    public bool IsDue(bool needsConfirmation) => visit.IsSet(Seen) ? visit[Seen] != Hash() : needsConfirmation;

    /// <param name="style">primary, or "primary danger".</param>
    public Fragment Show(Html body, string style = "primary")
    {
        var changed = When(visit.IsSet(Seen), Notice("warn", "The form or its effect has changed since the last preview. This is the new preview."));
        var confirm = H($"""<button type="button" class="confirms {style}" name="{Seen}" value="{Hash()}">Confirm</button>""");
        return new Fragment(Join(changed, body, Actions(confirm))) { IsPreview = true };
    }

    private string Hash()
    {
        var values = visit.Form.Where(field => field.Key != Seen).OrderBy(field => field.Key, StringComparer.Ordinal);
        var fields = new JsonArray([.. values.Select(field => visit.All(field.Key).Prepend(field.Key).ToJson())]);
        string[] facts = [visit.Region, visit.Id, visit["item"], fields.ToJsonString(), effect];
        return Logins.Secrets.Hash(facts.ToJson().ToJsonString());
    }
}
