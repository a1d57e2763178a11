using System.IO.Compression;
using System.Text.Json;

namespace Strongroom.Hsm.Tests.Mechanisms;

/// <summary>Reads a file of tests/data/vectors/wycheproof.</summary>
internal static class Wycheproof
{
    /// <summary>A test case with the group that it belongs to.</summary>
    public readonly record struct Case(JsonElement Group, JsonElement Test)
    {
        public int Id => Test.GetProperty("tcId").GetInt32();

        public string Result => Test.GetProperty("result").GetString()!;

        public bool IsValid => Result == "valid";

        public byte[] Bytes(string name) => Convert.FromHexString(Test.GetProperty(name).GetString()!);

        public byte[] GroupBytes(string name) => Convert.FromHexString(Group.GetProperty(name).GetString()!);

        public int GroupNumber(string name) => Group.GetProperty(name).GetInt32();

        public string GroupText(string name) => Group.GetProperty(name).GetString()!;

        public override string ToString() => $"case {Id} ({Test.GetProperty("comment").GetString()})";
    }

    /// <summary>Runs every case. Fails if the file has none, or with a list of those whose result differs from the file's.</summary>
    /// <param name="file">The file's name without its suffix.</param>
    /// <param name="works">Runs a case and returns whether the HSM accepted it.</param>
    public static void Run(string file, Func<Case, bool> works)
    {
        using var document = Read(file);
        var wrong = new List<string>();
        var count = 0;
        foreach (var group in document.RootElement.GetProperty("testGroups").EnumerateArray())
        {
            foreach (var test in group.GetProperty("tests").EnumerateArray())
            {
                var one = new Case(group, test);
                count++;
                var worked = works(one);
                if (one.Result != "acceptable" && worked != one.IsValid)
                {
                    wrong.Add($"{one}: expected {one.Result}");
                }
            }
        }

        Assert.Equal(document.RootElement.GetProperty("numberOfTests").GetInt32(), count);
        Assert.Empty(wrong);
    }

    public static JsonDocument Read(string file)
    {
        using var stream = new GZipStream(File.OpenRead(Path.Combine(AppContext.BaseDirectory, "vectors", file + ".json.gz")), CompressionMode.Decompress);
        return JsonDocument.Parse(stream);
    }
}
