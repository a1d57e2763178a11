using System.Security.Cryptography;
using System.Text;

namespace Strongroom.AdminCli.Terminal;

/// <summary>
/// Reads a password or code from a file or a pipe, or lets the user type it without echo. It never reads secrets from the command line, because everyone on the
/// machine can see command lines. The caller must clear the returned bytes.
/// </summary>
internal static class SecretInput
{
    private const int MaxSecretLength = 1024;

    /// <summary>
    /// Reads the first line of <paramref name="file"/>. Without a file, reads a line from the pipe on standard input, or asks the user on a terminal.
    /// </summary>
    /// <param name="prompt">The text of the prompt, such as "Password of admin".</param>
    /// <param name="confirm">Whether the user has to type the secret twice, because it is new.</param>
    /// <returns>The secret in UTF-8, without the end of the line.</returns>
    public static byte[] Read(string? file, string prompt, bool confirm = false) => TypedText.KeepFirstForm(ReadAllForms(file, prompt, confirm));

    /// <summary>
    /// Reads a secret that was set earlier. Releases have stored secrets in different forms, so this returns up to
    /// three: the Unicode-normalized text, the text as typed, and the raw bytes of a file that is not plain UTF-8.
    /// </summary>
    /// <returns>The forms in UTF-8. Try them in this order.</returns>
    public static byte[][] ReadExisting(string? file, string prompt) => ReadAllForms(file, prompt, confirm: false);

    /// <summary>Waits until the user presses Enter. Reads only to the end of the line, because the next line of a pipe may be a password.</summary>
    /// <returns>False if the input ended first.</returns>
    public static bool AwaitEnter()
    {
        if (!Console.IsInputRedirected)
        {
            return Console.ReadLine() is not null;
        }

        using var input = Console.OpenStandardInput();
        int next;
        do
        {
            next = input.ReadByte();
        } while (next >= 0 && next != '\n');
        return next >= 0;
    }

    /// <summary>Like <see cref="Read"/>, but returns each encoding in which a release may have stored it.</summary>
    public static byte[][] ReadAllForms(string? file, string prompt, bool confirm)
    {
        if (file is not null)
        {
            using var stream = Open(file);
            return ReadFirstLineForms(stream, file, prompt, isNew: confirm);
        }

        if (Console.IsInputRedirected)
        {
            return ReadFirstLineForms(Console.OpenStandardInput(), "standard input", prompt, isNew: confirm);
        }

        using var secret = new ClearedBytes(ReadTyped(prompt, isNew: confirm));
        if (confirm)
        {
            RequireFitForNewSecret(secret.Bytes.Span, "the terminal");
            using var repeated = new ClearedBytes(ReadTyped(prompt + ", again", isNew: true));
            if (!CryptographicOperations.FixedTimeEquals(secret.Bytes.Span, repeated.Bytes.Span))
            {
                throw new RefusalException("The two entries differ.", "Nothing was changed; try again.");
            }
        }

        return TypedText.FormsOf(secret.Bytes.Span);
    }

    private static FileStream Open(string file)
    {
        try
        {
            return File.OpenRead(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException($"{file} can't be read: {error.Message}", inner: error);
        }
    }

    // Reads a secret from the first line, and returns its Unicode normalization forms.
    // If the line's raw bytes differ, they are added last, because earlier releases stored those.
    private static byte[][] ReadFirstLineForms(Stream stream, string origin, string prompt, bool isNew)
    {
        using var line = SecretLine.Read(stream, MaxSecretLength)
            ?? throw new RefusalException($"The first line of {origin} is longer than {MaxSecretLength} bytes.");
        if (line.Text.IsEmpty)
        {
            // The prompt contains the user's name, which may be NAME:PASSWORD by mistake. Cut off such a password.
            var secretName = prompt.Split(':')[0];
            var found = line.IsEndOfInput ? "no line" : "an empty line";
            throw new RefusalException(
                $"There is no password: {origin} has {found} for \"{secretName}\".",
                "Give one line for each secret in a pipe, or name a file with the secret on its first line. --help lists the options for files."
            );
        }

        if (isNew && line.Fault is { } fault)
        {
            throw new RefusalException($"Cannot read {origin}: {fault}");
        }

        if (isNew)
        {
            RequireFitForNewSecret(line.Text.Span, origin);
        }

        var forms = TypedText.FormsOf(line.Text.Span);
        var rawBytes = line.SavedBytes.Span;
        rawBytes = rawBytes.EndsWith("\r"u8) ? rawBytes[..^1] : rawBytes;
        return rawBytes.SequenceEqual(line.Text.Span) ? forms : [.. forms, rawBytes.ToArray()];
    }

    private static void RequireFitForNewSecret(ReadOnlySpan<byte> secret, string origin)
    {
        if (NewSecret.FaultOf(secret) is { } fault)
        {
            throw new RefusalException($"The new password or passphrase from {origin} is refused, because it {fault}.", "Put only the secret on that line.");
        }
    }

    private static byte[] ReadTyped(string prompt, bool isNew)
    {
        _ = Console.KeyAvailable; // turns off the echo before the prompt appears
        Console.Error.Write(prompt + ": ");
        var typed = new char[MaxSecretLength / 4];
        var length = 0;
        var isTruncated = false;
        for (var key = Console.ReadKey(intercept: true); key.Key != ConsoleKey.Enter; key = Console.ReadKey(intercept: true))
        {
            if (key.Key == ConsoleKey.Backspace)
            {
                length = Math.Max(0, length - 1);
            }
            else if (key.KeyChar != '\0' && length < typed.Length)
            {
                typed[length++] = key.KeyChar;
            }
            else if (key.KeyChar != '\0')
            {
                isTruncated = true;
            }
        }

        Console.Error.WriteLine();
        if (isTruncated && isNew)
        {
            Array.Clear(typed);
            throw new RefusalException($"You can type at most {typed.Length} characters.", "Choose a shorter secret.");
        }

        if (isTruncated)
        {
            // An existing secret may have been cut when it was set.
            Screen.Warning($"Only the first {typed.Length} characters that you typed count. The rest is ignored.");
        }

        var secret = Encoding.UTF8.GetBytes(typed, 0, length);
        Array.Clear(typed);
        return secret.Length > 0 ? secret : throw new RefusalException("There is no password: what was typed is empty.");
    }
}
