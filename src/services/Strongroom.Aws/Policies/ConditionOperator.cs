using System.Globalization;
using System.Net;

namespace Strongroom.Aws.Policies;

/// <summary>A comparison that conditions of a policy can use, such as StringEquals.</summary>
/// <param name="IsNegated">Whether the condition is true if no value matches.</param>
/// <param name="Matches">Compares the request's value with the policy's, whose variables it replaces.</param>
/// <param name="Takes">Whether a value in the policy is valid for this operator.</param>
internal sealed record ConditionOperator(bool IsNegated, Func<string, string, IReadOnlyDictionary<string, string[]>, bool> Matches, Func<string, bool> Takes)
{
    private static readonly Dictionary<string, ConditionOperator> All = BuildTable();

    public static ConditionOperator? Find(string name) => All.GetValueOrDefault(name);

    private static Dictionary<string, ConditionOperator> BuildTable()
    {
        var all = new Dictionary<string, ConditionOperator>(StringComparer.Ordinal);
        AddPair("StringLike", "StringNotLike", (value, wanted, context) => Wildcards.Match(wanted, value, context), _ => true);
        AddPair("ArnLike", "ArnNotLike", MatchArn, _ => true);
        AddPair("ArnEquals", "ArnNotEquals", MatchArn, _ => true);
        AddExpanding("StringEquals", "StringNotEquals", (value, wanted) => value == wanted, _ => true);
        AddExpanding(
            "StringEqualsIgnoreCase",
            "StringNotEqualsIgnoreCase",
            (value, wanted) => value.Equals(wanted, StringComparison.OrdinalIgnoreCase),
            _ => true
        );
        AddExpanding("IpAddress", "NotIpAddress", IsInNetwork, wanted => ParseNetwork(wanted) is not null);
        AddExpanding("NumericEquals", "NumericNotEquals", (value, wanted) => Compare(ParseNumber, value, wanted) == 0, IsNumber);
        AddExpanding("DateEquals", "DateNotEquals", (value, wanted) => Compare(ParseDate, value, wanted) == 0, IsDate);
        AddExpanding("BinaryEquals", negated: null, (value, wanted) => value == wanted, _ => true);
        AddExpanding(
            "Bool",
            negated: null,
            (value, wanted) => value.Equals(wanted, StringComparison.OrdinalIgnoreCase),
            wanted => bool.TryParse(wanted, out _)
        );
        (string Name, Func<int, bool> Holds)[] orders =
        [
            ("LessThan", order => order < 0),
            ("LessThanEquals", order => order <= 0),
            ("GreaterThan", order => order > 0),
            ("GreaterThanEquals", order => order >= 0),
        ];
        foreach (var (name, holds) in orders)
        {
            AddExpanding("Numeric" + name, negated: null, (value, wanted) => Compare(ParseNumber, value, wanted) is { } order && holds(order), IsNumber);
            AddExpanding("Date" + name, negated: null, (value, wanted) => Compare(ParseDate, value, wanted) is { } order && holds(order), IsDate);
        }

        return all;

        static bool IsNumber(string text) => ParseNumber(text) is not null;
        static bool IsDate(string text) => ParseDate(text) is not null;

        // Adds an operator that compares with the policy's value after its variables are expanded.
        void AddExpanding(string name, string? negated, Func<string, string, bool> matches, Func<string, bool> isValidOperand) =>
            AddPair(name, negated, (value, wanted, context) => Wildcards.Expand(wanted, context) is { } expanded && matches(value, expanded), isValidOperand);

        void AddPair(string name, string? negated, Func<string, string, IReadOnlyDictionary<string, string[]>, bool> matches, Func<string, bool> isValidOperand)
        {
            all.Add(name, new ConditionOperator(IsNegated: false, matches, isValidOperand));
            if (negated is not null)
            {
                all.Add(negated, new ConditionOperator(IsNegated: true, matches, isValidOperand));
            }
        }
    }

    // Compares each of the six parts of an ARN separately, so that * does not match across a colon.
    private static bool MatchArn(string value, string wanted, IReadOnlyDictionary<string, string[]> context)
    {
        var parts = value.Split(':', 6);
        var patterns = Wildcards.ArnParts(wanted);
        var areComplete = parts.Length == 6 && patterns.Length == 6;
        return areComplete && patterns.Zip(parts, (pattern, part) => Wildcards.Match(pattern, part, context)).All(matches => matches);
    }

    private static bool IsInNetwork(string value, string wanted) =>
        IPAddress.TryParse(value, out var address) && ParseNetwork(wanted) is { } network && network.Contains(address);

    private static IPNetwork? ParseNetwork(string text)
    {
        if (IPNetwork.TryParse(text, out var network))
        {
            return network;
        }

        // A single address is a network with all bits in its prefix: /32 or /128.
        return IPAddress.TryParse(text, out var address) ? new IPNetwork(address, 8 * address.GetAddressBytes().Length) : null;
    }

    private static int? Compare<T>(Func<string, T?> read, string value, string wanted)
        where T : struct, IComparable<T> => read(value) is { } left && read(wanted) is { } right ? left.CompareTo(right) : null;

    private static decimal? ParseNumber(string text) =>
        decimal.TryParse(text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) ? number : null;

    // Parses ISO 8601, or seconds since 1970 with an optional fraction.
    private static DateTimeOffset? ParseDate(string text)
    {
        const long MaxYear = 9999; // A number up to this is not read as seconds, because it can be a year.
        const long SecondsAtYear10000 = 253402300800;
        const NumberStyles Styles = NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        if (decimal.TryParse(text, Styles, CultureInfo.InvariantCulture, out var seconds) && seconds is > MaxYear and < SecondsAtYear10000)
        {
            return DateTimeOffset.UnixEpoch.AddTicks((long)(seconds * TimeSpan.TicksPerSecond));
        }

        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date) ? date : null;
    }
}
