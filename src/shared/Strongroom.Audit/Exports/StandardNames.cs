using System.Collections.Frozen;

namespace Strongroom.Audit.Exports;

/// <summary>The names of PKCS#11 for the numbers in the log (OASIS PKCS#11 3.2), and CloudHSM's names for its vendor mechanisms.</summary>
public static class StandardNames
{
    private static readonly FrozenDictionary<string, uint> ResultNumbers = Pkcs11Names.Results.ToFrozenDictionary(
        pair => pair.Value,
        pair => pair.Key,
        StringComparer.OrdinalIgnoreCase
    );

    public static string OfMechanism(uint number) =>
        Pkcs11Names.Mechanisms.TryGetValue(number, out var name) ? name : FormattableString.Invariant($"0x{number:x8}");

    public static string OfResult(uint number) => Pkcs11Names.Results.TryGetValue(number, out var name) ? name : FormattableString.Invariant($"0x{number:x}");

    /// <summary>Returns the number of CKR_…, or null if the name is unknown.</summary>
    public static uint? ResultOf(string name) => ResultNumbers.TryGetValue(name, out var number) ? number : null;

    /// <summary>Returns the name of a role; empty if nobody was logged in.</summary>
    public static string OfRole(int role) =>
        role switch
        {
            1 => "admin",
            2 => "crypto-user",
            3 => "appliance-user",
            4 => "unactivated-admin",
            5 => "kms-server",
            6 => "auditor",
            _ => "",
        };
}
