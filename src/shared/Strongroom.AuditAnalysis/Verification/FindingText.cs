using System.Globalization;

namespace Strongroom.Audit.Verification;

/// <summary>Formats the text of findings and notes. Numbers and times do not depend on the user's country.</summary>
internal static class FindingText
{
    public static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    public static string DescribeRemoval(ulong from, ulong to) =>
        from == to ? Invariant($"event {from} was removed") : Invariant($"events {from} to {to} were removed");
}
