using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.CloudHsmCli.Importing;
using Strongroom.KeyFiles;

namespace Strongroom.CloudHsmCli.Tests.Importing;

/// <summary>key import pkcs8 reads every file that `openssl pkey -in FILE` reads, whichever editor saved it.</summary>
public sealed class PrivateKeyFormsTests : IDisposable
{
    private static readonly RSAParameters RsaKey = GenerateRsaKey();

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("sr-forms-");

    private string Made => Path.Combine(_folder.FullName, "made");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("rsa -traditional -outform DER")]
    [InlineData("rsa -traditional")]
    [InlineData("rsa -traditional -aes128 -passout pass:secret1")]
    [InlineData("rsa -traditional -aes192 -passout pass:secret1")]
    [InlineData("rsa -traditional -aes256 -passout pass:secret1", "utf-16")]
    [InlineData("rsa -traditional -des3 -passout pass:secret1", "utf-8")]
    [InlineData("pkcs8 -topk8 -nocrypt", "utf-8")]
    [InlineData("pkcs8 -topk8 -nocrypt", "utf-16")]
    [InlineData("pkcs8 -topk8 -nocrypt -outform DER")]
    [InlineData("pkcs8 -topk8 -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -v1 PBE-SHA1-3DES -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -v1 PBE-SHA1-3DES -passout pass:secret1 -outform DER")]
    [InlineData("pkcs8 -topk8 -scrypt -scrypt_N 16 -passout pass:secret1")]
    [InlineData("rsa -traditional -camellia256 -passout pass:secret1")]
    [InlineData("rsa -traditional -provider default -provider legacy -des -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -v2 des3 -v2prf hmacWithSHA224 -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -provider default -provider legacy -v2 rc2-40-cbc -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -provider default -provider legacy -v1 PBE-MD5-DES -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -provider default -provider legacy -v1 PBE-SHA1-RC2-64 -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -provider default -provider legacy -v1 PBE-SHA1-RC4-128 -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -provider default -provider legacy -v1 PBE-SHA1-RC4-40 -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -provider default -provider legacy -v1 PBE-SHA1-2DES -passout pass:secret1")]
    [InlineData("pkcs8 -topk8 -provider default -provider legacy -v1 PBE-SHA1-RC2-40 -passout pass:secret1")]
    [InlineData("pkcs12 -export -nocerts -nomac -passout pass:secret1")]
    [InlineData("pkcs12 -export -nocerts -macalg sha512 -passout pass:secret1")]
    [InlineData("pkcs12 -export -nocerts -macalg md5 -nomaciter -passout pass:secret1")]
    [InlineData("ec -param_enc explicit")]
    [InlineData("ec -no_public")]
    [InlineData("ec -outform DER")]
    [InlineData("ec -conv_form compressed")]
    [InlineData("ec -conv_form compressed -aes256 -passout pass:secret1")]
    public void Every_form_that_OpenSSL_writes_is_read(string command, string? encoding = null)
    {
        var isEc = command.StartsWith("ec", StringComparison.Ordinal);
        using var rsa = RSA.Create(RsaKey);
        using var ec = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Make(command, isEc ? ec : rsa);
        if (encoding is not null)
        {
            var saved = Encoding.GetEncoding(encoding);
            File.WriteAllBytes(Made, [.. saved.GetPreamble(), .. saved.GetBytes(File.ReadAllText(Made).ReplaceLineEndings("\r\n"))]);
        }

        if (command.Contains("-pass", StringComparison.Ordinal))
        {
            Assert.Contains("password is wrong", Assert.Throws<KeyFileException>(() => Read("another")).Message, StringComparison.Ordinal);
        }

        using var key = Read("secret1");
        var secret = isEc ? ec.ExportParameters(includePrivateParameters: true).D! : rsa.ExportRSAPrivateKey();
        Assert.True(key.Bytes.IndexOf(secret) > 0, "The private key is in the PKCS#8 that goes to the HSM.");
        Assert.Equal(isEc ? 3UL : 0UL, key.Type);
    }

    /// <summary>With this password, the decrypted data has valid padding and begins like a key, by chance.</summary>
    [Fact]
    public void Wrong_password_is_refused_even_when_the_decrypted_data_looks_like_a_key()
    {
        File.WriteAllText(
            Made,
            """
            -----BEGIN EC PRIVATE KEY-----
            Proc-Type: 4,ENCRYPTED
            DEK-Info: DES-EDE3-CBC,C33465F1F7015F40

            VNZxaVYloe/hTq5RxWw3bgOYpsnklZMAL+iFrLoXMZ20s8kGZanBGv8qhCQeEfWW
            TKJ9KK0WCbwP8Kpbgd5r7E7w6w1nnS8vYZ9tk2MccPsLk4U910dx+VW/pm4MsYbw
            axXHHzpluk6Z5gR3to4Kxt7SCwGWudySpjRJFUTkMLY=
            -----END EC PRIVATE KEY-----

            """
        );
        Assert.Contains("password is wrong", Assert.Throws<KeyFileException>(() => Read("166479")).Message, StringComparison.Ordinal);
        Read("secret1").Dispose();
    }

    [Theory]
    [InlineData("pkcs8 -topk8 -v2 aes-256-ofb -passout pass:secret1", "aes-256-ofb")]
    [InlineData("rsa -traditional -aria256 -passout pass:secret1", "ARIA-256-CBC")]
    [InlineData("rsa -outform PVK -pvk-none", "PVK")]
    [InlineData("rsa -outform MSBLOB", "PRIVATEKEYBLOB")]
    public void Unsupported_encryption_is_refused_with_the_command_that_converts_it(string command, string cause)
    {
        using var rsa = RSA.Create(RsaKey);
        Make(command, rsa);
        var refused = Assert.Throws<KeyFileException>(() => Read("secret1")).Message;
        Assert.Contains(cause, refused, StringComparison.OrdinalIgnoreCase);

        var conversion = refused[(refused.IndexOf("openssl ", StringComparison.Ordinal) + "openssl ".Length)..];
        OpenSsl(conversion.Replace("NEW.pem", Made + ".new", StringComparison.Ordinal) + " -passin pass:secret1 -passout pass:secret1");
        File.Move(Made + ".new", Made, overwrite: true);
        using var key = Read("secret1");
        Assert.True(key.Bytes.IndexOf(rsa.ExportRSAPrivateKey()) > 0);
    }

    [Theory]
    [InlineData("genrsa -out FILE 1024", "1024 bits")]
    [InlineData("genrsa -out FILE -primes 3 1024", "two primes")]
    [InlineData("ecparam -genkey -name brainpoolP256r1 -out FILE", "brainpoolP256r1")]
    [InlineData("ecparam -genkey -name brainpoolP256r1 -param_enc explicit -out FILE", "without a name")]
    [InlineData("dsaparam -genkey -out FILE 1024", "algorithm DSA")]
    [InlineData("genpkey -algorithm ED448 -aes256 -pass pass:secret1 -out FILE", "algorithm ED448")]
    public void Refusal_names_the_size_curve_or_algorithm(string command, string cause)
    {
        OpenSsl(command.Replace("FILE", Made, StringComparison.Ordinal));
        Assert.Contains(cause, Assert.Throws<KeyFileException>(() => Read("secret1")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pkey", "", "2 private keys")]
    [InlineData("ec -aes256 -passout pass:secret1", "", "2 private keys")]
    [InlineData("pkey -aes256 -passout pass:another", "", "password is wrong")]
    [InlineData("pkey", "!", "damaged")]
    public void File_with_a_second_key_is_refused(string command, string damage, string cause)
    {
        using var one = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Make(command, other);
        string[] blocks = [one.ExportPkcs8PrivateKeyPem(), File.ReadAllText(Made).Insert(60, damage)];
        foreach (var first in (int[])[0, 1])
        {
            File.WriteAllLines(Made, [blocks[first], blocks[1 - first]]);
            Assert.Contains(cause, Assert.Throws<KeyFileException>(() => Read("secret1")).Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("ED25519", "pkey", "pkey -pubout -in")]
    [InlineData("X25519", "pkey", "pkey -pubout -in")]
    [InlineData("ED25519", "pkey", "req -x509 -subj /CN=a -key")]
    [InlineData("EC -pkeyopt group:P-256", "ec -no_public", "req -x509 -subj /CN=a -key")]
    [InlineData("EC -pkeyopt group:P-384", "ec -no_public", "ec -pubout -conv_form compressed -in")]
    public void Bare_secret_is_checked_with_a_public_key_beside_it(string algorithm, string form, string beside)
    {
        OpenSsl($"genpkey -algorithm {algorithm} -out {Made}.key");
        OpenSsl($"{form} -in {Made}.key -outform DER -out {Made}");
        OpenSsl($"{beside} {Made}.key -outform DER -out {Made}.public");
        using var alone = Read("");
        Assert.EndsWith(Convert.ToHexStringLower(SHA256.HashData(alone.PublicKey!)), Assert.Single(alone.Notes), StringComparison.Ordinal);

        byte[] both = [.. File.ReadAllBytes(Made), .. File.ReadAllBytes(Made + ".public")];
        File.WriteAllBytes(Made, both);
        using var confirmed = Read("");
        Assert.DoesNotContain(alone.Notes[0], confirmed.Notes);

        both[20] ^= 1;
        File.WriteAllBytes(Made, both);
        Assert.Contains("may be damaged", Assert.Throws<KeyFileException>(() => Read("")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pkcs8 -topk8 -nocrypt")]
    [InlineData("rsa -traditional -aes128 -passout pass:secret1")]
    public void PEM_is_read_from_a_string_of_JSON_or_of_an_env_file(string command)
    {
        using var key = RSA.Create(RsaKey);
        Make(command, key);
        var pem = File.ReadAllText(Made);
        string[] forms =
        [
            pem.ReplaceLineEndings(@"\n"),
            $"KEY={pem.ReplaceLineEndings(@"\r\n")}",
            $"KEY='{pem.Trim()}'",
            $"KEY={pem}",
            $"\"{pem.ReplaceLineEndings(@"\n").Replace("/", @"\/", StringComparison.Ordinal).Replace("=", @"\u003d", StringComparison.Ordinal)}\"",
            new JsonObject { ["private_key"] = $"{key.ExportSubjectPublicKeyInfoPem()}\n{pem}" }.ToJsonString(),
        ];
        Assert.All(forms, form =>
        {
            File.WriteAllText(Made, form);
            using var read = Read("secret1");
            Assert.Equal(key.ExportSubjectPublicKeyInfo(), read.PublicKey);
        });

        // Quoted twice, and as in Java properties.
        Assert.All([pem.ReplaceLineEndings(@"\\n"), "key=" + pem.ReplaceLineEndings("\\n\\\n")], form =>
        {
            File.WriteAllText(Made, form);
            Assert.Contains("save it with real line breaks", Assert.Throws<KeyFileException>(() => Read("secret1")).Message, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("utf-8", "", "\n", true)]
    [InlineData("utf-8", "\uFEFF", " \r\n", true)]
    [InlineData("utf-16", "\uFEFF", "\r\n", true)]
    [InlineData("utf-16BE", "\uFEFF", "\r\n", true)]
    [InlineData("utf-16", "", "\r\n", false)]
    [InlineData("utf-16BE", "", "\r\n", false)]
    public void Key_is_read_as_people_save_it_or_refused_with_advice(string encoding, string mark, string lineEnd, bool isRead)
    {
        using var key = RSA.Create(RsaKey);
        (string Text, Action<byte[]> Read)[] formats =
        [
            (key.ExportPkcs8PrivateKeyPem(), file => PrivateKeyChoice.Read("", file, () => []).Dispose()),
            (Convert.ToBase64String(key.ExportPkcs8PrivateKey()) + "\n", file => PrivateKeyChoice.Read("", file, () => []).Dispose()),
            (key.ExportSubjectPublicKeyInfoPem(), file => PublicKeyDer.Read("", file, [0])),
            ("{\n\"kty\":\"oct\",\n\"k\":\"a2V5\"\n}", file => Jwk.Read("", file, 0).Dispose()),
        ];
        Assert.All(formats, format =>
        {
            var refusal = Record.Exception(() => format.Read(Encoding.GetEncoding(encoding).GetBytes(mark + format.Text.ReplaceLineEndings(lineEnd))));
            Assert.Matches(isRead ? "^$" : "ave it as UTF-8", refusal?.Message ?? "");
        });
    }

    [Theory]
    [InlineData("// old: \"k\":\"AAAA\"\n{\"kty\":\"oct\",\"k\":/* new */\"a2V5\"}")]
    [InlineData("""{"keys":[{"kty":"oct","k":"a2V5",},],}""")]
    [InlineData("{\"kty\": // type\n\"oct\",\"k\": /* \" */ \"a2V5\"}//")]
    [InlineData("""{"kid":"\"//a/*\\","kty":"oct","k":/**/"a2V5"}""")]
    public void JWK_can_have_comments_and_trailing_commas(string text)
    {
        using var key = Jwk.Read("", Encoding.UTF8.GetBytes(text), 0);
        Assert.Equal("key"u8.ToArray(), key.Bytes.ToArray());
    }

    [Theory]
    [InlineData("""{"kty":"RSA","n":"AQAB","e":"AQAB"}""", "not a private")]
    [InlineData("""{"kty":"RSA","n":"AQAB","e":"AQAB","d":"AQAB"}""", "with its primes")]
    [InlineData("""{"kty":"EC","crv":"P-256","d":"AQAB"}""", "incomplete")]
    [InlineData("""{"k"/**/:"a2V5"}""", "on line 1, at byte 5")]
    [InlineData("{\n\"k\":topsecret}", "on line 2")]
    [InlineData("{/*\n*/\"k\":/*/", "on line 2")]
    public void Refusal_of_a_JWK_names_the_cause(string text, string cause) =>
        Assert.Contains(cause, Assert.Throws<KeyFileException>(() => Jwk.Read("", Encoding.UTF8.GetBytes(text), 0)).Message, StringComparison.Ordinal);

    // The key of RFC 8037, A.1.
    [Theory]
    [InlineData("nWGx", true)]
    [InlineData("nWGy", false)]
    public void Ed25519_JWK_is_checked_with_its_public_key(string start, bool isIntact)
    {
        var text =
            $$"""{"kty":"OKP","crv":"Ed25519","d":"{{start}}ne_9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}""";
        Assert.Equal(isIntact ? null : typeof(KeyFileException), Record.Exception(() => Jwk.Read("", Encoding.UTF8.GetBytes(text), 0).Dispose())?.GetType());
    }

    [Theory]
    [InlineData("rsa -RSAPublicKey_out")]
    [InlineData("rsa -RSAPublicKey_out -outform DER")]
    [InlineData("rsa -pubout -outform DER")]
    [InlineData("ec -pubout -outform DER")]
    [InlineData("ec -pubout -param_enc explicit")]
    public void Every_form_of_a_public_key_gives_the_same_attributes(string command)
    {
        using AsymmetricAlgorithm key = command.StartsWith("ec", StringComparison.Ordinal) ? ECDsa.Create(ECCurve.NamedCurves.nistP256) : RSA.Create(RsaKey);
        Make(command, key);
        Assert.Equal(ValuesOf(Encoding.ASCII.GetBytes(key.ExportSubjectPublicKeyInfoPem())), ValuesOf(File.ReadAllBytes(Made)));

        static IEnumerable<byte[]> ValuesOf(byte[] file) => PublicKeyDer.Read("", file, [0, 3]).Select(attribute => attribute.Value!.Value.ToArray());
    }

    private static RSAParameters GenerateRsaKey()
    {
        using var key = RSA.Create(2048);
        return key.ExportParameters(includePrivateParameters: true);
    }

    private ClearKey Read(string password) => PrivateKeyChoice.Read(Made, File.ReadAllBytes(Made), () => Encoding.UTF8.GetBytes(password));

    private void Make(string command, AsymmetricAlgorithm key)
    {
        var source = Path.Combine(_folder.FullName, "key.pem");
        File.WriteAllText(source, key.ExportPkcs8PrivateKeyPem());
        OpenSsl($"{command} -in {source} -out {Made}");
    }

    private static void OpenSsl(string command)
    {
        using var process = Process.Start(new ProcessStartInfo("openssl", command.Split(' ')) { RedirectStandardError = true })!;
        var errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, errors);
    }
}
