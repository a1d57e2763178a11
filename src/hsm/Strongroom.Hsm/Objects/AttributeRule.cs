namespace Strongroom.Hsm.Objects;

/// <summary>The rules for one attribute of one type of object, which is a row of <see cref="ObjectRules"/>.</summary>
/// <param name="Create">Whether the template of C_CreateObject can contain it.</param>
/// <param name="Generate">Whether the template of C_GenerateKey or C_GenerateKeyPair can contain it.</param>
/// <param name="Unwrap">Whether the template of C_UnwrapKey or C_DeriveKey can contain it.</param>
/// <param name="Later">How it can change after the object was created.</param>
/// <param name="Default">The default value of a boolean.</param>
/// <param name="Secret">Whether it is secret. Then it can't be read while the key is sensitive or not extractable, and is never stored with
/// the other attributes.</param>
internal sealed record AttributeRule(
    AttributeType Type,
    Given Create,
    Given Generate,
    Given Unwrap,
    Mutability Later,
    bool Default = false,
    bool Secret = false
)
{
    public Given RequirementFor(Origin origin) =>
        origin switch
        {
            Origin.Create => Create,
            Origin.Generate => Generate,
            _ => Unwrap,
        };
}
