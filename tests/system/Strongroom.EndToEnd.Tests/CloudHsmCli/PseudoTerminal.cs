using System.Diagnostics;
using System.Text;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>A program on a new terminal, which util-linux's script creates. The test types into it and reads from it.</summary>
internal sealed class PseudoTerminal : IDisposable
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    private readonly Process _process;
    private readonly StringBuilder _text = new();
    private int _seen;

    public PseudoTerminal(string command, IReadOnlyDictionary<string, string> environment)
    {
        // Tests that run in the background of a shell inherit an ignored SIGINT. A person's terminal does not ignore it.
        var start = new ProcessStartInfo("env", ["--default-signal=INT,HUP,QUIT", "script", "-q", "-e", "-c", command, "/dev/null"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        start.Environment["TERM"] = "xterm";
        _process = Process.Start(start)!;
        _ = ReadAsync();
    }

    /// <summary>Everything that was shown.</summary>
    public string Text
    {
        get
        {
            lock (_text)
            {
                return _text.ToString();
            }
        }
    }

    public void Type(string keys)
    {
        _process.StandardInput.Write(keys);
        _process.StandardInput.Flush();
    }

    /// <summary>Waits until a text appears after the text of the previous wait.</summary>
    public void Await(string text)
    {
        Waiting.Until(() => Text.IndexOf(text, _seen, StringComparison.Ordinal) >= 0, $"'{text}' after: {Text[_seen..]}");
        _seen = Text.IndexOf(text, _seen, StringComparison.Ordinal) + text.Length;
    }

    /// <summary>Presses Ctrl-C until the program ends. While a program prepares a question, the terminal can pass the key on as a letter.</summary>
    public void Interrupt()
    {
        var presses = 0;
        do
        {
            Assert.True(presses++ < MaxWait.TotalSeconds, Text);
            Type("\u0003");
        } while (!_process.WaitForExit(TimeSpan.FromSeconds(1)));
    }

    public int AwaitEnd()
    {
        Assert.True(_process.WaitForExit(MaxWait), Text);
        return _process.ExitCode;
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }

        _process.Dispose();
    }

    private async Task ReadAsync()
    {
        var buffer = new char[4096];
        for (int read; (read = await _process.StandardOutput.ReadAsync(buffer)) > 0; )
        {
            lock (_text)
            {
                _text.Append(buffer, 0, read);
            }
        }
    }
}
