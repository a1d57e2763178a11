using System.Text.Json;
using Strongroom.EndToEnd.Tests.Wycheproof;

namespace Strongroom.EndToEnd.Tests.Acvp;

/// <summary>One test of tests/data/vectors/acvp. A field is looked up in the test, and then in its group.</summary>
internal sealed class AcvpCase(JsonElement group, JsonElement test)
{
    /// <summary>False if the input was damaged on purpose.</summary>
    public bool MustPass => !Has("testPassed") || Field("testPassed").GetBoolean();

    public byte[] this[string name] => Convert.FromHexString(Text(name));

    /// <summary>
    /// Runs every test of a file. Fails with the numbers of the tests for which <paramref name="passes"/> differs from <see cref="MustPass"/>.
    /// </summary>
    public static void Run(string name, Func<AcvpCase, bool> passes)
    {
        using var file = new VectorFile(name);
        var cases = file.Vectors.Select(one => new AcvpCase(one.Group, one.Vector.Json)).ToArray();
        Assert.Contains(cases, one => one.MustPass);
        Assert.Empty(cases.Where(one => passes(one) != one.MustPass).Select(one => one.Number("tcId")));
    }

    /// <summary>Returns Wycheproof's name for a hash of ACVP.</summary>
    public static string HashName(string name) => name.Replace("SHA2-", "SHA-", StringComparison.Ordinal);

    public bool Has(string name) => test.TryGetProperty(name, out _) || group.TryGetProperty(name, out _);

    public JsonElement Field(string name) => test.TryGetProperty(name, out var field) ? field : group.GetProperty(name);

    public string Text(string name) => Field(name).GetString()!;

    public int Number(string name) => Field(name).GetInt32();
}
