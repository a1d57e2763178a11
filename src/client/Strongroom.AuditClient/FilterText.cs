using System.Globalization;
using Strongroom.Audit;
using Strongroom.Audit.Exports;
using Strongroom.Files;

namespace Strongroom.AuditClient;

/// <summary>Parses the options with which both programs select events.</summary>
public static class FilterText
{
    /// <summary>The next step if no key has a label.</summary>
    public const string UnknownLabelStep = "For a KMS key, run `strongroom trail list --kms-key KEY`.";

    /// <exception cref="FormatException">A value is not valid. The message names its option.</exception>
    public static EntryFilter Parse(string? user, string? operation, string? result, string? since, string? until)
    {
        var filter = new EntryFilter(
            user?.ToLowerInvariant(),
            Operation: operation is null ? null : ParseOperation(operation),
            Result: result is null ? null : ParseResult(result),
            From: since is null ? null : RequireTime(TypedTime.Parse(since, DateTimeOffset.UtcNow), "--since", since),
            Until: until is null ? null : RequireTime(TypedTime.ParseEnd(until, DateTimeOffset.UtcNow), "--until", until)
        );
        return filter.From > filter.Until ? throw new FormatException($"The period is empty: --since {since} is after --until {until}") : filter;
    }

    /// <summary>Says which keys a search by label has selected. Every reader that accepts a label must show this.</summary>
    public static string DescribeLabel(IEnumerable<ulong> keys)
    {
        var references = string.Join(", ", keys.Order().Select(key => $"0x{key:x16}"));
        return $"This search covers these keys, which have or had the label: {references}.";
    }

    // The prefix is optional, so that "ok" means the same as in `strongroom trail list`.
    private static uint ParseResult(string name) => StandardNames.ResultOf(name) ?? StandardNames.ResultOf("CKR_" + name) ?? ParseResultNumber(name);

    private static AuditOperation ParseOperation(string name)
    {
        var isParsed = Enum.TryParse<AuditOperation>(name.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out var operation);
        if (isParsed && Enum.IsDefined(operation) && operation != AuditOperation.None)
        {
            return operation;
        }

        var names = string.Join(", ", Enum.GetNames<AuditOperation>().Skip(1)); // Skips None.
        throw new FormatException($"--operation: there is no operation {name}. Known operations: {names}");
    }

    private static uint ParseResultNumber(string text) =>
        TryParseNumber(text, out var number) && number <= uint.MaxValue
            ? (uint)number
            : throw new FormatException($"--result: {text} is neither a 32-bit number nor a known name");

    /// <summary>Parses a decimal number, or a hexadecimal one after 0x.</summary>
    public static bool TryParseNumber(string text, out ulong number)
    {
        var isHex = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        var style = isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
        return ulong.TryParse(isHex ? text.AsSpan(2) : text, style, CultureInfo.InvariantCulture, out number);
    }

    private static DateTimeOffset RequireTime(DateTimeOffset? parsed, string option, string text) =>
        parsed ?? throw new FormatException($"{option}: {text} is not a time; write {TypedTime.Forms}");
}
