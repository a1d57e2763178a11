using System.IO.Pipes;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.RootsOfTrust.Shares;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>
/// strongroom-hsm provision: creates, unseals and restores one HSM, and reads each secret from standard input only once. <c>strongroom</c> starts the HSM
/// between these steps. It sends the words of each step through a pipe, and gets the exit status as one byte on standard output.
/// </summary>
internal static class ProvisionCommand
{
    /// <summary>Runs each command that arrives in the pipe, and replays the secrets of standard input for it.</summary>
    /// <param name="runStep">Runs a step, and reports its errors.</param>
    public static async Task<int> RunAsync(Arguments arguments, Func<string[], Task<int>> runStep)
    {
        await using var pipe = new AnonymousPipeClientStream(PipeDirection.In, arguments["--steps"]);
        await using var results = Console.OpenStandardOutput();
        await using var secrets = SecretPipe.Shared;
        using var steps = new BinaryReader(pipe);
        var endOfOwnSecret = 0; // The place in the input at which the new HSM's secret ends.

        // A step is a count byte and that many arguments. A 0 or the end of the pipe ends the steps.
        for (var wordCount = pipe.ReadByte(); wordCount > 0; wordCount = pipe.ReadByte())
        {
            var stepArguments = Enumerable.Range(0, wordCount).Select(_ => steps.ReadString()).ToArray();
            var step = Arguments.Parse(stepArguments);
            switch (step.Verb)
            {
                case "create" or "unseal":
                    secrets.RecordAndRewind(from: 0);
                    break;
                case "restore":
                    // The input has the new HSM's secret, then the backup's. If both are the same, it is given once.
                    var root = RootFile.Find(step["--state"]);
                    var hasPassphrase = root is null || root.Kind.HasPassphrase(); // A plain passphrase has no root.json.
                    var isSameSet = !hasPassphrase && root?.Shares?.Set.Id == ShareSetIdOf(step["--backup"]);
                    secrets.RecordAndRewind(isSameSet ? 0 : endOfOwnSecret, orFromStart: hasPassphrase);
                    break;
                default:
                    throw new UsageException($"provision has no step {step.Verb}");
            }

            var status = await runStep(stepArguments);
            if (step.Verb != "restore")
            {
                endOfOwnSecret = secrets.ReplayPosition;
            }

            results.WriteByte((byte)status);
        }

        return 0;
    }

    private static string? ShareSetIdOf(string backup)
    {
        try
        {
            using var reader = BackupReader.Open(backup);
            return reader.Header.RootOfTrust == RootOfTrustKind.Shares.Name() ? ShareSlot.Decode(reader.Opener).Set.Id : "";
        }
        catch (StateException)
        {
            return ""; // This matches no set. The restore step reports the damage.
        }
    }
}
