using Strongroom.Files;
using Strongroom.HsmHost.RootsOfTrust.Shares;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>Reads shares from the terminal without showing them, or from a pipe.</summary>
internal static class ShareInput
{
    private const int MaxLength = 1024;

    /// <summary>Reads the text of the next share, which can have several lines. The caller must dispose it.</summary>
    /// <returns>Null if the pipe has ended, or the person has only pressed Enter.</returns>
    public static SecretBuffer? Read(bool fromPipe, string prompt)
    {
        var text = ReadLine(fromPipe, prompt);
        while (text is { Length: < MaxLength } && Share.IsUnfinished(text.Span))
        {
            using var rest = ReadLine(fromPipe, "The rest of this share, or Enter if there is no more: ");
            if (rest is null)
            {
                break;
            }

            using var beginning = text;
            text = SecretBuffer.Allocate(beginning.Length + rest.Length);
            beginning.Span.CopyTo(text.Span);
            rest.Span.CopyTo(text.Span[beginning.Length..]);
        }

        return text;
    }

    private static SecretBuffer? ReadLine(bool fromPipe, string prompt) => fromPipe ? ReadFromPipe() : ReadFromTerminal(prompt);

    private static SecretBuffer? ReadFromTerminal(string prompt)
    {
        while (true)
        {
            var typed = PassphraseInput.ReadHidden(prompt, "a share");
            using var clearedOnExit = new ClearedBytes(typed);

            // Ask again after a comment line, because people paste a whole file with its comments.
            if (typed.Span.TrimStart(" \t"u8) is not [(byte)'#', ..])
            {
                return typed.IsEmpty ? null : SecretBuffer.CopyOf(typed.Span);
            }
        }
    }

    // Returns the next line that is neither empty nor a comment. Null at the end of the input.
    private static SecretBuffer? ReadFromPipe()
    {
        while (true)
        {
            using var line = SecretLine.Read(SecretPipe.Shared, MaxLength) ?? throw new ShareException("this is not a share: its line is too long");
            if (line.IsEndOfInput)
            {
                return null;
            }

            var text = line.Text.Span.Trim(" \t"u8);
            if (!text.IsEmpty && text[0] != '#')
            {
                return SecretBuffer.CopyOf(text);
            }
        }
    }

    /// <summary>Reads shares until there are enough, and combines them. A person can enter a refused share again.</summary>
    /// <returns>The set's private key, in pinned memory that the caller must clear.</returns>
    /// <exception cref="ShareException">There are too few shares, or the pipe contains a wrong one.</exception>
    public static Memory<byte> ReadEnough(ShareSet set, bool fromPipe, string purpose)
    {
        using var given = new GivenShares(set);
        while (!given.AreEnough)
        {
            using var text = Read(fromPipe, $"Share {given.Count + 1} of {set.Threshold} of set {set.Id}, {purpose}: ")
                ?? throw new ShareException($"too few shares of {set.Summary}: {given.Count} given. Repeat the command with {set.Threshold} different shares");
            try
            {
                _ = given.Add(text.Span);
            }
            catch (ShareException refused) when (!fromPipe)
            {
                Console.Error.WriteLine($"strongroom-hsm: {refused.Message}");
            }
        }

        using var combined = given.Combine();
        return PassphraseInput.CopyToPinned(combined.Span);
    }
}
