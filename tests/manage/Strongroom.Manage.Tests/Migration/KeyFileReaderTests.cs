using System.Diagnostics;
using System.Text;
using Strongroom.KeyFiles;

namespace Strongroom.Manage.Tests.Migration;

public sealed class KeyFileReaderTests
{
    private const string Rsa = "-algorithm RSA -pkeyopt rsa_keygen_bits:1024";
    private const string Ec = "-algorithm EC -pkeyopt ec_paramgen_curve:P-256";

    [Theory]
    [InlineData(Rsa, "rsa -traditional", 0)]
    [InlineData(Rsa, "pkcs8 -topk8 -passout pass:secret", 1)]
    [InlineData(Rsa, "pkcs12 -export -nocerts -keyex -passout pass:secret", 1)]
    [InlineData(Ec, "ec", 0)]
    [InlineData(Ec, "pkcs12 -export -nocerts -passout pass:", 0)]
    [InlineData(Ec, "pkcs12 -export -nocerts -keypbe PBE-SHA1-3DES -passout pass:", 0)]
    [InlineData(Ec, "pkcs12 -export -nocerts -keypbe NONE -passout pass:secret", 1)]
    [InlineData("-algorithm ED25519", "pkcs8 -topk8 -passout pass:secret", 1)]
    [InlineData("-algorithm X25519", "pkey", 0)]
    public void Read_finds_the_key_and_asks_for_a_passphrase_only_if_needed(string algorithm, string conversion, int questions)
    {
        var original = OpenSsl($"genpkey {algorithm}", []);
        var file = OpenSsl(conversion, original);
        List<byte[]> passphrases = [];
        using var reader = new KeyFileReader(Ask, skipped => Assert.Fail(skipped.Reason));

        reader.Read("web.key", file);

        var key = Assert.Single(reader.Keys);
        Assert.Equal(("web", questions), (key.Label, passphrases.Count));
        Assert.Equal(OpenSsl("pkey -pubout -outform DER", original), key.PublicKey);
        Assert.Equal(original, OpenSsl("pkey -inform DER", key.PrivateKey));
        Assert.All(passphrases.Append(file), secret => Assert.Equal(new byte[secret.Length], secret));

        byte[] Ask(string path)
        {
            passphrases.Add("secret"u8.ToArray());
            return passphrases[^1];
        }
    }

    [Theory]
    [InlineData("pkcs8 -topk8 -passout pass:secret", "the passphrase is wrong")]
    [InlineData("pkcs12 -export -nocerts -passout pass:secret", "the passphrase is wrong")]
    [InlineData("pkey -pubout", "no private key")]
    public void Read_reports_a_file_that_it_cannot_use(string conversion, string reason)
    {
        List<SkippedEntry> skipped = [];
        using var reader = new KeyFileReader(_ => Encoding.UTF8.GetBytes("wrong"), skipped.Add);

        reader.Read("web.key", OpenSsl(conversion, OpenSsl($"genpkey {Ec}", [])));

        Assert.Empty(reader.Keys);
        Assert.Contains(reason, Assert.Single(skipped).Reason, StringComparison.Ordinal);
    }

    private static byte[] OpenSsl(string command, byte[] input)
    {
        using var process = Process.Start(
            new ProcessStartInfo("openssl", command)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        process.StandardInput.BaseStream.Write(input);
        process.StandardInput.Close();
        using var output = new MemoryStream();
        process.StandardOutput.BaseStream.CopyTo(output);
        var errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, errors);
        return output.ToArray();
    }
}
