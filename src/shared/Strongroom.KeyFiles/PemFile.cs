using System.Text;
using Strongroom.Files;

namespace Strongroom.KeyFiles;

/// <summary>The blocks of a PEM file (RFC 7468). Its text and its blocks are in pinned memory, and disposing clears them.</summary>
public sealed class PemFile : IDisposable
{
    private readonly char[] _text;

    /// <param name="file">The content of the file, in any encoding that <see cref="SavedText"/> reads.</param>
    public PemFile(ReadOnlySpan<byte> file)
    {
        var utf8 = SavedText.ToUtf8(file);
        _text = GC.AllocateUninitializedArray<char>(Encoding.UTF8.GetCharCount(utf8), pinned: true);
        Encoding.UTF8.GetChars(utf8, _text);
        CryptographicOperations.ZeroMemory(utf8);
        Blocks = DecodeBlocks(_text);
    }

    public PemFile(string text)
    {
        _text = GC.AllocateUninitializedArray<char>(text.Length, pinned: true);
        text.CopyTo(_text);
        Blocks = DecodeBlocks(_text);
    }

    public ReadOnlySpan<char> Text => _text;

    /// <summary>Damaged blocks are missing here, and so are those in the format of <see cref="EncryptedPem"/>.</summary>
    public List<(string Label, byte[] Der)> Blocks { get; }

    public void Dispose()
    {
        Array.Clear(_text);
        Blocks.ForEach(block => CryptographicOperations.ZeroMemory(block.Der));
    }

    private static List<(string Label, byte[] Der)> DecodeBlocks(Span<char> text)
    {
        QuotedPem.Unquote(text);
        List<(string, byte[])> blocks = [];
        while (PemEncoding.TryFind(text, out var fields))
        {
            var der = GC.AllocateUninitializedArray<byte>(fields.DecodedDataLength, pinned: true);
            Convert.TryFromBase64Chars(text[fields.Base64Data], der, out _);
            blocks.Add((text[fields.Label].ToString(), der));
            text = text[fields.Location.End..];
        }

        return blocks;
    }
}
