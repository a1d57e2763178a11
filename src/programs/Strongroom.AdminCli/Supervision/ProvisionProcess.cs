using System.Diagnostics;
using System.IO.Pipes;
using Strongroom.Deployment.Processes;

namespace Strongroom.AdminCli.Supervision;

/// <summary>A running <c>strongroom-hsm provision</c>. It keeps the secrets that it has read from standard input until it is disposed, or this process ends.</summary>
internal sealed class ProvisionProcess : IDisposable
{
    private readonly AnonymousPipeServerStream _steps = new(PipeDirection.Out, HandleInheritability.Inheritable);
    private readonly Process _process;

    public ProvisionProcess()
    {
        var start = HsmProgram.StartInfo(["provision", "--steps", _steps.GetClientHandleAsString()]);
        start.RedirectStandardOutput = true;
        _process = Process.Start(start)!;
        _steps.DisposeLocalCopyOfClientHandle();
    }

    /// <summary>Sends one command line (a count and the words), and returns the exit status that comes back.</summary>
    public async Task<int> RunAsync(string[] words, CancellationToken cancel)
    {
        using var step = new MemoryStream();
        using var writer = new BinaryWriter(step);
        writer.Write((byte)words.Length);
        Array.ForEach(words, writer.Write);
        await _steps.WriteAsync(step.ToArray(), cancel);
        var status = new byte[1];
        var bytesRead = await _process.StandardOutput.BaseStream.ReadAsync(status, cancel);
        if (bytesRead != 1)
        {
            throw new RefusalException($"strongroom-hsm has ended during `{words[0]}`.", "Repeat the command.");
        }

        return status[0];
    }

    public void Dispose()
    {
        _steps.Dispose();
        _process.Dispose();
    }
}
