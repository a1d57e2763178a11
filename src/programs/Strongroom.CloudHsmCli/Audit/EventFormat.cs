using Strongroom.Audit;
using Strongroom.Audit.Exports;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Audit;

internal static class EventFormat
{
    public const string JsonLinesName = "json";
    public const string AwsName = "aws";

    public static Action<TextWriter, AuditEntry> ChooseWriter(string name) =>
        name == AwsName ? AwsText.Write : static (to, entry) => to.WriteLine(TerminalText.Json(JsonLines.ToText(entry)));

    public static Option<string> Option(string description) =>
        new Option<string>("--format")
        {
            Description = description,
            HelpName = "FORMAT",
            DefaultValueFactory = _ => JsonLinesName,
        }.AcceptOnlyFromAmong(JsonLinesName, AwsName);
}
