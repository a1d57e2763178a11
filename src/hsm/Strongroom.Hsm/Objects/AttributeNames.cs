using System.Text;

namespace Strongroom.Hsm.Objects;

/// <summary>The names of attributes in the standard, for messages.</summary>
public static class AttributeNames
{
    /// <summary>Returns a name such as "CKA_MODULUS_BITS", or the number of an unknown type in hexadecimal.</summary>
    public static string Of(AttributeType type)
    {
        if (!Enum.IsDefined(type))
        {
            return $"0x{(ulong)type:x}";
        }

        return new StringBuilder(Constant("CKA", type.ToString()))
            .Replace("PRIME1", "PRIME_1")
            .Replace("PRIME2", "PRIME_2")
            .Replace("EXPONENT1", "EXPONENT_1")
            .Replace("EXPONENT2", "EXPONENT_2")
            .ToString();
    }

    /// <summary>Converts a name of this project to a constant of the standard, for example CKO and PrivateKey to "CKO_PRIVATE_KEY".</summary>
    public static string Constant(string prefix, string name)
    {
        var constant = new StringBuilder(prefix).Append('_');
        foreach (char c in name)
        {
            bool startsWord = char.IsUpper(c) && constant[^1] != '_';
            constant.Append(startsWord ? "_" : "").Append(char.ToUpperInvariant(c));
        }

        return constant.ToString();
    }
}
