namespace Strongroom.WebConsole.Markup;

/// <summary>The fields of forms. Each is inside its label, so none needs an id.</summary>
internal static class Field
{
    public static Html Text(string label, string name, string value = "", string hint = "", bool required = true, string autocomplete = "off") =>
        Labelled(
            label,
            hint,
            $"""<input name="{name}" value="{value}" autocomplete="{autocomplete}" autocapitalize="none" spellcheck="false"{When(required, $" required")}>"""
        );

    public static Html OneTimeCode(string label, string name, bool required = true) =>
        Labelled(label, hint: "", $"""<input name="{name}" inputmode="numeric" autocomplete="one-time-code"{When(required, $" required")}>""");

    public static Html Optional(string label, string name, string value = "", string hint = "") => Text(label, name, value, hint, required: false);

    public static Html Number(string label, string name, long value, int least, int most, string hint = "") =>
        Labelled(label, hint, $"""<input type="number" name="{name}" value="{value}" min="{least}" max="{most}" required>""");

    public static Html Password(string label, string name, bool isNew = false, string hint = "") =>
        Labelled(label, hint, $"""<input type="password" name="{name}" autocomplete="{(isNew ? "new-password" : "current-password")}" required>""");

    /// <summary>Two fields, password and repeat. <see cref="Visit.NewPassword"/> compares them.</summary>
    public static Html NewPassword(string hint = "") =>
        Join(Password("New password", "password", isNew: true, hint), Password("Repeat the password", "repeat", isNew: true));

    // Browsers drop the first line break in a textarea, so one is added.
    public static Html Area(string label, string name, string value = "", int rows = 4, string hint = "") =>
        Labelled(label, hint, $"<textarea name=\"{name}\" rows=\"{rows}\" spellcheck=\"false\">\n{value}</textarea>");

    /// <summary>A text area for a policy. The script adds line numbers.</summary>
    public static Html Editor(string label, string name, string value, int rows, string hint = "") =>
        Labelled(
            label,
            hint,
            $"<span class=\"editor\"><span aria-hidden=\"true\"></span><textarea name=\"{name}\" rows=\"{rows}\" spellcheck=\"false\">\n{value}</textarea></span>"
        );

    /// <summary>A small text file. The script sends its content as the field's value.</summary>
    public static Html File(string label, string name, string hint = "") => Labelled(label, hint, $"""<input type="file" name="{name}" required>""");

    public static Html Choice(string label, string name, IEnumerable<(string Value, string Text)> options, string chosen = "", string hint = "")
    {
        return Labelled(label, hint, $"""<select name="{name}">{options.Select(Option)}</select>""");

        Html Option((string Value, string Text) option) =>
            $"""<option value="{option.Value}"{When(option.Value == chosen, $" selected")}>{option.Text}</option>""";
    }

    public static Html Choice(string label, string name, IEnumerable<string> options, string chosen = "") =>
        Choice(label, name, options.Select(option => (option, option)), chosen);

    public static Html Check(string label, string name, bool isChecked = false, string value = "yes") =>
        $"""<label class="check"><input type="checkbox" name="{name}" value="{value}"{When(isChecked, $" checked")}>{label}</label>""";

    public static Html Checks(string legend, string name, IEnumerable<string> options) =>
        $"""<fieldset><legend>{legend}</legend><div class="checks">{options.Select(option => Check(option, name, value: option))}</div></fieldset>""";

    public static Html Hidden(string name, string value) => $"""<input type="hidden" name="{name}" value="{value}">""";

    /// <summary>A date and time in the browser's time zone. The page's script submits it in UTC.</summary>
    public static Html Moment(string label, string name, string utc) => Labelled(label, hint: "", $"""<input type="datetime-local">{Hidden(name, utc)}""");

    /// <summary>For operations that can't be undone. <see cref="Visit.RequireConfirmation"/> checks the text.</summary>
    public static Html Confirmation(string name) => Text($"Type {name} to confirm", "confirmation");

    private static Html Labelled(string label, string hint, Html input) =>
        $"""<label class="field"><span>{label}</span>{input}{When(hint.Length > 0, $"<small>{hint}</small>")}</label>""";
}
