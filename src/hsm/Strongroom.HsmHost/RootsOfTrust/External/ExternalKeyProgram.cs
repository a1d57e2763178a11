using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Strongroom.Files;

namespace Strongroom.HsmHost.RootsOfTrust.External;

/// <summary>
/// Uses an external key through a child process, so that no vendor's code runs beside the HSM's keys. ExternalKeyCall in Strongroom.Devices describes the
/// exchange. Every failure is an <see cref="ExternalKeyException"/>.
/// </summary>
/// <param name="state">The state directory of the calling HSM.</param>
internal sealed class ExternalKeyProgram(RootOfTrustKind kind, ExternalKey key, string state, string hsm)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(45);

    // DIR for an HSM in DIR/hsms/HSM. Any other HSM shares no files, so it gets its own directory.
    private string DeploymentFolder =>
        new DirectoryInfo(state).Parent is { Name: "hsms", Parent: { } deployment } ? deployment.FullName : Path.GetFullPath(state);

    public ExternalSlot Wrap(SecretBuffer secret) => new(key, CallChildProcess("wrap", secret.Span));

    /// <summary>Returns the secret. The caller must dispose it.</summary>
    public SecretBuffer Unwrap(byte[] wrapped, ExternalUse use = ExternalUse.Unwrap)
    {
        var secret = CallChildProcess(use.ToString().ToLowerInvariant(), wrapped);
        using var clearedOnExit = new ClearedBytes(secret);
        return secret.Length == Aead.KeySize ? SecretBuffer.CopyOf(secret) : throw Failure("it is not the key that encrypted this secret");
    }

    private byte[] CallChildProcess(string verb, ReadOnlySpan<byte> input)
    {
        string[] arguments = ["external-key-call", verb, kind.Name(), key.Name, key.VariablesFile ?? "", hsm, DeploymentFolder];
        var start = new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "strongroom"), arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            WorkingDirectory = "/", // Some modules read their settings from this folder.
        };
        try
        {
            using var child = Process.Start(start)!;
            try
            {
                using (var pipe = child.StandardInput.BaseStream)
                {
                    pipe.Write(input);
                }

                return ReadAnswerAsync(child).GetAwaiter().GetResult();
            }
            finally
            {
                child.Kill();
            }
        }
        catch (OperationCanceledException)
        {
            throw Failure($"it did not answer within {AnswerWithin.TotalSeconds:0} s. Check the device or the network");
        }
        catch (Exception failed) when (failed is Win32Exception or IOException)
        {
            throw Failure($"{start.FileName} does not run: {failed.Message}");
        }
    }

    private async Task<byte[]> ReadAnswerAsync(Process child)
    {
        using var deadline = new CancellationTokenSource(AnswerWithin);
        await using var pipe = child.StandardOutput.BaseStream;
        try
        {
            var statusAndLength = new byte[3];
            await pipe.ReadExactlyAsync(statusAndLength, deadline.Token);
            var answer = GC.AllocateArray<byte>(BinaryPrimitives.ReadUInt16BigEndian(statusAndLength.AsSpan(1)), pinned: true);
            await pipe.ReadExactlyAsync(answer, deadline.Token);
            return statusAndLength[0] == 0 ? answer : throw Failure(Encoding.ASCII.GetString(answer));
        }
        catch (EndOfStreamException)
        {
            await child.WaitForExitAsync(deadline.Token);
            throw Failure($"the process that uses it ended with the status {child.ExitCode}. Try the key with the vendor's tool");
        }
    }

    private ExternalKeyException Failure(string cause) => new($"the key {key.ShortName} can't be used: {cause}");
}
