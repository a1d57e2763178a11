using Strongroom.Kms.MultiRegion;
using Strongroom.Kms.Records;

namespace Strongroom.Kms.Tests.MultiRegion;

public sealed class SentMaterialTests
{
    [Theory]
    [InlineData("a", "a", "a")]
    [InlineData("a", "abc", "abc")]
    [InlineData("abc", "ab", null)] // older
    [InlineData("abc", "xyz", null)] // another key's
    [InlineData("abc", "abd", "abcd")] // rolled back to b, and rotated again
    [InlineData("abcd", "abd", "abcd")]
    [InlineData("abcd", "abde", "abcde")]
    [InlineData("abcde", "abd", null)]
    public void Key_accepts_newer_material_and_keeps_its_existing_material(string known, string sent, string? joined) =>
        Assert.Equal(joined, SentMaterial.Join(Of(known), Of(sent)) is { } all ? string.Concat(all.Select(material => material.Id)) : null);

    private static Material[] Of(string ids) => [.. ids.Select(id => new Material(id.ToString(), [], []))];
}
