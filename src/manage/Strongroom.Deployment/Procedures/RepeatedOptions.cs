using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Procedures;

/// <summary>
/// The rule for the kept options of a repeated command. Until an option is applied, a run can change it, but can't leave it out unnoticed. Afterwards, the
/// journal keeps the applied value. The procedure's checks refuse another value, because only they know which spellings mean the same.
/// </summary>
internal sealed class RepeatedOptions(Procedure procedure, JournalEntry earlier)
{
    private readonly string[] _given = procedure.OptionsToContinue ?? [];

    /// <summary>Refuses this run if it omits an option that the earlier run has not applied yet.</summary>
    /// <remarks>It only warns if the earlier run failed, and all omitted options may be dropped.</remarks>
    public void RequireComplete(Layout layout, IProgress<ProgressReport> progress)
    {
        var omitted = Array.FindAll(procedure.KeptOptions, option =>
            earlier.Options.Contains(option.Name) && !_given.Contains(option.Name) && !option.IsApplied()
        );
        if (omitted is [])
        {
            return;
        }

        var text = $"The unfinished {procedure.Command} began with {string.Join(", ", omitted.Select(option => option.Name))}, which this run leaves out.";
        var hasFailed = earlier.Process is null;
        var mayUseDefaults = hasFailed && Array.TrueForAll(omitted, option => option.MayBeDropped);
        if (!mayUseDefaults)
        {
            throw new RefusalException(
                $"{text} To correct an option, give it with another value. To begin again, run `{OwnCommand.In(layout, "stop")}`, and use an empty --dir. To continue, run:",
                earlier.CommandToContinue(layout)
            );
        }

        progress.Warning($"{text} The defaults apply instead.");
    }

    /// <summary>Returns this run's options. An option that has already taken effect keeps its earlier value.</summary>
    public string[] Merge()
    {
        var merged = _given;
        foreach (var option in procedure.KeptOptions)
        {
            var recorded = SelectOption(earlier.Options, option.Name);
            if (recorded is not [] && !recorded.SequenceEqual(SelectOption(merged, option.Name)) && option.IsApplied())
            {
                merged = [.. WithoutOption(merged, option.Name), .. recorded];
            }
        }

        return merged;
    }

    private static string[] SelectOption(string[] words, string name) => [.. words.Where((_, index) => BelongsTo(name, words, index))];

    private static string[] WithoutOption(string[] words, string name) => [.. words.Where((_, index) => !BelongsTo(name, words, index))];

    // Whether the word at this index is the option's name, or the value after it.
    private static bool BelongsTo(string name, string[] words, int index) => words[index] == name || (index > 0 && words[index - 1] == name);
}
