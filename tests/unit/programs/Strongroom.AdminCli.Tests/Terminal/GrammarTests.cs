using System.CommandLine;
using System.Text.RegularExpressions;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Terminal;

/// <summary>Every command is <c>strongroom NOUN… VERB [NAME]</c>, so that people can guess it.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class GrammarTests
{
    private const string SingleWords = "quickstart init join unseal approve status doctor restore upgrade up stop ready logs dev connect apply help version";

    // Add a verb only if no common one says what the command does.
    private const string Verbs = """
        create list show delete enable disable set export import install renew revoke rotate rename restore replace move copy verify follow
        accept activate admit cancel certify enroll expire initialize invite join keep
        leave login mount protect prune recover request restart resume seed trust unmount untrust zeroize
        """;

    // Don't add to these: in a new command, the noun is a group, as in `cluster key rotate`.
    private const string Compounds = "change-passphrase change-password set-address set-aside";

    // The last word names a shell, a source or a program.
    private static readonly string[] WithChoice = ["completion ", "migrate ", "config "];

    // These options have different kinds of value in their help, and still one meaning.
    private static readonly Dictionary<string, string> Meanings = new()
    {
        ["--account"] = "ACCOUNT NUMBER",
        ["--address"] = "ADDRESS IP",
        ["--dir"] = "DIR FOLDER",
        ["--hsm-key"] = "KEY LABEL",
        ["--machine"] = "MACHINE NAME",
        ["--mode"] = "MODE NON_FIPS|FIPS",
        ["--mount"] = "NAME PATH",
        ["--operation"] = "NAME OPERATION",
        ["--out"] = "FILE FOLDER",
        ["--result"] = "CKR RESULT",
        ["--since"] = "DATE TIME",
        ["--token-label"] = "LABEL TEXT",
        ["--until"] = "DATE TIME",
    };

    private static readonly KeyValuePair<string, Command>[] Commands = [.. RealCommands.Visible.Where(one => one.Value.Subcommands.Count == 0)];

    [Fact]
    public void Only_the_daily_commands_are_single_words() =>
        Assert.Equal(SingleWords.Split(' ').Order(), Commands.Select(one => one.Key).Where(name => !name.Contains(' ', StringComparison.Ordinal)).Order());

    [Fact]
    public void Other_commands_are_nouns_and_a_known_verb()
    {
        var named = Commands.Select(one => one.Key).Where(name => name.Contains(' ', StringComparison.Ordinal) && !HasChoice(name));

        // These two change a membership, and neither create nor delete anything.
        var verbs = named.Except(["iam group add", "iam group remove"]).Select(name => name.Split(' ')[^1]);
        Assert.Empty(verbs.Except(Verbs.Split(' ', '\n')).Except(Compounds.Split(' ')));
    }

    [Fact]
    public void No_new_name_joins_a_verb_and_a_noun()
    {
        var verbs = Verbs.Split(' ', '\n');
        var compounds = RealCommands.Visible.Where(one => one.Value.Name.Contains('-', StringComparison.Ordinal));
        var withVerb = compounds
            .Where(one => !HasChoice(one.Key) && one.Key != "root-of-trust") // Here, trust is a noun.
            .Select(one => one.Value)
            .Where(command => command.Subcommands.Count == 0 || command.Name.Split('-').Any(verbs.Contains));

        Assert.Equal(Compounds.Split(' '), withVerb.Select(command => command.Name).Distinct().Order());
    }

    [Fact]
    public void Groups_are_nouns_that_do_nothing_themselves() => Assert.All(RealCommands.Visible.Except(Commands), group =>
        {
            Assert.Null(group.Value.Action);
            Assert.Empty(group.Value.Options);
            Assert.True(HasChoice($"{group.Key} ") || !Regex.IsMatch(group.Value.Name, "^(create|list|show|delete|set)$"));
        });

    [Fact]
    public void Commands_and_options_have_one_name() => Assert.All(RealCommands.Visible, one =>
        {
            Assert.Empty(one.Value.Aliases);
            Assert.DoesNotContain(one.Value.Options.SelectMany(option => option.Aliases), alias => alias.Length > 2);
        });

    [Fact]
    public void Name_of_the_thing_is_an_argument() =>
        Assert.All(Commands.Where(one => Regex.IsMatch(one.Key, " (create|delete|rename)$") && one.Key != "cluster create"), one =>
        {
            var names = one.Value.Options.Select(option => option.Name);
            Assert.Empty(names.Intersect(["--name", "--id", "--file", $"--{one.Key.Split(' ')[^2]}"]));
        });

    [Fact]
    public void Noun_with_create_has_list()
    {
        // These create files for the user, or the only one of its kind. None has `delete`.
        string[] exceptions = ["bundle", "ceremony", "evidence", "shares", "volume"];

        Assert.Equal(exceptions, RealCommands.Visible.Keys.Where(noun => Has(noun, "create") && !Has(noun, "list")).Order());
        Assert.DoesNotContain(exceptions, noun => Has(noun, "delete"));
    }

    [Fact]
    public void Noun_with_list_has_show()
    {
        // Their entries have no name, or nothing but a name.
        string[] exceptions =
        [
            "audit",
            "backup repository",
            "certificate",
            "endpoint cors",
            "endpoint proxy-protocol",
            "iam account",
            "kms domain-key",
            "trail",
        ];

        Assert.Equal(exceptions, RealCommands.Visible.Keys.Where(noun => Has(noun, "list") && !Has(noun, "show")).Order());
    }

    [Fact]
    public void Noun_with_delete_has_list() => Assert.DoesNotContain(RealCommands.Visible.Keys, noun => Has(noun, "delete") && !Has(noun, "list"));

    [Fact]
    public void Commands_that_list_or_show_take_json() =>
        Assert.All(Commands.Where(one => one.Value.Name is "list" or "show" or "status" or "doctor" or "logs" or "version"), one =>
            Assert.Contains(one.Value.Options, option => option.Name == "--json")
        );

    [Theory]
    [InlineData("--key", "approve")]
    [InlineData("--token", "join")]
    [InlineData("--store", "cluster create, init, quickstart, restore")]
    [InlineData("--from", "migrate kmip")]
    [InlineData("--request", "approve")]
    [InlineData("--name", "")]
    [InlineData("--role", "user change-password, user create, user delete")]
    [InlineData("--hsm-user", "audit list, backup verify, xks enable")]
    public void Option_that_had_several_meanings_keeps_one(string name, string commands) =>
        Assert.Equal(commands, string.Join(", ", Commands.Where(one => one.Value.Options.Any(option => option.Name == name)).Select(one => one.Key).Order()));

    [Fact]
    public void Option_takes_the_same_kind_of_value_in_all_commands()
    {
        var differing =
            from option in Commands.SelectMany(one => one.Value.Options)
            where option.Name != "--root-of-trust" // Its help lists the values that the command accepts.
            group option.ValueType == typeof(bool) ? "none" : option.HelpName by option.Name into uses
            where uses.Distinct().Count() > 1
            select $"{uses.Key}: {string.Join(' ', uses.Distinct().Order())}";

        Assert.Equal(string.Join('\n', Meanings.Select(one => $"{one.Key}: {one.Value}").Order()), string.Join('\n', differing.Order()));
    }

    private static bool Has(string noun, string verb) => RealCommands.Visible.ContainsKey($"{noun} {verb}");

    private static bool HasChoice(string name) => WithChoice.Any(group => name.StartsWith(group, StringComparison.Ordinal));
}
