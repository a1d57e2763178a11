using System.Text;
using System.Text.Unicode;

namespace Strongroom.HsmHost.Transport;

/// <summary>The protocol limits texts in bytes of UTF-8. A client refuses a whole reply if a text is longer.</summary>
internal static class ProtocolText
{
    private const int MaxCauseBytes = 1024;

    /// <summary>Returns the beginning of a text that fits into the limit. It never splits a character.</summary>
    public static string Cut(string text, int maxBytes = MaxCauseBytes)
    {
        var buffer = new byte[maxBytes];
        Utf8.FromUtf16(text, buffer, out _, out var written);
        return Encoding.UTF8.GetString(buffer, 0, written);
    }
}
