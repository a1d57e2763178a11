namespace Strongroom.AdminCli.Terminal;

/// <summary>How earlier releases spelt a command. Scripts still use that spelling, so it is rewritten before the command line is parsed.</summary>
/// <param name="Changes">The present option or argument for each earlier one.</param>
/// <param name="Choosers">If several rows have the same earlier command: the options that choose this one.</param>
internal sealed partial record EarlierSpelling(string Earlier, string Present, Dictionary<string, string> Changes, string[] Choosers)
{
    public static IReadOnlyList<EarlierSpelling> All { get; } = [.. Table.Split('\n').Select(ParseRow)];

    /// <summary>Returns the name that a command had in release 0.10.0.</summary>
    public static string EarlierNameOf(string present) => All.FirstOrDefault(row => row.Present == present)?.Earlier ?? present;

    /// <summary>Returns a command line in the present spelling.</summary>
    /// <param name="path">The command's name, in any spelling.</param>
    /// <param name="words">The words after the name.</param>
    public static string[] Rewrite(Command root, string path, string[] words)
    {
        var rows = FindRowsOfCommand(path);
        var knownOptions = rows.SelectMany(row => FindCommand(root, row.Present)!.Options).ToArray();
        var changes = ChangesOf(rows, knownOptions);
        Option[] withDir = [.. knownOptions, CommandLineOptions.Directory]; // A group has no options, but allows --dir.
        var typedItems = TypedOption.Split(words, name => TakesValue(changes.GetValueOrDefault(name, name), withDir));
        bool IsTyped(string option) => typedItems.Exists(item => item.Name == option && !item.IsFalse);
        var chosenRow = rows.First(row => row.Choosers is [] || row.Choosers.Any(IsTyped));
        var command = FindCommand(root, chosenRow.Present)!;

        // The typed name may now be a group (`backup`), or be an earlier group (`iam key`). Look for a subcommand.
        var commandNowAtPath = FindCommand(root, path);
        if (commandNowAtPath != command)
        {
            var firstWord = typedItems.Find(item => !item.Name.StartsWith('-'));
            var subcommandPath = $"{path} {firstWord?.Name}";
            var isCommand = FindCommand(root, subcommandPath) is not null || All.Any(row => row.Earlier == subcommandPath);
            if (firstWord is not null && isCommand)
            {
                var others = typedItems.Where(item => !ReferenceEquals(item, firstWord));
                return Rewrite(root, subcommandPath, [.. others.SelectMany(item => item.Words)]);
            }

            var asksForHelp = typedItems.Exists(item => item.Name is "--help" or "-h" or "-?");
            var hasUnknownSubcommand = firstWord is not null && command.Arguments.Count == 0;
            if (commandNowAtPath is not null && (asksForHelp || hasUnknownSubcommand))
            {
                return [.. path.Split(' '), .. words];
            }
        }

        var commandWords = chosenRow.Present.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return [.. commandWords, .. RewriteWords(typedItems, command, rows, knownOptions)];
    }

    // Returns the typed options and arguments in the spelling and order that the present command expects.
    private static string[] RewriteWords(List<TypedOption> typedItems, Command command, EarlierSpelling[] rows, Option[] knownOptions)
    {
        var changes = ChangesOf(rows, knownOptions);

        // The option that has replaced an earlier argument, as --region has replaced REGION. Null if there is none.
        var optionOfArgument = changes.FirstOrDefault(change => !change.Key.StartsWith('-')).Value;
        List<string> options = [];
        List<(int Place, string Value)> arguments = [];
        foreach (var item in typedItems)
        {
            var name = changes.GetValueOrDefault(item.Name, item.Name);
            var isKnown = knownOptions.Any(known => known.Name == name) || rows.Any(row => row.Choosers.Contains(name));
            var isForOtherCommand = isKnown && !command.Options.Any(option => option.Name == name);
            var becameArgument = !name.StartsWith('-') && name != item.Name;
            if (item.Name == TypedOption.EndOfOptions)
            {
                arguments.AddRange(item.Words[1..].Select(word => (command.Arguments.Count, word)));
            }
            else if (optionOfArgument is not null && !item.Name.StartsWith('-'))
            {
                options.AddRange(optionOfArgument, item.Name);
            }
            else if (becameArgument && item.Value is { } value)
            {
                // The value is dropped if this command has no argument with that name.
                var places = command.Arguments.Index().Where(argument => argument.Item.Name == name);
                arguments.AddRange(places.Select(place => (place.Index, value)));
            }
            else if (!isForOtherCommand)
            {
                options.AddRange(name.StartsWith('-') ? item.Rename(name) : item.Words);
            }
        }

        // Options could come in any order, but arguments can't. After --, a value can't be taken for an option.
        var values = arguments.OrderBy(argument => argument.Place).Select(argument => argument.Value);
        string[] trailingWords = arguments is [] ? [] : [TypedOption.EndOfOptions, .. values];
        return [.. options, .. trailingWords];
    }

    /// <summary>Returns the section for the end of a command's help, in which scripts find the earlier options. It is empty if there are none.</summary>
    public static string Describe(Command root, string path)
    {
        // If an earlier name such as `endpoint origins` no longer exists, its default successor lists its options.
        var renamed = All.FirstOrDefault(row => row.Present == path && row.Choosers is [] && FindCommand(root, row.Earlier) is null);
        var rows = FindRowsOfCommand(renamed?.Earlier ?? path);
        var knownOptions = rows.SelectMany(row => FindCommand(root, row.Present)!.Options);
        var lines = ChangesOf(rows, [.. knownOptions]).Select(change => $"  {change.Key}  now {change.Value}\n").ToList();
        foreach (var row in rows.Where(row => row.Present != path))
        {
            var names = FindCommand(root, row.Present)!.Options.Select(option => option.Name).Union(row.Choosers);
            lines.Add($"  {string.Join(", ", names)}  now `{row.Present}`\n");
        }

        return lines is [] ? "" : $"Earlier spellings that still work:\n{string.Concat(lines)}";
    }

    // Returns the table's rows for an earlier command name. For a present name, returns one row that accepts the
    // earlier options too, so that a script can be changed step by step.
    private static EarlierSpelling[] FindRowsOfCommand(string path)
    {
        var changes = All.FirstOrDefault(row => row.Present == path)?.Changes ?? [];
        var rowForPresentName = new EarlierSpelling(Earlier: path, Present: path, changes, Choosers: []);
        return [.. All.Where(row => row.Earlier == path).DefaultIfEmpty(rowForPresentName)];
    }

    // Maps earlier option names to present ones. The rows' own renamings win over those for all commands.
    private static Dictionary<string, string> ChangesOf(EarlierSpelling[] rows, Option[] knownOptions)
    {
        var presentNames = knownOptions.Select(option => option.Name).ToArray();
        bool HasOnlyNewName(string old, string now) => presentNames.Contains(now) && !presentNames.Contains(old);
        var general = ParseChanges(GeneralRenamings).Where(change => HasOnlyNewName(change.Key, change.Value));
        return rows.SelectMany(row => row.Changes).Concat(general).DistinctBy(change => change.Key).ToDictionary();
    }

    // Whether a value follows an option on the command line, given the option's present name.
    private static bool TakesValue(string name, Option[] knownOptions)
    {
        var becameArgument = !name.StartsWith('-');
        var namedOptions = knownOptions.Where(option => option.Name == name || option.Aliases.Contains(name));
        return becameArgument || namedOptions.Any(option => option.ValueType != typeof(bool));
    }

    private static Command? FindCommand(Command root, string path) =>
        path.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Aggregate<string, Command?>(root, (parent, name) => parent?.Subcommands.FirstOrDefault(child => child.Name == name));

    // Parses "earlier | present | changes | choosers". Cells at the end may be missing.
    private static EarlierSpelling ParseRow(string line)
    {
        var cells = $"{line}|||".Split('|', StringSplitOptions.TrimEntries);
        var present = cells[1] is "" ? cells[0] : cells[1];
        return new(cells[0], present, ParseChanges(cells[2]), cells[3].Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    // Parses pairs such as "--from>--repository --key>--hsm-key".
    private static Dictionary<string, string> ParseChanges(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(change => change.Split('>')).ToDictionary(pair => pair[0], pair => pair[1]);
}
