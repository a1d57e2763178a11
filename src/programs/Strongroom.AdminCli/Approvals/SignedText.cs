using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;

namespace Strongroom.AdminCli.Approvals;

/// <summary>A text that an admin with a second factor signs for <c>--as-signature-file</c>.</summary>
/// <remarks>The signature can't approve a quorum token: the text is ASCII, and the first byte of approval data (a CBOR array) is not.</remarks>
internal sealed class SignedText
{
    private readonly string _path;
    private readonly string _text;

    /// <param name="path">The new file for the signature.</param>
    /// <param name="text">The text, as the HSM's refusal quotes it.</param>
    /// <exception cref="RefusalException">The file exists, or the text can't be shown as it is signed.</exception>
    public SignedText(string path, string text)
    {
        _path = OutputFile.RequireUnusedPath(path);
        if (text.Length == 0 || Printable.Text(text) != text)
        {
            throw new RefusalException("--text is empty, or contains characters that are not printable ASCII.");
        }

        _text = text;
    }

    public void Show(string user)
    {
        Screen.Line($"{user} approves with a second factor:");
        Screen.Line($"  {_text}");
    }

    /// <summary>Writes the signature of the text's SHA-256.</summary>
    public void Sign(ApprovalKey key)
    {
        var signature = key.Sign(SHA256.HashData(Encoding.UTF8.GetBytes(_text)));
        using var file = new FileStream(_path, FileMode.CreateNew, FileAccess.Write);
        file.Write(signature);
    }
}
