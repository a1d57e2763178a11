using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>Writes the results of a share ceremony into a folder: a file for each holder, the set's description and the transcript.</summary>
internal sealed class ShareFiles(string folder, ShareSet set, DateTimeOffset now)
{
    /// <summary>The protection of a share whose holder chooses a password. Other protections are age recipients.</summary>
    public const string ByPassword = "password";

    private readonly List<string> _transcriptRows = [];

    private string Time => now.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Writes one share. A protected share is encrypted by age, and its plaintext is never on disk.</summary>
    /// <param name="protection">An age recipient, <see cref="ByPassword"/>, or null for a file to print.</param>
    /// <exception cref="StateException">The file can't be written, or age failed.</exception>
    public void Write(Share share, string? protection)
    {
        var holder = set.RequireHolder(share).Name;
        var header = Encoding.UTF8.GetBytes(
            $"""
            # Strongroom key share {share.Number} of {set.Summary}
            # Holder: {holder}. Created: {Time}.
            # Keep it secret and apart from the other shares. `strongroom unseal` asks for the line below.

            """
        );
        using var line = share.ToText();
        using var content = SecretBuffer.Allocate(header.Length + line.Length);
        header.CopyTo(content.Span);
        line.Span.CopyTo(content.Span[header.Length..]);
        if (protection is null)
        {
            WriteAndList(share, "txt", content.Span, "none, to be printed");
            return;
        }

        WriteAndList(share, "age", Encrypt(content, holder, protection), protection);
    }

    public void Write(Share share, CardKey card)
    {
        using var line = share.ToText();
        WriteAndList(share, "rsa", card.Encrypt(line), $"the smart card whose public key has the SHA-256 {card.Sha256}");
    }

    /// <summary>Writes the two public files. Call it after all shares are written.</summary>
    public void Finish()
    {
        var description = Encoding.UTF8.GetBytes(set.ToJson());
        var setFile = Path.Combine(folder, ShareSet.FileName);
        StateFile.Write(setFile, description);

        // A copy keeps this mode, and the service's user must be able to read that copy.
        File.SetUnixFileMode(setFile, File.GetUnixFileMode(setFile) | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        var blank = new string('_', 24);
        var transcript = $"""
            Strongroom share ceremony

            Time: {Time}
            Machine: {Environment.MachineName}
            Program: strongroom-hsm {Product.Version}
            Result: {set.Summary}
            Method: Shamir's secret sharing in GF(256) (libgfshare) of a P-384 private key, which was not stored
            Check: each share was combined with others, and gave the private key again
            SHA-256 of {ShareSet.FileName}: {Convert.ToHexStringLower(SHA256.HashData(description))}

            Each holder confirms: I have received my share and no other. I accept the duty to keep it secret, and to report its loss.

            {string.Join('\n', _transcriptRows)}
            Each witness confirms: Each share went only to its holder. No copy of a share remains on the machine or the printer.

            Witness: {blank}  Signature: {blank}

            Witness: {blank}  Signature: {blank}

            """;
        StateFile.Write(Path.Combine(folder, "transcript.txt"), Encoding.UTF8.GetBytes(transcript));
    }

    private void WriteAndList(Share share, string extension, ReadOnlySpan<byte> content, string protection)
    {
        var holder = set.RequireHolder(share).Name;
        var name = $"share-{share.Number}-{holder}.{extension}";
        StateFile.Write(Path.Combine(folder, name), content);
        _transcriptRows.Add($"Share {share.Number}: {holder}\n  File: {name}\n  Protection: {protection}\n  Signature: {new string('_', 40)}\n");
    }

    private static byte[] Encrypt(SecretBuffer content, string holder, string protection)
    {
        if (protection == ByPassword)
        {
            Console.Error.WriteLine($"{holder}, choose the password of your share.");
        }

        // age asks for the password on the terminal, and prints its own errors.
        var start = new ProcessStartInfo("age", protection == ByPassword ? ["--armor", "--passphrase"] : ["--armor", "--recipient", protection])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        var failureMessage = $"age did not encrypt the share of {holder}; the lines above say why. No shares were created";
        try
        {
            using var age = Process.Start(start)!;
            age.StandardInput.BaseStream.Write(content.Span);
            age.StandardInput.Close();
            var encrypted = age.StandardOutput.ReadToEnd();
            age.WaitForExit();
            return age.ExitCode == 0 ? Encoding.ASCII.GetBytes(encrypted) : throw new StateException(failureMessage);
        }
        catch (Win32Exception missing)
        {
            throw new StateException($"the share of {holder} can't be encrypted, because age is not installed. Run: apt-get install age", missing);
        }
        catch (IOException ended)
        {
            throw new StateException(failureMessage, ended);
        }
    }
}
