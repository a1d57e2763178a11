namespace Strongroom.Kmip;

/// <summary>The versions of the protocol. The code names them by number: 14 is KMIP 1.4.</summary>
public static class Versions
{
    public const int V2_0 = 20;
    public const int V2_1 = 21;

    /// <summary>Newest first.</summary>
    public static IReadOnlyList<int> All { get; } = [21, 20, 14, 13, 12, 11, 10];

    /// <returns>The version as one number, such as 14 for KMIP 1.4. Null if it is not supported.</returns>
    public static int? Read(Ttlv version)
    {
        version.Only(KmipTag.ProtocolVersionMajor, KmipTag.ProtocolVersionMinor);
        var major = version.FindNonNegative(KmipTag.ProtocolVersionMajor);
        var minor = version.FindNonNegative(KmipTag.ProtocolVersionMinor);
        var number = major < 10 && minor < 10 ? (major * 10) + minor : null;
        return number is not null && All.Contains(number.Value) ? number : null;
    }

    public static Ttlv Write(int version) =>
        Ttlv.Of(KmipTag.ProtocolVersion, Ttlv.Of(KmipTag.ProtocolVersionMajor, version / 10), Ttlv.Of(KmipTag.ProtocolVersionMinor, version % 10));

    public static string Show(int version) => $"{version / 10}.{version % 10}";

    /// <summary>Whether a version has a tag. Each version has added its tags after those of the version before it.</summary>
    internal static bool HasTag(int version, KmipTag tag)
    {
        var lastTag = version switch
        {
            10 => 0x4200A1,
            11 => 0x4200B7,
            12 => 0x4200D3,
            13 => 0x4200F7,
            14 => 0x420124,
            _ => int.MaxValue,
        };
        var isOnlyInVersion1 = tag is KmipTag.OperationPolicyName or KmipTag.CertificateIdentifier or KmipTag.CertificateSubject or KmipTag.CertificateIssuer;
        return (int)tag <= lastTag && (version < V2_0 || !isOnlyInVersion1);
    }
}
