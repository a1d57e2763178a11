using System.Text;

namespace Strongroom.KeyFiles;

/// <summary>A passphrase as characters, because PKCS#12 and JKS derive their keys from UTF-16. Disposing clears it.</summary>
internal sealed class FilePassphrase : IDisposable
{
    /// <param name="utf8">It is cleared.</param>
    public FilePassphrase(byte[] utf8)
    {
        Text = GC.AllocateUninitializedArray<char>(Encoding.UTF8.GetCharCount(utf8), pinned: true);
        Encoding.UTF8.GetChars(utf8, Text);
        CryptographicOperations.ZeroMemory(utf8);
    }

    public char[] Text { get; }

    public void Dispose() => Array.Clear(Text);
}
