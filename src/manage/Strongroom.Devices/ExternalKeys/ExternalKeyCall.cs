using System.Security.Cryptography;
using System.Text;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Devices.Pkcs11;
using Strongroom.Store.Trust;

namespace Strongroom.Devices.ExternalKeys;

/// <summary>
/// Answers one call of an HSM, in a process that the HSM has started for it. An HSM of 0.11.0 can be the caller, so the format is fixed. The
/// arguments are: wrap, unwrap, try or check; the root of trust; the key; the file of variables; the HSM's id; DIR. The answer has one byte that is 0 for success,
/// the length in two bytes (big-endian), and the result or the cause of the failure.
/// </summary>
public static class ExternalKeyCall
{
    private const int MaxCauseLength = 600;

    private static readonly Dictionary<string, Func<KeyUse, IExternalKey>> Kinds = new()
    {
        [RootOfTrustKind.Pkcs11.Name()] = use => new DeviceKey(use),
        [RootOfTrustKind.Kms.Name()] = use => new ForeignKmsKey(use),
    };

    /// <summary>Reads the plain or wrapped secret. Writes a status byte, a 16-bit length and the answer.</summary>
    public static async Task AnswerAsync(string[] arguments, Stream input, CancellationToken cancel)
    {
        await using var output = KeyProcess.Isolate();
        var inputBytes = ReadAll(input);
        byte status = 0;
        byte[] answer;
        try
        {
            answer = await RunAsync(arguments, inputBytes, cancel);
        }
        catch (Exception failed)
            when (failed
                    is RefusalException
                        or Pkcs11Exception
                        or KmsClientException
                        or IdentityException
                        or IOException
                        or UnauthorizedAccessException
                        or CryptographicException
                        or FormatException
            )
        {
            var cause = Printable.Text($"{failed.Message} {(failed as RefusalException)?.Remedy}").TrimEnd(' ', '.');
            status = 1;
            answer = Encoding.ASCII.GetBytes(cause[..Math.Min(cause.Length, MaxCauseLength)]);
        }

        byte[] frame = [status, (byte)(answer.Length >> 8), (byte)answer.Length, .. answer];
        await output.WriteAsync(frame, cancel);
    }

    // An asynchronous read would start the thread pool before KeyProcess.SetVariables is called.
    private static byte[] ReadAll(Stream input)
    {
        using var copy = new MemoryStream();
        input.CopyTo(copy);
        return copy.ToArray();
    }

    private static Task<byte[]> RunAsync(string[] arguments, byte[] input, CancellationToken cancel)
    {
        if (
            arguments is not [var verb, var kind, var name, var variablesFile, var hsm, var directory]
            || verb is not ("wrap" or "unwrap" or "try" or "check")
            || !Kinds.TryGetValue(kind, out var createKey)
        )
        {
            throw new RefusalException("This release of strongroom does not know the call.", "Install the same release of all programs.");
        }

        var use = new KeyUse(new Layout(directory), name, variablesFile, hsm, IsTrial: verb != "unwrap") { IsUnattended = verb == "check" };
        var key = createKey(use);
        return verb == "wrap" ? key.WrapAsync(input, cancel) : key.UnwrapAsync(input, cancel);
    }
}
