using Strongroom.Audit;
using Strongroom.AuditClient;
using Strongroom.CloudHsmCli.Keys;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>The options that select events. An event must match all given options.</summary>
internal static class FilterOptions
{
    private const int MaxKeys = 1000;
    private const int MaxLineLength = 79;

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
    private static readonly Option<string?> Until = new("--until") { Description = TypedTime.EndHelp, HelpName = "TIME" };

    public static Option[] All => [User, Key, Operation, Result, Failures, Since, Until];

    /// <summary>Reads the filter. A label in --key is looked up in the HSM, which needs an admin's login.</summary>
    /// <param name="takeNote">Receives a note on what a search by label misses. Default: standard error.</param>
    /// <param name="onlyNewEvents">Whether the search for deleted keys begins now if --since is not given.</param>
    /// <exception cref="CommandRefusedException">The value of an option is not valid.</exception>
    public static async Task<EntryFilter> ReadAsync(Call call, Action<string>? takeNote = null, bool onlyNewEvents = false)
    {
        var filter = Read(call);
        if (call.Get(Key) is not { } key)
        {
            return filter;
        }

        var since = filter.From ?? (onlyNewEvents ? DateTimeOffset.UtcNow : null);
        var keys = await FindKeyHandlesAsync(call, key, since, takeNote ?? PrintNote);
        return filter with { Keys = keys };
    }

    /// <summary>Returns a filter for all events from a time on.</summary>
    public static EntryFilter ReadPeriod(string? since) => Parse(user: null, operation: null, result: null, since, until: null);

    private static EntryFilter Read(Call call) =>
        Parse(call.Get(User), call.Get(Operation), call.Get(Result), call.Get(Since), call.Get(Until)) with
        {
            Failures = call.Get(Failures),
        };

    private static EntryFilter Parse(string? user, string? operation, string? result, string? since, string? until)
    {
        try
        {
            return FilterText.Parse(user, operation, result, since, until);
        }
        catch (FormatException invalid)
        {
            throw new CommandRefusedException(invalid.Message, invalid);
        }
    }

    // Returns the handles for --key: a number is a handle, and other text is a label of present or deleted keys.
    private static async Task<IReadOnlySet<ulong>> FindKeyHandlesAsync(Call call, string key, DateTimeOffset? since, Action<string> takeNote)
    {
        if (FilterText.TryParseNumber(key, out var handle))
        {
            return new HashSet<ulong> { handle };
        }

        var byLabel = KeyFilter.Parse(["attr.label=" + key]);
        var session = await call.SessionAsync();
        var (total, presentKeys) = await byLabel.FindAsync(session, skip: 0, MaxKeys, types: [], call.Cancel);
        if (total > MaxKeys)
        {
            throw new CommandRefusedException($"--key: {total} keys have the label {key}. Give a key reference instead; `key list` shows them");
        }

        await using var logs = await ClusterLogs.OpenAsync(call);
        await using var reader = await logs.OpenReaderAsync();
        var handles = await reader.FindFormerKeysAsync(key, since, call.Cancel);
        handles.UnionWith(presentKeys.Select(found => found.Handle));
        if (handles.Count == 0)
        {
            throw new CommandRefusedException($"--key: no key has the label {key}, or had it in this period. {FilterText.UnknownLabelStep}");
        }

        foreach (var gap in reader.LabelGaps)
        {
            call.Answer.Lacks(gap.Text);
        }

        takeNote(FilterText.DescribeLabel(handles));
        return handles;
    }

    private static void PrintNote(string note) => StandardError.Print(Console.IsErrorRedirected ? note : BreakIntoLines(note));

    // A terminal would break the line inside a word or a key reference.
    private static string BreakIntoLines(string text)
    {
        List<string> lines = [];
        foreach (var word in text.Split(' '))
        {
            if (lines.Count > 0 && lines[^1].Length + word.Length < MaxLineLength)
            {
                lines[^1] += " " + word;
            }
            else
            {
                lines.Add(word);
            }
        }

        return string.Join(Environment.NewLine, lines);
    }
}
