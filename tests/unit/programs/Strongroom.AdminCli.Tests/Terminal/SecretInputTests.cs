using System.Text;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class SecretInputTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Secret_has_at_most_1024_bytes_and_needs_a_readable_file()
    {
        var longest = new string('x', 1024);

        Assert.Equal(longest, Encoding.UTF8.GetString(SecretInput.Read(Save(Encoding.ASCII, $"{longest}\nnext\n"), "Password")));
        Assert.Throws<RefusalException>(() => SecretInput.Read(Save(Encoding.ASCII, $"{longest}x\n"), "Password"));
        Assert.Throws<RefusalException>(() => SecretInput.Read(_folder["missing"], "Password"));
        Assert.Throws<RefusalException>(() => SecretInput.Read(_folder.Path, "Password"));
        Assert.Single(SecretInput.ReadExisting(Save(Encoding.ASCII, "password\r\n"), "Password"));
    }

    [Fact]
    public void A_new_password_in_another_encoding_is_refused_because_nobody_could_type_it()
    {
        var refusal = Assert.Throws<RefusalException>(() => SecretInput.Read(Save(Encoding.Latin1, "Gehäimnis\n"), "New password", confirm: true));
        Assert.Contains("Save it as UTF-8", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("imnis", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_existing_password_is_tried_in_the_forms_in_which_releases_stored_it()
    {
        string[] forms =
        [
            .. SecretInput
                .ReadExisting(Save(new UTF8Encoding(encoderShouldEmitUTF8Identifier: true), "Pa\u0308ssword\r\n"), "Password")
                .Select(Encoding.UTF8.GetString),
        ];
        Assert.Equal(["P\u00E4ssword", "Pa\u0308ssword", "\uFEFFPa\u0308ssword"], forms);
        Assert.Equal([0x50, 0xE4, .. "ssword"u8], Assert.Single(SecretInput.ReadExisting(Save(Encoding.Latin1, "Pässword"), "Password")));
    }

    [Theory]
    [InlineData("FFFE5000E4000D000A00", "50C3A4 FFFE5000E4000D00")]
    [InlineData("5000E4000A00", "50C3A4 5000E400")]
    [InlineData("005000E4", "50C3A4 005000E4")]
    public void An_existing_password_in_UTF16_is_tried_as_text_and_as_bytes(string saved, string forms)
    {
        File.WriteAllBytes(_folder["password"], Convert.FromHexString(saved));

        Assert.Equal(forms, string.Join(' ', SecretInput.ReadExisting(_folder["password"], "Password").Select(Convert.ToHexString)));
    }

    [Theory]
    [InlineData("", "no line")]
    [InlineData("\n", "an empty line")]
    public void Refusal_names_the_missing_secret(string text, string found)
    {
        var refusal = Assert.Throws<RefusalException>(() => SecretInput.Read(Save(Encoding.ASCII, text), "Password of bob:secret"));
        Assert.EndsWith($"has {found} for \"Password of bob\".", refusal.Message, StringComparison.Ordinal);
    }

    private string Save(Encoding encoding, string text)
    {
        File.WriteAllBytes(_folder["password"], [.. encoding.Preamble, .. encoding.GetBytes(text)]);
        return _folder["password"];
    }
}
