using System.Text.Unicode;
using Strongroom.Audit.Records;

namespace Strongroom.Hsm.Audit;

/// <summary>The detail of an event has a maximum length, so a longer text takes several events.</summary>
internal static class EventText
{
    /// <summary>Splits a text into parts that each fit into one event, after a space if possible.</summary>
    public static IEnumerable<string> Split(string text)
    {
        byte[] buffer = new byte[RecordLayout.MaxTextLength];
        while (text.Length > 0)
        {
            Utf8.FromUtf16(text, buffer, out int length, out _); // Finds how many characters fit into one event.
            int lastSpace = length < text.Length ? text.LastIndexOf(' ', length - 1) : -1;
            if (lastSpace > length / 2)
            {
                length = lastSpace + 1;
            }

            yield return text[..length];
            text = text[length..];
        }
    }
}
