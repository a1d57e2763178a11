namespace Strongroom.CloudHsmCli.Keys;

/// <summary>Formats a key's handle as CloudHSM prints it: 64 bits as 16 hexadecimal digits.</summary>
internal static class KeyReference
{
    public static string Format(ulong handle) => $"0x{handle:x16}";
}
