using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>Identifies a secret or private key among the keys of a user.</summary>
internal sealed record KeyName(string Label, HsmKeyKind Kind)
{
    public ulong Class => Kind == HsmKeyKind.Aes ? Cko.SecretKey : Cko.PrivateKey;

    /// <summary>"private" or "secret", for messages.</summary>
    public string Adjective => Kind == HsmKeyKind.Aes ? "secret" : "private";

    public WireAttribute[] SearchTemplate => SearchTemplateFor(Class);

    public static HsmKeyKind KindOf(ulong type) =>
        type switch
        {
            Ckk.Rsa => HsmKeyKind.Rsa,
            Ckk.Ec => HsmKeyKind.EllipticCurve,
            Ckk.Aes => HsmKeyKind.Aes,
            _ => HsmKeyKind.Other,
        };

    public WireAttribute[] SearchTemplateFor(ulong objectClass) =>
        [KeyTemplate.Number(Cka.Class, objectClass), KeyTemplate.Number(Cka.KeyType, Type), KeyTemplate.Label(Label)];

    private ulong Type =>
        Kind switch
        {
            HsmKeyKind.Rsa => Ckk.Rsa,
            HsmKeyKind.EllipticCurve => Ckk.Ec,
            HsmKeyKind.Aes => Ckk.Aes,
            _ => throw new ArgumentException($"The kind must be Rsa, EllipticCurve or Aes, not {Kind}."),
        };
}
