using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings;

/// <summary>Each input must match exactly one row of its table, so the rows have no order. A cell lists the values that it matches, and * matches all.</summary>
public sealed class MergeRulesTests
{
    // Values are a, b and c. "-" is a removed value, and 0 is a missing record. "revision" compares that of the record with the last known one.
    private const string Settings = """
        file      record    common    revision  essential restored  as-file   left-out  step
        -         0         0         *         *         n         *         *         None
        -         -         0         *         *         n         *         *         Remember
        -         0-        0         *         *         y         *         *         Remember
        -         0-        -         =         *         *         *         *         None
        -         0-        -         <>        *         *         *         *         Remember
        -         0-        abc       *         *         *         *         *         Remember
        a         a         a         =         *         *         *         *         None
        a         a         a         <>        *         *         *         *         Remember
        a         a         0-bc      *         *         *         *         *         Remember
        -         ab        0         *         *         n         *         *         Follow
        -         ab        0         *         *         y         y         *         Follow
        -         ab        0         *         *         y         n         y         Commit
        -         ab        0         *         *         y         n         n         Follow
        -         ab        -abc      *         y         *         *         *         Follow
        -         ab        -abc      <         n         *         *         *         Commit
        -         a         a         =>        n         *         *         *         Commit
        -         b         b         =>        n         *         *         *         Commit
        -         a         -bc       =>        n         *         *         *         Follow
        -         b         -ac       =>        n         *         *         *         Follow
        a         0         *         *         *         *         *         *         Commit
        a         -b        0         *         *         y         y         *         Follow
        a         -b        0         *         *         y         n         *         Commit
        a         -         0         *         *         n         *         *         Commit
        a         b         0         *         *         n         *         *         Conflict
        a         -b        -abc      <         *         *         *         *         Commit
        a         -         a         =>        y         *         *         *         Commit
        a         -         a         =>        n         *         *         *         Follow
        a         -         -bc       =>        *         *         *         *         Commit
        a         b         a         =>        *         *         *         *         Follow
        a         b         b         =>        *         *         *         *         Commit
        a         b         -c        =>        *         *         *         *         Conflict
        """;

    // The mark is missing (0), unchanged (u) or changed (c).
    private const string Choices = """
        mark      revision  default   own       deleted   step
        *         >         *         *         y         Follow
        *         <=        *         *         y         None
        0         =         y         *         n         None
        0         >         y         *         n         Follow
        0         =         n         *         n         Commit
        0         >         n         *         n         Conflict
        c         *         *         *         n         Commit
        u         <         *         y         n         Commit
        u         <         *         n         n         None
        u         =         *         *         n         None
        u         >         *         *         n         Follow
        """;

    [Fact]
    public void Every_state_of_a_setting_gets_the_step_in_the_table()
    {
        foreach (var input in Combine("-a", "0-ab", "0-abc", "123", "02", "yn", "yn", "yn", "yn"))
        {
            var shared = input[1] == '0' ? null : new SharedValue("name", JsonOf(input[1]), input[3] - '0');
            var common = input[2] == '0' ? null : new CommonValue(SharedValue.HashOf(JsonOf(input[2])), input[4] - '0', null);
            var context = new MergeContext(input[5] == 'y', input[6] == 'y', input[7] == 'y', input[8] == 'y');

            var step = SettingRules.Decide(JsonOf(input[0]), shared, common, context);

            AssertRow(Settings, $"{input[..3]}{Compare(shared?.Revision, common?.Revision)}{input[5..]}", step);
        }
    }

    [Fact]
    public void Every_state_of_the_api_choices_gets_the_step_in_the_table()
    {
        foreach (var input in Combine("0uc", "02", "0123", "yn", "yn", "yn"))
        {
            var mark = input[0] == '0' ? null : new SharingMark(input[1] - '0', IsChanged: input[0] == 'c');
            long? stored = input[2] == '0' ? null : input[2] - '0';

            var step = ChoiceRules.Decide(mark, stored, isDefault: input[3] == 'y', isOwn: input[4] == 'y', isDeleted: input[5] == 'y');

            AssertRow(Choices, $"{input[0]}{Compare(stored, mark?.Revision)}{input[3..]}", step);
        }
    }

    // Returns all texts that consist of one letter of each column.
    private static IEnumerable<string> Combine(params string[] columns) =>
        columns is [] ? [""] : Combine(columns[1..]).SelectMany(rest => columns[0].Select(letter => $"{letter}{rest}"));

    private static string? JsonOf(char value) => value == '-' ? null : $"\"{value}\"";

    private static char Compare(long? stored, long? known) =>
        ((stored ?? 0) - (known ?? 0)) switch
        {
            < 0 => '<',
            0 => '=',
            _ => '>',
        };

    private static void AssertRow(string table, string state, MergeStep step)
    {
        var listed =
            from line in table.Split('\n').Skip(1)
            let cells = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where cells.Zip(state).All(pair => pair.First == "*" || pair.First.Contains(pair.Second, StringComparison.Ordinal))
            select cells[^1];
        Assert.Equal($"{state}: {string.Join(", ", listed)}", $"{state}: {step}");
    }
}
