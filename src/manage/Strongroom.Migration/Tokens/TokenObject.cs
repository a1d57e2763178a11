using System.Text;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>A key, certificate or data object of a token, with all its attributes that are not secret.</summary>
internal sealed record TokenObject(Pkcs11Token Owner, ulong Handle, ObjectAttributes Attributes)
{
    private static readonly Ck.Attribute[] CommonKeyAttributes = [KeyType, Id, StartDate, EndDate, Derive, AllowedMechanisms];
    private static readonly Ck.Attribute[] Uses = [Encrypt, Decrypt, Sign, Verify, Wrap, Unwrap, Derive, Encapsulate, Decapsulate];
    private static readonly Ck.Attribute[] Protection = [Sensitive, Extractable, WrapWithTrusted];
    private static readonly Ck.Attribute[] PublicNumbers = [Modulus, PublicExponent, EcParameters, EcPoint, ParameterSet];
    private static readonly Ck.Attribute[] Templates = [WrapTemplate, UnwrapTemplate, DeriveTemplate, EncapsulateTemplate, DecapsulateTemplate];

    // Older tokens refuse templates that mention these attributes. So they are copied only if they differ from the standard's default.
    private static readonly Ck.Attribute[] TrueByDefault = [Modifiable, Copyable, Destroyable];
    private static readonly Ck.Attribute[] FalseByDefault = [AlwaysAuthenticate, WrapWithTrusted, Encapsulate, Decapsulate];

    public bool IsKey => Attributes.Class is Ck.Class.PublicKey or Ck.Class.PrivateKey or Ck.Class.SecretKey;

    public bool IsSecret => Attributes.Class is Ck.Class.PrivateKey or Ck.Class.SecretKey;

    /// <summary>Label and id, for people.</summary>
    public string Name => (Encoding.UTF8.GetString(Attributes[Label]) + IdSuffix).Trim();

    public string Kind =>
        Attributes.Class switch
        {
            Ck.Class.PublicKey => $"{TypeName} public key",
            Ck.Class.PrivateKey => $"{TypeName} private key",
            Ck.Class.SecretKey => $"{TypeName} secret key",
            Ck.Class.Certificate => "certificate",
            Ck.Class.Data => "data",
            var other => $"object of class 0x{(ulong)other:X}",
        };

    public bool HasKnownType => Enum.IsDefined(Attributes.Class) && (!IsKey || Enum.IsDefined(Attributes.KeyType) || Ck.IsHmac(Attributes.KeyType));

    public bool HasTemplate => IsKey && Templates.Any(name => Owner.LengthOf(Handle, name) > 0);

    /// <summary>The template that finds objects with the same names in Strongroom. There, a copy can have an id that its original lacks.</summary>
    public ObjectAttributes SameNamesTemplate
    {
        get
        {
            var names = ObjectAttributes.Of(Attributes.Class).SetTrue(Token).Set(Label, Attributes[Label]);
            return Attributes.Class == Ck.Class.Data || MissingIds.Applies(Attributes) ? names : names.Set(Id, Attributes[Id]);
        }
    }

    private string IdSuffix => Attributes[Id] is [] ? "" : $" (id {Convert.ToHexStringLower(Attributes[Id])})";

    private string TypeName =>
        Attributes.KeyType switch
        {
            Ck.KeyType.Generic or Ck.KeyType.Edwards or Ck.KeyType.Montgomery => Attributes.KeyType.ToString(),
            var type when Enum.IsDefined(type) => type.ToString().ToUpperInvariant().Replace("ML", "ML-", StringComparison.Ordinal),
            var type => Ck.IsHmac(type) ? "HMAC" : $"type 0x{(ulong)type:X}",
        };

    public static TokenObject Read(Pkcs11Token token, ulong handle)
    {
        var kind = token.Read(handle, Class).Class;
        Ck.Attribute[] names = kind switch
        {
            Ck.Class.SecretKey => [.. CommonKeyAttributes, .. Protection, Encrypt, Decrypt, Sign, Verify, Wrap, Unwrap, Trusted, ValueLength],
            Ck.Class.PrivateKey =>
            [
                .. CommonKeyAttributes,
                .. Protection,
                .. PublicNumbers,
                Subject,
                Decrypt,
                Sign,
                SignRecover,
                Unwrap,
                Decapsulate,
                AlwaysAuthenticate,
            ],
            Ck.Class.PublicKey => [.. CommonKeyAttributes, .. PublicNumbers, Subject, Encrypt, Verify, VerifyRecover, Wrap, Encapsulate, Trusted, Value],
            Ck.Class.Certificate => [CertificateType, Id, Subject, Issuer, SerialNumber, StartDate, EndDate, Trusted, Value],
            Ck.Class.Data => [Application, ObjectId, Value],
            _ => [],
        };
        return new(token, handle, token.Read(handle, [Class, Private, Label, .. TrueByDefault, .. names]));
    }

    /// <summary>The template for the object's copy. It lacks CKA_TRUSTED, which needs a security officer.</summary>
    public ObjectAttributes TemplateForCopy()
    {
        var names = Attributes.Values.Keys.Where(name => name is not (Trusted or ValueLength) && !IsInWrappedKey(name) && !HasDefault(name));
        return new ObjectAttributes().SetTrue(Token).CopyFrom(Attributes, names);

        bool IsInWrappedKey(Ck.Attribute name) => IsSecret && PublicNumbers.Contains(name);

        bool HasDefault(Ck.Attribute name) => Attributes.IsTrue(name) ? TrueByDefault.Contains(name) : FalseByDefault.Contains(name);
    }

    /// <summary>The template for a dry run's copy: a session object that can be destroyed.</summary>
    public ObjectAttributes TemplateForDryRun()
    {
        var template = TemplateForCopy().Set(Token, false);
        return template.Values.ContainsKey(Destroyable) ? template.SetTrue(Destroyable) : template;
    }

    public List<Ck.Attribute> UsesMissingIn(TokenObject other) => [.. Uses.Where(use => Attributes.IsTrue(use) && !other.Attributes.IsTrue(use))];
}
