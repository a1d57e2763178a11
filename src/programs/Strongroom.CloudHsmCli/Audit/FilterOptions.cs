using System.Globalization;
using Strongroom.Audit;
using Strongroom.Audit.Exports;
using Strongroom.CloudHsmCli.Keys;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>The options that select events. An event must match all given options.</summary>
internal static class FilterOptions
{
    private const int MaxKeys = 1000;

    private static readonly Option<string?> User = new("--user", "--username", "--name")
    {
        Description = "the user who acted, or who was affected",
        HelpName = "USERNAME",
    };
    private static readonly Option<string?> Key = new("--key") { Description = "label or reference (0x…) of a key that was used or created", HelpName = "KEY" };
    private static readonly Option<string?> Operation = new("--operation")
    {
        Description = "the operation, as the output names it: Sign, Login, GenerateKeyPair …",
        HelpName = "OPERATION",
    };
    private static readonly Option<string?> Result = new("--result")
    {
        Description = "ok, or a return code: CKR_PIN_INCORRECT, or its number",
        HelpName = "CKR",
    };
    private static readonly Option<bool> Failures = new("--failures") { Description = "only refused operations" };
    private static readonly Option<string?> Since = new("--since")
    {
        Description = "events from this time on: 2026-11-24T09:00:00Z, or an age such as 90s, 15m, 24h, 7d",
        HelpName = "TIME",
    };
    private static readonly Option<string?> Until = new("--until") { Description = "events before this time, in the same forms as --since", HelpName = "TIME" };

    public static Option[] All => [User, Key, Operation, Result, Failures, Since, Until];

    /// <param name="call">The call. With --key, an admin must be logged in, because the HSM is asked which keys have the label.</param>
    /// <exception cref="CommandRefusedException">The value of an option is not valid.</exception>
    public static async Task<EntryFilter> ReadAsync(Call call)
    {
        var filter = Read(call);
        return call.Get(Key) is { } key ? filter with { Keys = await KeysAsync(call, key) } : filter;
    }

    private static EntryFilter Read(Call call) =>
        new(
            call.Get(User)?.ToLowerInvariant(),
            null,
            call.Get(Operation) is { } operation ? OperationOf(operation) : null,
            call.Get(Result) is { } result ? ResultOf(result) : null,
            call.Get(Failures),
            call.Get(Since) is { } since ? Time("--since", since) : null,
            call.Get(Until) is { } until ? Time("--until", until) : null
        );

    // A number is a handle, for scripts written for the first release. Any other text is a label.
    private static async Task<IReadOnlySet<ulong>> KeysAsync(Call call, string key)
    {
        if (TryNumber(key, out var handle))
        {
            return new HashSet<ulong> { handle };
        }

        var link = await call.LoggedInAsync();
        var (total, keys) = await KeyFilter.Parse(["attr.label=" + key]).FindAsync(await link.SessionAsync(call.Cancel), 0, MaxKeys, [], call.Cancel);
        return total switch
        {
            0 => throw new CommandRefusedException(
                $"--key: no key has the label {key}. The log names keys by reference. To find the reference of a deleted key, run: audit list --operation DestroyObject"
            ),
            > MaxKeys => throw new CommandRefusedException($"--key: {total} keys have the label {key}. Give a key reference instead; `key list` shows them"),
            _ => keys.Select(found => found.Handle).ToHashSet(),
        };
    }

    // The prefix is optional, so that "ok" means the same as in `strongroom trail list`.
    private static uint ResultOf(string name) => StandardNames.ResultOf(name) ?? StandardNames.ResultOf("CKR_" + name) ?? (uint)Number("--result", name);

    private static AuditOperation OperationOf(string name) =>
        Enum.TryParse<AuditOperation>(name.Replace("-", "", StringComparison.Ordinal), ignoreCase: true, out var operation)
        && Enum.IsDefined(operation)
        && operation != AuditOperation.None
            ? operation
            : throw new CommandRefusedException(
                $"--operation: there is no operation {name}. Known operations: {string.Join(", ", Enum.GetNames<AuditOperation>().Skip(1))}"
            );

    private static ulong Number(string option, string text) =>
        TryNumber(text, out var number) ? number : throw new CommandRefusedException($"{option}: {text} is neither a number nor a known name");

    private static bool TryNumber(string text, out ulong number)
    {
        var isHex = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        return ulong.TryParse(
            isHex ? text.AsSpan(2) : text,
            isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None,
            CultureInfo.InvariantCulture,
            out number
        );
    }

    private static DateTimeOffset Time(string option, string text) =>
        TypedTime.Parse(text, DateTimeOffset.UtcNow) ?? throw new CommandRefusedException($"{option}: {text} is not a time; write {TypedTime.Forms}");
}
