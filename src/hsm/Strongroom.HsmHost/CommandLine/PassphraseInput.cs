using System.Security.Cryptography;
using System.Text;
using Strongroom.Files;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>Reads a passphrase from a pipe, or the terminal without echo. Clear the pinned result after use.</summary>
internal static class PassphraseInput
{
    private const int MaxLength = 1024;

    /// <summary>Asks for a new passphrase twice, because a mistyped passphrase can't be recovered.</summary>
    /// <param name="fromPipe">Whether to read the first line of standard input instead.</param>
    /// <exception cref="PassphraseException">There is no terminal, the passphrase is empty or has more than 1024 bytes, the two entries
    /// differ, or <see cref="NewSecret"/> refuses the text.</exception>
    public static Memory<byte> ReadNew(string hsm, bool fromPipe)
    {
        Memory<byte> passphrase = fromPipe ? ReadNewFromPipe() : AskTwice(hsm, ReadFromTerminal);
        if (NewSecret.FaultOf(passphrase.Span) is not { } fault)
        {
            return passphrase;
        }

        var mayBeWrongLine = fromPipe && PublicText.Describe(passphrase.Span) is not null;
        CryptographicOperations.ZeroMemory(passphrase.Span);
        throw new PassphraseException(
            $"the new passphrase is refused, because it {fault}. "
                + (mayBeWrongLine ? "Give only as many shares as are needed, and put the passphrase on a line of its own" : "Correct it, or choose another one")
        );
    }

    /// <summary>Returns the normalised form of a new passphrase, and clears both entries.</summary>
    /// <param name="ask">Shows a prompt, and returns the entry.</param>
    internal static byte[] AskTwice(string hsm, Func<string, Memory<byte>> ask)
    {
        Console.Error.WriteLine($"Choose a passphrase for {hsm}. It is needed after every start; without it the keys are lost.");
        using var first = new ClearedBytes(ask("New passphrase: "));
        using var second = new ClearedBytes(ask("The same again: "));
        if (!CryptographicOperations.FixedTimeEquals(first.Bytes.Span, second.Bytes.Span))
        {
            throw new PassphraseException("the two passphrases differ");
        }

        return TypedText.Normalize(first.Bytes.Span);
    }

    /// <summary>
    /// Asks for an existing passphrase, or reads it from standard input. Returns the forms to try, the normalised
    /// Unicode form first. Earlier releases did not normalise passphrases. The first release even kept the line's
    /// byte-order mark and carriage return.
    /// </summary>
    public static Memory<byte>[] ReadExisting(bool fromPipe, string prompt)
    {
        if (fromPipe)
        {
            return ReadExistingFromPipe();
        }

        using var typed = new ClearedBytes(ReadFromTerminal(prompt));
        return ListUnicodeForms(typed.Bytes.Span);
    }

    /// <summary>Sends the Unicode forms of a passphrase until one is accepted, and then clears them all.</summary>
    /// <remarks>Do not use this where the HSM counts wrong passphrases.</remarks>
    /// <returns>Null if a form was accepted, otherwise the cause of the first refusal.</returns>
    public static async Task<string?> SendEachAsync(Memory<byte>[] passphrases, Func<ReadOnlyMemory<byte>, Task<string?>> send)
    {
        try
        {
            var firstRefusal = await send(passphrases[0]);
            for (var i = 1; firstRefusal is not null && i < passphrases.Length; i++)
            {
                if (await send(passphrases[i]) is null)
                {
                    return null;
                }
            }

            return firstRefusal;
        }
        finally
        {
            Array.ForEach(passphrases, passphrase => CryptographicOperations.ZeroMemory(passphrase.Span));
        }
    }

    private static byte[] ReadNewFromPipe()
    {
        using var line = ReadLine();
        if (line.Fault is { } fault)
        {
            throw new PassphraseException($"the passphrase can't be read: {fault}");
        }

        return TypedText.Normalize(line.Text.Span);
    }

    private static Memory<byte>[] ReadExistingFromPipe()
    {
        using var line = ReadLine();
        // The first release used the line's raw bytes as the passphrase, so try those too if they differ.
        var equalsRawBytes = line.Text.Span.SequenceEqual(line.SavedBytes.Span);
        return equalsRawBytes ? ListUnicodeForms(line.Text.Span) : [.. ListUnicodeForms(line.Text.Span), CopyToPinned(line.SavedBytes.Span)];
    }

    private static SecretLine ReadLine()
    {
        var line = SecretLine.Read(SecretPipe.Shared, MaxLength) ?? throw TooLong();
        if (line.Text.IsEmpty)
        {
            line.Dispose();
            throw new PassphraseException("no passphrase was given");
        }

        return line;
    }

    private static PassphraseException TooLong() => new($"a passphrase can have at most {MaxLength} bytes");

    // Returns the Unicode forms to try. The file's byte-order mark is already removed, so another one belongs to the
    // passphrase. FormsOf would drop that mark, so a form that keeps it is added.
    private static Memory<byte>[] ListUnicodeForms(ReadOnlySpan<byte> text) =>
        text.StartsWith("\uFEFF"u8) ? [TypedText.Normalize(text), .. TypedText.FormsOf(text)] : [.. TypedText.FormsOf(text)];

    /// <summary>Copies a secret into pinned memory, which the caller must clear.</summary>
    public static Memory<byte> CopyToPinned(ReadOnlySpan<byte> secret)
    {
        var copy = GC.AllocateUninitializedArray<byte>(secret.Length, pinned: true);
        secret.CopyTo(copy);
        return copy;
    }

    /// <summary>Reads a line from the terminal without showing it. The caller must clear it. It can be empty.</summary>
    /// <param name="what">Names the secret in messages.</param>
    public static Memory<byte> ReadHidden(string prompt, string what)
    {
        if (Console.IsInputRedirected)
        {
            throw new PassphraseException($"there is no terminal to ask for {what}; give it on standard input with --passphrase-stdin");
        }

        var bytes = GC.AllocateArray<byte>(MaxLength + 4, pinned: true); // Room for one more UTF-8 character.
        using var clearedOnExit = new ClearedBytes(bytes); // Also clears the characters that Backspace has removed.
        var length = ReadKeystrokes(bytes, prompt);
        return length <= MaxLength ? CopyToPinned(bytes.AsSpan(0, length)) : throw TooLong();
    }

    private static Memory<byte> ReadFromTerminal(string prompt) =>
        ReadHidden(prompt, "the passphrase") is { IsEmpty: false } typed ? typed : throw new PassphraseException("no passphrase was given");

    private static int ReadKeystrokes(byte[] bytes, string prompt)
    {
        _ = Console.KeyAvailable; // turns off the echo before the prompt appears
        Console.Error.Write(prompt);
        var length = 0;
        var characterStarts = new Stack<int>(); // For Backspace, because a character can have several bytes.
        Span<char> character = stackalloc char[1];
        while (length <= MaxLength)
        {
            var key = Console.ReadKey(intercept: true);
            if (key.Key == ConsoleKey.Enter)
            {
                break;
            }

            if (key.Key == ConsoleKey.Backspace)
            {
                length = characterStarts.TryPop(out var start) ? start : 0;
            }
            else if (key.KeyChar != '\0')
            {
                characterStarts.Push(length);
                character[0] = key.KeyChar;
                length += Encoding.UTF8.GetBytes(character, bytes.AsSpan(length));
            }
        }

        Console.Error.WriteLine();
        return length;
    }
}
