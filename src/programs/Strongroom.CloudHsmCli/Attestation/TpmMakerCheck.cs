using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.CloudHsmCli.Audit;
using static Strongroom.CloudHsmCli.Attestation.AttestationChecks;

namespace Strongroom.CloudHsmCli.Attestation;

/// <summary>
/// Checks that the key of a quote is in a TPM that its maker has certified. The maker's certificate is public, so anybody could present it.
/// The TPM must therefore also open a challenge that is encrypted for the certified key and bound to the quote's key.
/// </summary>
/// <param name="caFile">The maker's root and intermediate certificates.</param>
internal sealed class TpmMakerCheck(string caFile)
{
    /// <summary>A hardware TPM can need many seconds to derive its endorsement key.</summary>
    public static readonly TimeSpan AnswerWithin = TimeSpan.FromMinutes(1);

    // The start of the key's TPMT_PUBLIC: ECDSA on P-256; fixedTPM, fixedParent, sensitiveDataOrigin, userWithAuth, noDA, restricted, sign.
    // The challenge is bound to this too. So an answer also proves that the key can't leave the TPM, and signs only the TPM's own statements.
    private const string KeyProperties = "0023" + "000B" + "00050472" + "0000" + "0010" + "0018000B" + "0003" + "0010";

    private readonly X509Certificate2[] _authorities = LogCertificates.Read(caFile);

    /// <summary>Runs the check, and describes the TPM's certificate.</summary>
    /// <param name="hsm">A client of the one HSM, logged in as an admin.</param>
    /// <param name="quoteKey">The key of the quote, as SubjectPublicKeyInfo.</param>
    /// <exception cref="CommandRefusedException">A check has failed.</exception>
    public async Task<JsonObject> RunAsync(HsmClient hsm, ReadOnlyMemory<byte> quoteKey, CancellationToken cancel)
    {
        var stored = await hsm.CallAsync<GetTpmCertificateRequest, GetTpmCertificateReply>(new(), cancel);
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificate(stored.Certificate.Span);
            RequireTrustedChain([certificate], _authorities, $"the TPM's certificate from {certificate.Issuer}", caFile);
            using var endorsementKey = certificate.GetRSAPublicKey();
            Require(endorsementKey?.KeySize == 2048, "the TPM's certificate is not for an RSA key of 2048 bits");

            var secret = RandomNumberGenerator.GetBytes(32);
            var challenge = await CreateChallengeAsync(secret, endorsementKey!, ComputeTpmName(quoteKey.Span), cancel);
            var opened = await hsm.CallAsync<OpenTpmChallengeRequest, OpenTpmChallengeReply>(challenge, cancel);
            Require(CryptographicOperations.FixedTimeEquals(opened.Answer.Span, secret), "the key of the quote is not in the certified TPM");
            return new JsonObject { ["certified-by"] = certificate.Issuer, ["serial"] = certificate.SerialNumber.ToLowerInvariant() };
        }
        catch (CryptographicException damaged)
        {
            throw new CommandRefusedException($"Attestation verification failed: the TPM's certificate or key can't be read: {damaged.Message}", damaged);
        }
    }

    // Returns the key's TPM name in hex: 000b (SHA-256), then the hash of its public area (TPM 2.0, part 1, 16).
    private static string ComputeTpmName(ReadOnlySpan<byte> publicKey)
    {
        using var key = ECDsa.Create();
        key.ImportSubjectPublicKeyInfo(publicKey, out _);
        var point = key.ExportParameters(includePrivateParameters: false).Q;

        // In a TPMT_PUBLIC, each coordinate has its length (32) as a prefix of 2 bytes.
        byte[] publicArea = [.. Convert.FromHexString(KeyProperties), 0, 32, .. point.X!, 0, 32, .. point.Y!];
        return "000b" + Convert.ToHexStringLower(SHA256.HashData(publicArea));
    }

    // tpm2_makecredential computes TPM2_MakeCredential without a TPM.
    private static async Task<OpenTpmChallengeRequest> CreateChallengeAsync(byte[] secret, RSA endorsementKey, string name, CancellationToken cancel)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new CommandRefusedException("--tpm-ca is not supported on Windows, because it needs tpm2_makecredential. Run this command on Linux");
        }

        const int HeaderSize = 8;
        var folder = Directory.CreateTempSubdirectory("cloudhsm-cli-").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder, "key"), endorsementKey.ExportSubjectPublicKeyInfoPem(), cancel);
            await File.WriteAllBytesAsync(Path.Combine(folder, "secret"), secret, cancel);
            string[] arguments =
            [
                "--tcti=none",
                "--quiet",
                "--public=key",
                "--key-algorithm=rsa",
                "--secret=secret",
                $"--name={name}",
                "--credential-blob=out",
            ];
            var start = new ProcessStartInfo("tpm2_makecredential", arguments)
            {
                WorkingDirectory = folder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };
            var tool = await Process.RunAndCaptureTextAsync(start, cancel);
            if (tool.ExitStatus.ExitCode != 0)
            {
                throw new CommandRefusedException($"tpm2_makecredential has failed: {tool.StandardError.Trim()}");
            }

            // After its header, the file has two fields. Each begins with its length in 2 bytes.
            var fields = (await File.ReadAllBytesAsync(Path.Combine(folder, "out"), cancel)).AsMemory(HeaderSize);
            var firstFieldEnd = 2 + BinaryPrimitives.ReadUInt16BigEndian(fields.Span);
            return new OpenTpmChallengeRequest(fields[2..firstFieldEnd], fields[(firstFieldEnd + 2)..]);
        }
        catch (Win32Exception missing)
        {
            throw new CommandRefusedException("--tpm-ca needs the program tpm2_makecredential. Run: apt-get install tpm2-tools", missing);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
