namespace Strongroom.WebConsole.Clusters;

/// <summary>The attributes of PKCS#11 that the console shows or sets.</summary>
internal static class Cka
{
    public const ulong Class = 0x0,
        Token = 0x1,
        Private = 0x2,
        Label = 0x3,
        KeyType = 0x100,
        Id = 0x102,
        Encrypt = 0x104,
        Decrypt = 0x105,
        Wrap = 0x106,
        Unwrap = 0x107;
    public const ulong Sign = 0x108,
        Verify = 0x10A,
        Derive = 0x10C,
        ModulusBits = 0x121,
        PublicExponent = 0x122,
        ValueLength = 0x161,
        Extractable = 0x162,
        EcParams = 0x180;
    public const ulong Trusted = 0x86;
}
