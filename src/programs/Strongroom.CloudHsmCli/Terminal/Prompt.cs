using System.Security.Cryptography;
using System.Text;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Terminal;

/// <summary>
/// Asks the user for input. On a terminal, secrets are not shown while they are typed. Input from a pipe is read line by line. Questions
/// are written to standard error, so that standard output contains only JSON.
/// </summary>
/// <param name="input">The input if it is not typed on a terminal.</param>
internal sealed class Prompt(TextReader input, TextWriter questions, bool isTerminal)
{
    private const int MaxLength = 4096;

    public static Prompt OfThisProcess() => new(Console.In, Console.Error, !Console.IsInputRedirected);

    /// <summary>Asks for a password. The returned bytes (UTF-8) are pinned, and the caller must clear them.</summary>
    public byte[] AskForPassword(string question)
    {
        if (isTerminal)
        {
            _ = Console.KeyAvailable; // turns off the echo before the prompt appears
        }

        questions.Write($"{question}: ");
        var letters = isTerminal ? ReadHidden() : ReadLine(question).ToCharArray();
        try
        {
            if (isTerminal)
            {
                questions.WriteLine();
            }

            var bytes = GC.AllocateUninitializedArray<byte>(Encoding.UTF8.GetByteCount(letters), pinned: true);
            Encoding.UTF8.GetBytes(letters, bytes);
            return bytes;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(System.Runtime.InteropServices.MemoryMarshal.AsBytes(letters.AsSpan()));
        }
    }

    public byte[] AskForNewPassword()
    {
        var password = AskForPassword("Enter password");
        using var repeated = new ClearedBytes(AskForPassword("Confirm password"));
        if (!repeated.Bytes.Span.SequenceEqual(password))
        {
            CryptographicOperations.ZeroMemory(password);
            throw new CommandRefusedException("The passwords are not the same");
        }

        return password;
    }

    public string AskForLine(string question)
    {
        questions.Write($"{question}: ");
        return ReadLine(question).Trim();
    }

    private string ReadLine(string question) =>
        input.ReadLine() ?? throw new CommandRefusedException($"Input ended before this question was answered: {question}");

    private static char[] ReadHidden()
    {
        var letters = new char[MaxLength];
        var count = 0;
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            if (key.Key == ConsoleKey.Backspace)
            {
                count = Math.Max(0, count - 1);
            }
            else if (key.KeyChar >= ' ' && count < MaxLength)
            {
                letters[count++] = key.KeyChar;
            }
        }

        var typed = letters[..count];
        Array.Clear(letters);
        return typed;
    }
}
