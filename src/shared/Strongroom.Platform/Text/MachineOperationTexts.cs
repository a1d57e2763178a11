namespace Strongroom.Files;

/// <summary>The <see cref="OperationTexts"/> that change the list of machines. A pin is the SHA-256 of a machine's certificate.</summary>
public static class MachineOperationTexts
{
    public static string Add(string name, string address, string zone, string rootOfTrust, ReadOnlySpan<byte> pin) =>
        $"add the machine {name} at {address} in zone {zone}, with the root of trust {rootOfTrust} and the certificate {Convert.ToHexStringLower(pin)}";

    /// <summary>A machine's change to another address, for which it has a new certificate.</summary>
    public static string Move(string name, string from, string to, ReadOnlySpan<byte> pin) =>
        $"move the machine {name} from {from} to {to}, with the certificate {Convert.ToHexStringLower(pin)}";

    public static string Remove(string name, string address, ReadOnlySpan<byte> pin) =>
        $"remove the machine {name} at {address}, with the certificate {Convert.ToHexStringLower(pin)}";

    /// <summary>A part of the removal of a machine that somebody else may control.</summary>
    public static string TreatAsStolen(string name) => $"treat {name} as stolen: do not ask it to destroy its keys, and end all login tickets";
}
