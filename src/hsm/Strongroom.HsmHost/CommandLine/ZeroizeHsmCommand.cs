using Strongroom.HsmHost.Control;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>
/// strongroom-hsm zeroize: destroys an HSM's root key without a question. It reads no secret, so it accepts any environment. It does the work
/// itself as well, because the HSM may be stopped or may hang.
/// </summary>
internal static class ZeroizeHsmCommand
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);

    public static async Task<int> RunAsync(Arguments arguments)
    {
        var state = Path.TrimEndingDirectorySeparator(Path.GetFullPath(arguments["--state"]));
        var hsm = arguments["--hsm"];
        var reason = arguments.Find("--reason") is { } given ? $"because of: {Sanitize(given)}" : "by a command";

        // If the directory is named after the HSM, skip hsm.json, so that damage to it can't prevent the zeroization.
        var isNamedAfterHsm = Path.GetFileName(state) == hsm && Directory.Exists(state);
        var hsmInDirectory = isNamedAfterHsm ? hsm : HsmFile.ReadFrom(state).Hsm;
        if (hsmInDirectory != hsm)
        {
            throw new StateException($"{state} contains {hsmInDirectory}, not {hsm}; nothing was zeroized");
        }

        // Tell the process, but destroy the files without waiting for its answer.
        var processRefusal = NotifyProcessAsync(state, new ZeroizeRequest(hsm, reason));
        string? trouble;
        try
        {
            trouble = Zeroization.Run(state, reason, TimeProvider.System.GetUtcNow());
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            await WaitForAnswerAsync(processRefusal);
            throw new StateException($"{hsm} was not completely zeroized: {failed.Message}", failed);
        }

        await WaitForAnswerAsync(processRefusal);
        var isSilentOrRefuses = !processRefusal.IsCompleted || await processRefusal is not null;
        if (isSilentOrRefuses)
        {
            var also = trouble is null ? "" : $". Also, {trouble}";
            trouble = $"its process did not confirm it and may still have keys in memory. Kill that process{also}";
        }

        await Console.Error.WriteLineAsync(trouble is null ? $"{hsm} is zeroized" : $"strongroom-hsm: the files of {hsm} are zeroized, but {trouble}");
        return trouble is null ? 0 : 1;

        static string Sanitize(string text) => string.Concat(text.Where(letter => !char.IsControl(letter)).Take(60));
    }

    private static async Task WaitForAnswerAsync(Task answer) => await answer.WaitAsync(AnswerWithin).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task<string?> NotifyProcessAsync(string state, ZeroizeRequest request)
    {
        try
        {
            return await OwnRequests.SendAsync<ZeroizeRequest, ZeroizeReply>(state, request);
        }
        catch (StateException)
        {
            return null; // No HSM runs, or it has ended before it could answer.
        }
    }
}
