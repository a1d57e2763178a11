using System.Text.RegularExpressions;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Tests.Objects;

public sealed class NumericAttributeTests
{
    [Fact]
    public void DLL_for_Windows_converts_every_attribute_that_has_numbers()
    {
        var table = Regex.Match(File.ReadAllText(Path.Combine(Repository.Folder, "native/pkcs11/session/attributes.c")), @"numeric\[\] = \{[^}]+").Value;
        Assert.Equal(
            Enum.GetValues<AttributeType>()
                .Where(type => AttributeKinds.Find(type)?.Kind is ValueKind.Number or ValueKind.Mechanisms)
                .Select(type => type.ToString().ToUpperInvariant())
                .Order(),
            Regex.Matches(table, @"(?<=CKA_)\w+").Select(name => name.Value.Replace("_", "", StringComparison.Ordinal)).Order()
        );
    }
}
