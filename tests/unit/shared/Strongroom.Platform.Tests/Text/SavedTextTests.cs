using System.Text;

namespace Strongroom.Platform.Tests.Text;

/// <summary>The same text in every encoding in which people save it.</summary>
public sealed class SavedTextTests
{
    private static readonly Encoding[] Encodings =
    [
        new UTF8Encoding(false),
        new UTF8Encoding(true),
        new UnicodeEncoding(false, true),
        new UnicodeEncoding(true, true),
        new UnicodeEncoding(false, false),
        new UnicodeEncoding(true, false),
    ];

    public static TheoryData<string, string, string> Lines
    {
        get
        {
            var lines = new TheoryData<string, string, string>();
            foreach (var encoding in Encodings)
            {
                foreach (
                    var (text, line) in new[]
                    {
                        ("Paßw0rd", "Paßw0rd"),
                        ("Paßw0rd\n", "Paßw0rd"),
                        ("Paßw0rd\r\n", "Paßw0rd"),
                        ("Paßw0rd \t\r\n", "Paßw0rd \t"),
                        ("Paßw0rd\n\n", "Paßw0rd"),
                        ("P\u010A\u0A00ss\nnext", "P\u010A\u0A00ss"),
                        ("w𝒫\r\r\n", "w𝒫\r"),
                    }
                )
                {
                    lines.Add(Name(encoding), text, line);
                }
            }

            return lines;
        }
    }

    [Theory]
    [MemberData(nameof(Lines))]
    public void Secret_is_the_first_line_with_any_encoding_and_line_end(string encoding, string text, string line)
    {
        using var file = new MemoryStream(Save(encoding, text));
        using var secret = SecretLine.Read(file, 64)!;
        Assert.Equal(line, Encoding.UTF8.GetString(secret.Text.Span));
    }

    [Theory]
    [MemberData(nameof(Lines))]
    public void Text_is_the_same_with_any_encoding(string encoding, string text, string line)
    {
        Assert.StartsWith(line, text, StringComparison.Ordinal);
        Assert.Equal(text, Encoding.UTF8.GetString(SavedText.ToUtf8(Save(encoding, text))));
        var path = Path.GetTempFileName();
        File.WriteAllBytes(path, Save(encoding, text));
        Assert.Equal(text, SavedText.ReadFile(path));
        File.Delete(path);
    }

    [Fact]
    public void Read_takes_only_the_first_line_from_a_pipe()
    {
        using var pipe = new MemoryStream(Encoding.Unicode.GetBytes("\uFEFFone\r\ntwo\r\n"));
        foreach (var expected in new[] { "one", "two", "" })
        {
            using var secret = SecretLine.Read(pipe, 64)!;
            Assert.Equal(expected, Encoding.UTF8.GetString(secret.Text.Span));
        }
    }

    [Theory]
    [InlineData("é𝒫", 6)]
    [InlineData("pass", 4)]
    [InlineData("pass\r\n", 4)]
    public void Secret_is_refused_when_it_is_longer_than_the_limit(string text, int longest)
    {
        foreach (var encoding in Encodings.Select(Name))
        {
            using var fits = SecretLine.Read(new MemoryStream(Save(encoding, text)), longest);
            Assert.NotNull(fits);
            Assert.Null(SecretLine.Read(new MemoryStream(Save(encoding, "x" + text)), longest));
            Assert.Null(SecretLine.Read(new MemoryStream(Save(encoding, new string('x', 1000))), longest));
        }
    }

    [Fact]
    public void Passwords_are_the_same_bytes_as_in_the_first_release()
    {
        using var marked = SecretLine.Read(new MemoryStream([0xEF, 0xBB, 0xBF, .. "word\r\n"u8]), 64)!;
        Assert.Equal([0xEF, 0xBB, 0xBF, .. "word\r"u8], marked.SavedBytes.ToArray());
        using var wide = SecretLine.Read(new MemoryStream(Encoding.Unicode.GetBytes("\uFEFFw\n")), 64)!;
        Assert.Equal([0xFF, 0xFE, (byte)'w', 0], wide.SavedBytes.ToArray());
    }

    [Theory]
    [InlineData(
        new byte[] { (byte)'a', (byte)'\n', (byte)'P', (byte)'r', 0xFC, (byte)'f' },
        "byte 0xFC on line 2, column 3 is not UTF-8. It was probably saved in Windows-1252"
    )]
    [InlineData(new byte[] { (byte)'P', (byte)'r', 0x81, (byte)'f' }, "byte 0x81 on line 1, column 3 is not UTF-8. It was probably saved in a DOS code page")]
    [InlineData(new byte[] { 0xFF, 0xFE, 0, 0, (byte)'a', 0, 0, 0 }, "it is UTF-32")]
    [InlineData(new byte[] { 0xFF, 0xFE, (byte)'a', 0, 0x3D, 0xD8, (byte)'b', 0 }, "half a character on line 1, column 2")]
    [InlineData(new byte[] { 0xFF, 0xFE, (byte)'a', 0, (byte)'b' }, "odd number of bytes")]
    [InlineData(new byte[] { (byte)'a', (byte)'b', 0, 0xFF }, "it is not a text")]
    public void Unknown_encoding_is_refused_with_its_position_and_probable_name(byte[] saved, string message)
    {
        Assert.Contains(message, SavedText.FaultOf(saved), StringComparison.Ordinal);
        var path = Path.GetTempFileName();
        File.WriteAllBytes(path, saved);
        Assert.StartsWith($"Cannot read {path}: ", Assert.Throws<UnreadableTextException>(() => SavedText.ReadFile(path)).Message, StringComparison.Ordinal);
        File.Delete(path);
    }

    [Fact]
    public async Task Pem_file_is_refused_when_it_has_more_than_16_MiB()
    {
        const int MaxLength = 16 << 20;
        var cancel = TestContext.Current.CancellationToken;
        using var folder = new TemporaryDirectory();
        var path = folder["long.pem"];
        await File.WriteAllBytesAsync(path, new byte[MaxLength], cancel);
        var longest = await SavedText.ReadPemFileAsync(path, cancel);
        Assert.Equal(MaxLength, longest.Length);

        await File.AppendAllTextAsync(path, "x", cancel);

        var refusal = await Assert.ThrowsAsync<IOException>(() => SavedText.ReadPemFileAsync(path, cancel));
        Assert.Equal($"Cannot read {path}: it is longer than the limit of 16 MiB. Check that you named the right file.", refusal.Message);
        Assert.Throws<IOException>(() => SavedText.ReadPemFile(path));
    }

    [Fact]
    public async Task Every_reader_stops_in_an_endless_stream()
    {
        const string Endless = "/dev/zero";
        var cancel = TestContext.Current.CancellationToken;
        (Func<Task> Read, int MiB)[] readers =
        [
            (() => Task.FromResult(SavedText.ReadBytes(Endless)), 16),
            (() => Task.FromResult(SavedText.ReadFile(Endless)), 16),
            (() => Task.FromResult(SavedText.ReadPemFile(Endless)), 16),
            (() => SavedText.ReadFileAsync(Endless, cancel), 16),
            (() => SavedText.ReadFileAsync(Endless, maxMiB: 1, cancel), 1),
            (() => SavedText.ReadPemFileAsync(Endless, cancel), 16),
            (() => Task.FromResult(SavedJson.ReadNode(Endless)), 64),
        ];
        foreach (var (read, limit) in readers)
        {
            Assert.Contains($"the limit of {limit} MiB", (await Assert.ThrowsAsync<IOException>(read)).Message, StringComparison.Ordinal);
        }
    }

    private static string Name(Encoding encoding) => $"{encoding.WebName}{(encoding.Preamble.Length > 0 ? " with a mark" : "")}";

    private static byte[] Save(string encoding, string text)
    {
        var chosen = Encodings.Single(one => Name(one) == encoding);
        return [.. chosen.Preamble, .. chosen.GetBytes(text)];
    }
}
