using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.Pkcs;
using System.Security.Cryptography.X509Certificates;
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

        byte[][] Ask(string path)
        {
            passphrases.Add("secret"u8.ToArray());
            return [passphrases[^1]];
        }
    }

    [Theory]
    [InlineData("pkcs8 -topk8 -passout pass:secret", "the passphrase is wrong")]
    [InlineData("pkcs12 -export -nocerts -passout pass:secret", "the passphrase is wrong")]
    [InlineData("pkey -pubout", "no private key")]
    public void Read_reports_a_file_that_it_cannot_use(string conversion, string reason)
    {
        List<SkippedEntry> skipped = [];
        using var reader = new KeyFileReader(_ => [Encoding.UTF8.GetBytes("wrong")], skipped.Add);

        reader.Read("web.key", OpenSsl(conversion, OpenSsl($"genpkey {Ec}", [])));

        Assert.Empty(reader.Keys);
        Assert.Contains(reason, Assert.Single(skipped).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-conv_form compressed")]
    [InlineData("-param_enc explicit")]
    public void Keys_of_one_file_get_different_labels_and_their_certificates(string form)
    {
        var second = OpenSsl($"ec {form}", OpenSsl($"genpkey {Ec}", []));
        using var reader = new KeyFileReader(_ => [], skipped => Assert.Fail(skipped.Reason));

        reader.Read("web.pem", [.. OpenSsl($"genpkey {Ec}", []), .. second, .. OpenSsl("req -x509 -subj /CN=a -key /dev/stdin", second)]);

        Assert.Equal(["web", "web-2"], reader.Keys.Select(key => key.Label));
        Assert.Equal(reader.Keys[1].PublicKey, FileKey.PublicKeyOf(Assert.Single(reader.Certificates), reader.Keys));
    }

    [Theory]
    [InlineData("a a a-2", "a a-3 a-2")]
    [InlineData("a-2 a a a-2", "a-2 a a-3 a-2-2")]
    public void Numbered_label_is_never_that_of_another_key(string aliases, string expected)
    {
        var contents = new Pkcs12SafeContents();
        foreach (var alias in aliases.Split(' '))
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            byte[] bmpString = [30, (byte)(2 * alias.Length), .. Encoding.BigEndianUnicode.GetBytes(alias)];
            contents.AddKeyUnencrypted(key).Attributes.Add(new Pkcs9AttributeObject("1.2.840.113549.1.9.20", bmpString)); // friendlyName
        }

        var file = new Pkcs12Builder();
        file.AddSafeContentsUnencrypted(contents);
        file.SealWithoutIntegrity();
        using var reader = new KeyFileReader(_ => [], skipped => Assert.Fail(skipped.Reason));

        reader.Read("keys.p12", file.Encode());

        Assert.Equal(expected, string.Join(' ', reader.Keys.Select(key => key.Label)));
    }

    [Theory]
    [InlineData(2048, 0, 1)]
    [InlineData(1032, 0, 1)]
    [InlineData(1024, 3, 0)]
    public void Read_computes_the_numbers_that_an_OpenPGP_RSA_key_lacks(int bits, int missingBytes, int keys)
    {
        using var rsa = RSA.Create(bits);
        var numbers = rsa.ExportParameters(includePrivateParameters: true);
        static byte[] Integer(byte[]? value)
        {
            var digits = value.AsSpan().TrimStart((byte)0);
            var length = (8 * digits.Length) - byte.LeadingZeroCount(digits[0]);
            return [(byte)(length >> 8), (byte)length, .. digits];
        }

        byte[] publicPart = [4, 0, 0, 0, 0, 1, .. Integer(numbers.Modulus), .. Integer(numbers.Exponent)]; // version, time, RSA
        byte[] secret = [.. Integer(numbers.D), .. Integer(numbers.Q), .. Integer(numbers.P), .. Integer(numbers.InverseQ), 0, 0];
        byte[] packet = [.. publicPart, 0, .. secret[..^missingBytes]]; // 0: not encrypted
        List<SkippedEntry> skipped = [];
        using var reader = new KeyFileReader(_ => [], skipped.Add);

        reader.Read("ana.gpg", [0x95, (byte)(packet.Length >> 8), (byte)packet.Length, .. packet]);

        Assert.Equal((keys, 1 - keys), (reader.Keys.Count, skipped.Count));
        Assert.All(reader.Keys, key => Assert.Equal(rsa.ExportPkcs8PrivateKey(), key.PrivateKey));
    }

    // The third password is how OpenSSL 1.0 has encoded the typed one.
    [Theory]
    [InlineData(null, "not asked", Pkcs12ExportPbeParameters.Pkcs12TripleDesSha1)]
    [InlineData(null, "not asked", Pkcs12ExportPbeParameters.Pbes2Aes256Sha256)]
    [InlineData("Gr\u00C3\u00BCn", "Grün", Pkcs12ExportPbeParameters.Pkcs12TripleDesSha1)]
    [InlineData("Grün", "Grün", Pkcs12ExportPbeParameters.Pbes2Aes256Sha256)]
    public void Read_opens_the_PKCS12_files_of_dotnet(string? password, string typed, Pkcs12ExportPbeParameters encryption)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch
        );
        using var reader = new KeyFileReader(_ => [Encoding.UTF8.GetBytes(typed)], skipped => Assert.Fail(skipped.Reason));

        reader.Read("a.pfx", certificate.ExportPkcs12(encryption, password));
        reader.Read("a.cer", certificate.RawData);
        reader.Read("a.p7b", new X509Certificate2Collection(certificate).Export(X509ContentType.Pkcs7)!);

        Assert.Equal(key.ExportSubjectPublicKeyInfo(), Assert.Single(reader.Keys).PublicKey);
        Assert.Equal([certificate, certificate, certificate], reader.Certificates);
    }

    // Written by OpenSSL 3.5 with -pbmac1_pbkdf2, which Debian 12's lacks.
    [Theory]
    [InlineData("secret", 1)]
    [InlineData("wrong", 0)]
    public void Read_checks_PBMAC1(string typed, int keys)
    {
        var file =
            """
            MIIBaQIBAzCB5AYJKoZIhvcNAQcBoIHWBIHTMIHQMIHNBgkqhkiG9w0BBwGggb8EgbwwgbkwgbYGCyqGSIb3DQEMCgECoIGmMIGjMF8GCSqGSIb3DQEFDTBSMDEGCSqGSIb3DQEFDDAk
            BBADjO3LcA3DNk5o5U0Xhe3GAgIIADAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBKgQQ8MreJ9hypNbJlSwKP3qoSwRAOfQL0hfQ/GRAo4fKVRaAKbxKIT26lybnylDa4jow26YXc/pD
            oomtVwaJW3lEVZ/rEJWR390n8zjGPcuHtqPY2DB9MG0wSQYJKoZIhvcNAQUOMDwwLAYJKoZIhvcNAQUMMB8ECHCQ9UsqUuwqAgIIAAIBIDAMBggqhkiG9w0CCQUAMAwGCCqGSIb3DQIJ
            BQAEIC8Z89ibYKpdeC/6mJQouVpumqjpr5bgWWT92wGHfgcvBAhwkPVLKlLsKgICCAA=
            """u8;
        using var reader = new KeyFileReader(_ => [Encoding.UTF8.GetBytes(typed)], skipped => Assert.Equal("file", skipped.Kind));
        reader.Read("a.p12", file.ToArray());
        Assert.Equal(keys, reader.Keys.Count);
    }

    [Fact]
    public void Read_refuses_too_many_iterations_before_it_asks()
    {
        // PBE-SHA1-3DES with 2^31 - 1 iterations.
        var file = Convert.FromHexString(
            "3023 3017 060A2A864886F70D010C0103 3009 040100 02047FFFFFFF 04080000000000000000".Replace(" ", "", StringComparison.Ordinal)
        );
        List<SkippedEntry> skipped = [];
        using var reader = new KeyFileReader(_ => throw new UnreachableException(), skipped.Add);
        reader.Read("a.key", file);
        Assert.Contains("iterations", Assert.Single(skipped).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ec -outform DER")]
    [InlineData("pkcs8 -topk8 -iter 1 -outform DER -passout pass:secret")]
    [InlineData("pkcs12 -export -nocerts -nomac -keypbe NONE -name a -passout pass:")]
    public void Changed_byte_gives_a_report_or_the_original_key(string conversion)
    {
        var original = OpenSsl($"genpkey {Ec}", []);
        var (file, expected) = (OpenSsl(conversion, original), OpenSsl("pkey -pubout -outform DER", original));
        for (var at = 0; at < file.Length; at++)
        {
            List<SkippedEntry> skipped = [];
            using var reader = new KeyFileReader(_ => ["secret"u8.ToArray()], skipped.Add);
            reader.Read("a", [.. file[..at], (byte)(file[at] ^ 2), .. file[(at + 1)..]]);
            Assert.True(reader.Keys is [var key] ? key.PublicKey.SequenceEqual(expected) : skipped is not [], $"byte {at}");
        }
    }

    [Theory]
    [InlineData("020101 04020707", 1)]
    [InlineData("02020101 040107", 0)]
    [InlineData("040101 04020707", 0)]
    [InlineData("020101 8A020707", 0)]
    public void EC_key_needs_a_short_version_and_an_octet_string(string fields, int keys)
    {
        var pkcs8 = $"3023 020100 3013 06072A8648CE3D0201 06082A8648CE3D030107 0409 3007 {fields}";
        List<SkippedEntry> skipped = [];
        using var reader = new KeyFileReader(_ => throw new UnreachableException(), skipped.Add);
        reader.Read("a.key", Convert.FromHexString(pkcs8.Replace(" ", "", StringComparison.Ordinal)));
        Assert.Equal((keys, 1 - keys), (reader.Keys.Count, skipped.Count));
    }

    // Simulates damage under CBC, which garbles one block and flips a bit of the next. The Ed25519 key is from RFC 8032, 7.1.
    [Theory]
    [InlineData(null, 50)]
    [InlineData(
        "3051020101300506032B657004220420"
            + "9D61B19DEFFD5A60BA844AF492EC2CC44449C5697B326919703BAC031CAE7F60812100D75A980182B10AB7D54BFED3C964073A0EE172F3DAA62325AF021A68F707511A",
        40
    )]
    [InlineData(
        "3053020101300506032B657004220420"
            + "9D61B19DEFFD5A60BA844AF492EC2CC44449C5697B326919703BAC031CAE7F60A123032100D75A980182B10AB7D54BFED3C964073A0EE172F3DAA62325AF021A68F707511A",
        40
    )]
    public void No_flipped_bit_hides_a_damaged_secret(string? hexadecimal, int inSecret)
    {
        using var ec = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = SHA256.HashData([]) });
        var pkcs8 = hexadecimal is null ? ec.ExportPkcs8PrivateKey() : Convert.FromHexString(hexadecimal);
        Assert.Equal(1, CountKeys(pkcs8));

        var nextBlock = (inSecret / 16) + 1;
        Assert.All(Enumerable.Range(nextBlock * 128, 128), bit =>
        {
            byte[] damaged = [.. pkcs8];
            damaged[inSecret] ^= 0xFF;
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Equal(0, CountKeys(damaged));
        });

        static int CountKeys(byte[] file)
        {
            using var reader = new KeyFileReader(_ => throw new UnreachableException(), _ => { });
            reader.Read("a.key", [.. file]);
            return reader.Keys.Count;
        }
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
