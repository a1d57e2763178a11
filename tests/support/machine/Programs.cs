using System.Diagnostics;
using System.Text;

namespace Strongroom.Tests;

/// <summary>Runs programs as a user would.</summary>
public static class Programs
{
    // This limit is only for programs that hang. While the other suites run, a step of one minute may take five.
    private static readonly TimeSpan Default = TimeSpan.FromMinutes(8);

    /// <summary>The repository: where ./strongroom is.</summary>
    public static string Repository => Strongroom.Tests.Repository.Folder;

    /// <summary>Runs <paramref name="file"/> to its end; kills it, and fails the test, after <paramref name="within"/> (8 minutes if not given).</summary>
    public static Finished Run(
        string file,
        IEnumerable<string> arguments,
        IReadOnlyDictionary<string, string>? environment = null,
        string? input = null,
        TimeSpan? within = null,
        string? folder = null
    )
    {
        var words = arguments.ToArray();
        var command = string.Join(' ', words.Prepend(file));
        var start = new ProcessStartInfo(file, words)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder ?? "/",
        };
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        var output = Collect(process.StandardOutput);
        var errors = Collect(process.StandardError);
        try
        {
            process.StandardInput.Write(input ?? "");
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The program ended without reading all its input. Its exit code and output show why.
        }

        if (!process.WaitForExit(within ?? Default))
        {
            process.Kill(entireProcessTree: true);
            Assert.Fail($"not ended after {(within ?? Default).TotalSeconds} s: {command}\n{Text(output)}\n{Text(errors)}");
        }

        return new Finished(command, process.ExitCode, Text(output), Text(errors));
    }

    // A daemon that the program started may hold the pipes open, so their end may never come. The program's own output is complete when it has ended.
    private static (Task Done, StringBuilder Text) Collect(StreamReader reader)
    {
        var text = new StringBuilder();

        // Each pipe has its own thread. Tests block threads of the pool, so a reader in the pool could start too late and output would be missing.
        return (Task.Factory.StartNew(Read, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default), text);

        void Read()
        {
            var buffer = new char[4096];
            for (int read; (read = reader.Read(buffer, 0, buffer.Length)) > 0; )
            {
                lock (text)
                {
                    text.Append(buffer, 0, read);
                }
            }
        }
    }

    private static string Text((Task Done, StringBuilder Text) collected)
    {
        _ = Task.WaitAny([collected.Done], TimeSpan.FromSeconds(5));
        lock (collected.Text)
        {
            return collected.Text.ToString();
        }
    }
}
