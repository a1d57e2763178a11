namespace Strongroom.HsmHost.CommandLine;

public sealed class PassphraseInputTests
{
    private readonly List<byte[]> _entries = [];

    [Fact]
    public void AskTwice_returns_the_normalised_form_and_clears_both_entries()
    {
        var passphrase = PassphraseInput.AskTwice("hsm-a", _ => Enter("u\u0308"u8));

        Assert.Equal("\u00FC"u8.ToArray(), passphrase);
        Assert.Equal(new byte[6], EnteredBytes());
    }

    [Fact]
    public void AskTwice_clears_both_entries_when_they_differ()
    {
        Assert.Throws<PassphraseException>(() => PassphraseInput.AskTwice("hsm-a", Ask));

        Assert.Equal(new byte[6], EnteredBytes());

        Memory<byte> Ask(string prompt) => Enter(_entries.Count == 0 ? "one"u8 : "two"u8);
    }

    [Fact]
    public void AskTwice_clears_the_first_entry_when_the_second_is_refused()
    {
        Assert.Throws<PassphraseException>(() => PassphraseInput.AskTwice("hsm-a", Ask));

        Assert.Equal(new byte[3], EnteredBytes());

        Memory<byte> Ask(string prompt) => _entries.Count == 0 ? Enter("one"u8) : throw new PassphraseException("");
    }

    private Memory<byte> Enter(ReadOnlySpan<byte> text)
    {
        _entries.Add(text.ToArray());
        return _entries[^1];
    }

    private byte[] EnteredBytes() => [.. _entries.SelectMany(entry => entry)];
}
