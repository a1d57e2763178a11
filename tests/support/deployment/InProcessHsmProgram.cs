#pragma warning disable IDE0005 // The simulation imports some of these for all its files.
using System.Reflection;
using System.Text;
using Strongroom.HsmHost.CommandLine;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.State;

namespace Strongroom.Tests;

/// <summary>Runs the commands of <c>strongroom-hsm</c> in this process.</summary>
internal static class InProcessHsmProgram
{
    // Standard input belongs to one command at a time.
    private static readonly SemaphoreSlim Input = new(1);

    /// <returns>False if the command has failed.</returns>
    public static async Task<bool> RunAsync(string[] arguments, string input, Action<string> log)
    {
        await Input.WaitAsync();
        try
        {
            // The program opens its standard input only once, so a new pipe would not reach it.
            using var pipe = new MemoryStream(Encoding.UTF8.GetBytes(input));
            var field = typeof(SecretPipe).GetField("_input", BindingFlags.NonPublic | BindingFlags.Instance)!;
            field.SetValue(SecretPipe.Shared, pipe);
            var parsed = Arguments.Parse(arguments);
            var command = parsed.Verb switch
            {
                "create" => CreateCommand.RunAsync(parsed),
                "create-shares" => Task.FromResult(SplitKeyCommand.Run(parsed)),
                "unseal" => UnsealHsmCommand.RunAsync(parsed),
                "restore" => RestoreHsmCommand.RunAsync(parsed),
                "set-root-of-trust" => SetHsmRootCommand.RunAsync(parsed),
                "zeroize" => ZeroizeHsmCommand.RunAsync(parsed),
                _ => throw new NotSupportedException(parsed.Verb),
            };
            return await command == 0;
        }
        catch (Exception refusal) when (refusal is StateException or ShareException)
        {
            log(refusal.Message);
            return false;
        }
        finally
        {
            Input.Release();
        }
    }
}
