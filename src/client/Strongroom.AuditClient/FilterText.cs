using System.Globalization;
using Strongroom.Audit;
using Strongroom.Audit.Exports;
using Strongroom.Files;

namespace Strongroom.AuditClient;

/// <summary>Parses the options with which both programs select events.</summary>
public static class FilterText
{
    /// <summary>The next step if no key has a label.</summary>
    public const string UnknownLabelStep =
        "The audit log names deleted and renamed keys only by reference. " + EarlierKeys + " For a KMS key, run `strongroom trail list --key KEY`.";

    private const string EarlierKeys = "To find their references, search for the operations DestroyObject and ModifyObject, or search without a key.";

    /// <exception cref="FormatException">A value is not valid. The message names its option.</exception>
    public static EntryFilter Parse(string? user, string? operation, string? result, string? since, string? until) =>
        new(
            user?.ToLowerInvariant(),
            Operation: operation is null ? null : OperationOf(operation),
            Result: result is null ? null : ResultOf(result),
            From: since is null ? null : Time("--since", since),
            Until: until is null ? null : Time("--until", until)
        );

    /// <summary>Says which keys a search by label has selected, and which it can't find. Every reader that accepts a label must show this.</summary>
    public static string DescribeLabel(IEnumerable<ulong> keys)
    {
        var named = string.Join(", ", keys.Order().Select(key => $"0x{key:x16}"));
        return $"This search covers only the keys that have the label now: {named}. It leaves out deleted and renamed keys, because the audit log names keys by reference. {EarlierKeys}";
    }

    // The prefix is optional, so that "ok" means the same as in `strongroom trail list`.
    private static uint ResultOf(string name) => StandardNames.ResultOf(name) ?? StandardNames.ResultOf("CKR_" + name) ?? (uint)Number("--result", name);

    private static AuditOperation OperationOf(string name) =>
        Enum.TryParse<AuditOperation>(name.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out var operation)
        && Enum.IsDefined(operation)
        && operation != AuditOperation.None
            ? operation
            : throw new FormatException(
                $"--operation: there is no operation {name}. Known operations: {string.Join(", ", Enum.GetNames<AuditOperation>().Skip(1))}"
            );

    private static ulong Number(string option, string text) =>
        TryNumber(text, out var number) ? number : throw new FormatException($"{option}: {text} is neither a number nor a known name");

    /// <summary>Parses a decimal number, or a hexadecimal one after 0x.</summary>
    public static bool TryNumber(string text, out ulong number)
    {
        var isHex = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        return ulong.TryParse(
            isHex ? text.AsSpan(2) : text,
            isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None,
            CultureInfo.InvariantCulture,
            out number
        );
    }

    private static DateTimeOffset Time(string option, string text) =>
        TypedTime.Parse(text, DateTimeOffset.UtcNow) ?? throw new FormatException($"{option}: {text} is not a time; write {TypedTime.Forms}");
}
