using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Pkcs11;

namespace Strongroom.Hsm.Tests.KeyTheft;

#pragma warning disable CA5394 // A seed makes the search repeatable.

/// <summary>Chooses mechanisms and templates from the module's own tables, so that the search also tries each new row.</summary>
internal sealed class Dice(int seed)
{
    private readonly Random _random = new(seed);

    public bool OneIn(int count) => _random.Next(count) == 0;

    public T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    /// <summary>Usually picks an item that fits, because few calls would succeed otherwise.</summary>
    public T Prefer<T>(IReadOnlyList<T> items, Func<T, bool> fits)
    {
        T[] fitting = [.. items.Where(fits)];
        return Pick(fitting.Length == 0 || OneIn(10) ? items : fitting);
    }

    public byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }

    public KeyType SecretType() =>
        OneIn(6) ? Pick([.. Enum.GetValues<KeyType>().Where(KeyImport.IsSecretType)]) : Pick([KeyType.Aes, KeyType.Aes, KeyType.GenericSecret]);

    public RawAttribute[] NewKey(ObjectClass objectClass, KeyType type, Origin origin)
    {
        List<RawAttribute> template = [AttributeType.Class.Is(objectClass), AttributeType.KeyType.Is(type)];
        foreach (AttributeRule rule in RulesOf(objectClass, type))
        {
            bool isAllowed = rule.RequirementFor(origin) == Given.May && rule.Later != Mutability.ByAdmin;
            if (IsFlag(rule) && (isAllowed ? !OneIn(8) : OneIn(100)))
            {
                template.Add(rule.Type.Is(!OneIn(3)));
            }
            else if (IsTemplate(rule) && OneIn(20))
            {
                template.Add(Value(rule));
            }
        }

        if (type == KeyType.Aes && OneIn(3))
        {
            template.Add(
                OneIn(3) ? Templates.Allowing(Ckm.AesKeyWrap, Prefer(MechanismCatalog.All, one => one is CipherMechanism).Number) : Templates.OnlyKeyWrap
            );
        }

        if (objectClass == ObjectClass.SecretKey && type != KeyType.Des3 && (origin is Origin.Generate or Origin.Derive || OneIn(6)))
        {
            template.Add(AttributeType.ValueLen.Is(Pick<ulong>([Knowledge.Piece, 16, 32, 32, 32, 32])));
        }

        return [.. template];
    }

    public RawAttribute[] Change(HsmObject item)
    {
        AttributeRule[] rules =
        [
            .. RulesOf(item.Class, item.KeyType).Where(rule => IsFlag(rule) || IsTemplate(rule) || rule.Type == AttributeType.AllowedMechanisms),
        ];
        return OneIn(3) ? [Value(Pick(rules)), Value(Pick(rules))] : [Value(Pick(rules))];
    }

    private static IEnumerable<AttributeRule> RulesOf(ObjectClass objectClass, KeyType? type) =>
        ObjectRules.Find(objectClass, type)!.Values.OrderBy(rule => rule.Type);

    private static bool IsFlag(AttributeRule rule) => AttributeKinds.FlagOf(rule.Type) != ObjectFlags.None;

    private static bool IsTemplate(AttributeRule rule) => AttributeKinds.Find(rule.Type)!.Kind == ValueKind.Template;

    private RawAttribute Value(AttributeRule rule)
    {
        if (IsTemplate(rule))
        {
            return rule.Type.Is(Pick([AttributeType.Sensitive, AttributeType.Extractable, AttributeType.Trusted]).Is(OneIn(2)));
        }

        return IsFlag(rule) ? rule.Type.Is(!OneIn(3)) : rule.Type.Is(Templates.Empty);
    }
}
