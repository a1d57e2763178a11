using System.Text;

namespace Strongroom.Platform.Tests.Text;

/// <summary>The same text in every encoding in which people save it.</summary>
public sealed class SavedTextTests
{
    private const string Advice = "it is not UTF-8 text. Save it as UTF-8 and try again.";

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
    public void Text_and_new_secret_need_UTF8_or_a_mark(string encoding, string text, string line)
    {
        Assert.StartsWith(line, text, StringComparison.Ordinal);
        using var folder = new TemporaryDirectory();
        var saved = Save(encoding, text);
        File.WriteAllBytes(folder["file"], saved);
        using var secret = SecretLine.Read(new MemoryStream(saved), 64)!;
        if (encoding is "utf-16" or "utf-16BE")
        {
            Assert.Equal(Advice, secret.Fault);
            Assert.Throws<UnreadableTextException>(() => SavedText.ReadFile(folder["file"]));
            return;
        }

        Assert.Null(secret.Fault);
        Assert.Equal(text, Encoding.UTF8.GetString(SavedText.ToUtf8(saved)));
        Assert.Equal(text, SavedText.ReadFile(folder["file"]));
    }

    [Theory]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public void Mark_of_UTF32_is_not_taken_for_that_of_UTF16(string encoding)
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["file"], "Paßw0rd\n", Encoding.GetEncoding(encoding));
        using var file = File.OpenRead(folder["file"]);
        using var secret = SecretLine.Read(file, 64)!;

        Assert.Equal("Paßw0rd\n", SavedText.ReadFile(folder["file"]));
        Assert.Contains("Save it as UTF-8", secret.Fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8", "", true)]
    [InlineData("utf-8", "\uFEFF", true)]
    [InlineData("utf-16", "\uFEFF", true)]
    [InlineData("utf-16BE", "\uFEFF", true)]
    [InlineData("latin1", "friendlyName: Prüfung\r\n", true)]
    [InlineData("utf-16", "", false)]
    [InlineData("utf-16BE", "", false)]
    public void Pem_file_is_read_as_people_save_it_or_refused_with_advice(string encoding, string before, bool isRead)
    {
        const string Block = "-----BEGIN A----- \r\nAAAA\r\n-----END A-----";
        using var folder = new TemporaryDirectory();
        var path = folder["a.pem"];
        File.WriteAllBytes(path, Encoding.GetEncoding(encoding).GetBytes(before + Block));
        if (!isRead)
        {
            Assert.Equal($"Cannot read {path}: {Advice}", Assert.Throws<UnreadableTextException>(() => SavedText.ReadPemFile(path)).Message);
            return;
        }

        var text = SavedText.ReadPemFile(path);
        Assert.Equal(Block, text[System.Security.Cryptography.PemEncoding.Find(text).Location]);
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
    [InlineData("610A5072FC66")] // Windows-1252
    [InlineData("50728166")] // a DOS code page
    [InlineData("EFBBBF5072FC66")] // Windows-1252 after the mark of UTF-8
    [InlineData("FFFE61003DD86200")] // half a character of UTF-16
    [InlineData("FFFE610062")] // half a unit of UTF-16
    [InlineData("FFFE0000610000")] // a part of a unit of UTF-32
    [InlineData("61006200")] // UTF-16 without a mark
    [InlineData("616200FF")]
    public void Other_bytes_are_refused_with_the_name_of_the_file(string hex)
    {
        using var folder = new TemporaryDirectory();
        var path = folder["file"];
        File.WriteAllBytes(path, Convert.FromHexString(hex));

        Assert.Equal($"Cannot read {path}: {Advice}", Assert.Throws<UnreadableTextException>(() => SavedText.ReadFile(path)).Message);
        Assert.Equal(Advice, Assert.Throws<System.Text.Json.JsonException>(() => SavedJson.ReadNode(path)).Message);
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
