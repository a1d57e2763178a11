using System.Numerics;
using System.Text;

namespace Strongroom.KeyFiles;

/// <summary>The passphrase of one file, in each encoding that tools use. Disposing clears it.</summary>
/// <param name="ask">Returns the Unicode forms of the passphrase, in UTF-8. It is called at most once, and its result is cleared.</param>
internal sealed class FilePassphrase(Func<byte[][]> ask) : IDisposable
{
    // NSS uses 600,000 iterations, and OWASP recommends at most 1,400,000.
    private const int MaxIterations = 10_000_000;
    private const int MaxIterationsOfFile = 100_000_000;

    private byte[][]? _forms;
    private long _iterations;

    // The empty passphrase comes first, so that nobody is asked for a file that has none.
    private IEnumerable<byte[]> Forms
    {
        get
        {
            if (_forms is null)
            {
                yield return [];
                _forms = ask();
            }

            foreach (var form in _forms)
            {
                yield return form;
            }
        }
    }

    /// <summary>Calls open with each form of the passphrase, and returns the first result that is not null.</summary>
    public T? TryUtf8<T>(Func<byte[], T?> open)
        where T : class => Forms.Select(open).FirstOrDefault(result => result is not null);

    public T? TryText<T>(Func<char[], T?> open)
        where T : class => TryUtf8(form => UseAndWipe(Encoding.UTF8.GetChars(form), open));

    /// <summary>
    /// Tries the passphrase as UTF-16 with two zeros at the end (RFC 7292, B.1). Then tries two deviations: no bytes
    /// for an empty passphrase (Windows, .NET), and one character for each byte of UTF-8 (OpenSSL 1.0).
    /// </summary>
    public T? TryPkcs12<T>(Func<byte[], T?> open)
        where T : class
    {
        return TryUtf8(form =>
        {
            var result = TryDecodedAs(Encoding.UTF8, form);
            if (form is [])
            {
                return result ?? open([]);
            }

            return Ascii.IsValid(form) ? result : result ?? TryDecodedAs(Encoding.Latin1, form);
        });

        T? TryDecodedAs(Encoding encoding, byte[] form) => UseAndWipe(encoding.GetChars(form), text =>
            {
                var encoded = new byte[(2 * text.Length) + 2];
                Encoding.BigEndianUnicode.GetBytes(text, encoded);
                return UseAndWipe(encoded, open);
            });
    }

    /// <summary>Checks a key derivation's iterations against the limits, and returns them. Call it first.</summary>
    public int CountIterations(BigInteger iterations)
    {
        if (iterations < 1)
        {
            throw new CryptographicException("it has no valid number of iterations");
        }

        if (iterations > MaxIterations)
        {
            throw KeyFileException.Unsupported($"more than {MaxIterations} iterations");
        }

        _iterations += (long)iterations;
        if (_iterations > MaxIterationsOfFile)
        {
            throw KeyFileException.Unsupported($"more than {MaxIterationsOfFile} iterations in total");
        }

        return (int)iterations;
    }

    public void Dispose() => Array.ForEach(_forms ?? [], form => CryptographicOperations.ZeroMemory(form));

    /// <summary>Uses a secret, and then clears it.</summary>
    public static TResult UseAndWipe<T, TResult>(T[] secret, Func<T[], TResult> use)
    {
        try
        {
            return use(secret);
        }
        finally
        {
            Array.Clear(secret);
        }
    }
}
