using System.Globalization;
using System.Text.RegularExpressions;

namespace Strongroom.ProtocolGenerator;

/// <summary>Generates C# constants and names from the numbers in the library's C headers, which are the only place where they are typed.</summary>
internal sealed partial class Pkcs11Numbers(string folder)
{
    private const string Head = "// Generated from native/include by tools/ProtocolGenerator. Do not edit.\n";
    private const ulong ArrayAttribute = 0x40000000;

    private static readonly (string Prefix, string Meaning)[] Kinds =
    [
        ("CKA", "Attribute types"),
        ("CKD", "Key derivation functions"),
        ("CKF", "Flags"),
        ("CKG", "Mask generation functions and IV generators"),
        ("CKK", "Key types"),
        ("CKM", "Mechanisms"),
        ("CKO", "Object classes"),
        ("CKR", "Return values"),
        ("CKZ", "Sources of OAEP labels and PBKDF2 salts"),
    ];

    private readonly (string Name, ulong Value)[] _numbers =
    [
        .. from header in Directory.EnumerateFiles(folder, "*.h")
        from definition in Definition().Matches(File.ReadAllText(header))
        let style = definition.Groups["hex"].Success ? NumberStyles.HexNumber : NumberStyles.None
        let value = ulong.Parse(definition.Groups["digits"].Value, style, CultureInfo.InvariantCulture)
            | (definition.Groups["array"].Success ? ArrayAttribute : 0)
        orderby value, definition.Groups["name"].Value
        select (definition.Groups["name"].Value, value),
    ];

    /// <summary>A class of constants for each kind: CKA_VALUE_LEN becomes Cka.ValueLen.</summary>
    public string Constants() =>
        $"{Head}namespace Strongroom.Pkcs11;\n"
        + string.Concat(
            Kinds.Select(kind =>
                $"\n/// <summary>{kind.Meaning} ({kind.Prefix}_).</summary>\npublic static class {Pascal(kind.Prefix)}\n{{\n"
                + string.Concat(Of(kind.Prefix).Select(number => $"    public const ulong {Pascal(number.Name[4..])} = 0x{number.Value:X};\n"))
                + "}\n"
            )
        );

    /// <summary>The names of mechanisms and return values, for readers of the audit log.</summary>
    public string Names() =>
        $"{Head}using System.Collections.Frozen;\n\nnamespace Strongroom.Audit.Exports;\n\ninternal static class Pkcs11Names\n{{\n"
        + $"{Table("Mechanisms", "CKM")}\n{Table("Results", "CKR")}}}\n";

    private string Table(string field, string prefix) =>
        $"    public static readonly FrozenDictionary<uint, string> {field} = new Dictionary<uint, string>\n    {{\n"
        + string.Concat(Of(prefix).Select(number => $"        [0x{number.Value:X8}] = \"{number.Name}\",\n"))
        + "    }.ToFrozenDictionary();\n";

    private IEnumerable<(string Name, ulong Value)> Of(string prefix) =>
        _numbers.Where(number =>
            number.Name.StartsWith(prefix, StringComparison.Ordinal) && !number.Name.EndsWith("_VENDOR_DEFINED", StringComparison.Ordinal)
        );

    // The underscore between two digits stays: SHA3_256_HMAC becomes Sha3_256Hmac.
    private static string Pascal(string name) =>
        name.Split('_')
            .Select(word => word[0] + word[1..].ToLowerInvariant())
            .Aggregate((left, right) => left + (char.IsAsciiDigit(left[^1]) && char.IsAsciiDigit(right[0]) ? "_" : "") + right);

    [GeneratedRegex(@"^#define (?<name>CK[ADFGKMORZ]_\w+) +(?<array>\(CKF_ARRAY_ATTRIBUTE \| )?(?<hex>0x)?(?<digits>[0-9A-Fa-f]+)UL", RegexOptions.Multiline)]
    private static partial Regex Definition();
}
