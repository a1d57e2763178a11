using System.CommandLine;
using System.CommandLine.Parsing;
using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class EarlierSpellingTests
{
    private static readonly (string Path, string Option)[] Released =
    [
        .. (
            from file in Directory.GetFiles(Path.Combine(Repository.Folder, "tests/data/released/commands"))
            from line in File.ReadLines(file)
            let parts = line["strongroom".Length..].Split(" --", StringSplitOptions.TrimEntries)
            where parts[0] is not ""
            from option in parts.Skip(1)
            select (parts[0], $"--{option}")
        ).Distinct(),
    ];

    [Theory]
    [InlineData("backup", "backup create")]
    [InlineData("backup --json", "backup create --json")]
    [InlineData("--dir d backup --out list", "backup create --dir d --out list")]
    [InlineData("-d:d backup --out --help", "backup create --dir d --out --help")]
    [InlineData("backup --cluster c test", "backup verify --cluster c")]
    [InlineData("backup --json --dir d list --from r", "backup list --json --dir d --repository r")]
    [InlineData("console --user enable", "console login --user enable")]
    [InlineData("console oidc --remove", "console oidc disable")]
    [InlineData("console oidc --remove false --issuer i", "console oidc enable --issuer i")]
    [InlineData("console oidc --issuer i --remove true --role a=b", "console oidc disable")]
    [InlineData("console oidc --remove=false --issuer i --role:a=b", "console oidc enable --issuer i --group-role a=b")]
    [InlineData("console oidc --issuer --remove", "console oidc enable --issuer --remove")]
    [InlineData("endpoint origins", "endpoint cors list")]
    [InlineData("endpoint origins --allow show", "endpoint cors set show")]
    [InlineData("endpoint proxies --as alice", "endpoint proxy-protocol list")]
    [InlineData("endpoint proxies --none --token t", "endpoint proxy-protocol set --none --token-file t")]
    [InlineData("endpoint certificate --name a --name=b", "endpoint certificate renew --host-name a --host-name b")]
    [InlineData("kms access --json alias/a", "kms access show alias/a --json")]
    [InlineData("kms --dir d epochs", "kms domain-key list --dir d")]
    [InlineData("cluster create-user --username=app --role admin", "user create app --role admin")]
    [InlineData("user delete --new-owner --name --name app", "user delete app --new-owner --name")]
    [InlineData("iam user create --user --dir", "iam user create -- --dir")]
    [InlineData("iam user create --user=@home", "iam user create -- @home")]
    [InlineData("iam user create --name create", "iam user create create")]
    [InlineData("iam policy put --username u --name p --file f", "iam policy create p --user u --policy-file f")]
    [InlineData("iam policy create --name p --file f", "iam policy create p --policy-file f")]
    [InlineData("iam provider delete --issuer:https://a:1/b=c", "iam oidc-provider delete https://a:1/b=c")]
    [InlineData("xks add-store --key a b --prefix p", "xks key-store create p --hsm-key a b")]
    [InlineData("region store --region r --store s --key k", "backup repository set s --region r --region-key k")]
    [InlineData("backup region set r --repository s --region-key k", "backup repository set s --region r --region-key k")]
    [InlineData("backup region set --repository s --region-key k", "backup repository set s --region-key k")]
    [InlineData("backup region --dir d expire r --cluster c", "backup repository expire --dir d --region r --cluster c")]
    [InlineData("region keep --region r --cluster c", "backup repository keep --region r --cluster c")]
    [InlineData("iam key -d list delete --access-key-id i", "iam access-key delete i --dir list")]
    [InlineData("iam key create --name u", "iam access-key create --user u")]
    [InlineData("endpoint proxy-protocol set --allow a --allow=b", "endpoint proxy-protocol set a b")]
    [InlineData("machine set-address --address ::1", "machine set-address ::1")]
    [InlineData("host join --admission f --sha256 0", "hsm join f --sha256 0")]
    [InlineData("host leave --hsm h", "hsm leave h")]
    [InlineData("host enroll --cluster c --hsm h --listen ::1", "hsm enroll --cluster c --hsm h --address ::1")]
    [InlineData("hsm host --dir d leave --hsm h", "hsm leave h --dir d")]
    [InlineData("host --dir d remove --address ::1", "host delete ::1 --dir d")]
    [InlineData("hsm set-root-of-trust --root-of-trust tpm2 --hsm h", "root-of-trust set tpm2 --hsm h")]
    [InlineData("iam api --dir d enable", "iam enable --dir d")]
    [InlineData("kmip rename --name a --id i --name b", "kmip object rename i a b")]
    [InlineData("kmip rename --name a --id i -- b", "kmip object rename i a b")]
    [InlineData("volume attach --file f --at d", "volume mount f d")]
    [InlineData("volume attach --at d --file f", "volume mount f d")]
    [InlineData("volume copy --to c --key k --file f", "volume copy f c --kms-key k")]
    [InlineData("vault list --json", "vault list --json")]
    [InlineData("volume list --file f", "volume show f")]
    [InlineData("migrate pkcs11 --module m --out --token t", "migrate pkcs11 --module m --reverse --token-label t")]
    [InlineData("restore --from r --store etcd --without-region-store", "restore --repository r --store etcd --drill")]
    [InlineData("join 10.0.0.1 --zone b --token t", "join 10.0.0.1 --zone b --token t")]
    [InlineData("dev --label a -- tool --label b", "dev --token-label a -- tool --label b")]
    public void Earlier_line_means_the_same_as_the_present_one(string earlier, string present)
    {
        var arranged = TypedCommand.Normalize(RealCommands.Root, earlier.Split(' '));
        var parsed = RealCommands.Root.Parse(arranged);

        Assert.Empty(parsed.Errors);
        Assert.False(TypedCommand.ReportSyntaxError(parsed));
        Assert.Equal(Describe(RealCommands.Root.Parse(present.Split(' '))), Describe(parsed));

        // Root's process passes the arranged words to the process of the deployment's owner.
        Assert.Equal(arranged, TypedCommand.Normalize(RealCommands.Root, arranged));
    }

    [Fact]
    public void Earlier_spelling_works_in_a_response_file()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllLines(folder["words"], ["# a comment", "hsm remove", "--hsm \"h 1\""]);
        string[] typed = [$"@{folder["words"]}", $"@{folder["missing"]}", "--", $"@{folder["words"]}"];

        Assert.Equal(["hsm", "remove", "--hsm", "h 1", .. typed[1..]], TypedCommand.ExpandFiles(typed));
    }

    [Fact]
    public void Each_released_option_reaches_its_present_option_or_argument()
    {
        Assert.NotEmpty(Released);
        Assert.All(Released.Where(one => one.Option != "--remove"), one =>
        {
            var path = one.Path.Split(' ');
            string[] chooser = one.Path is "endpoint origins" or "endpoint proxies" && one.Option != "--none" ? ["--none"] : [];
            var command = RealCommands.Parse([.. path, .. chooser, one.Option, "true"]).CommandResult;
            var name = CalledCommand.NameOf(command);
            var change = EarlierSpelling
                .Describe(RealCommands.Root, name)
                .Split('\n')
                .FirstOrDefault(line => line.StartsWith($"  {one.Option} ", StringComparison.Ordinal));
            var target = change?.Split(' ')[^1] ?? one.Option;
            string[] given = target.StartsWith('-') ? [target, "true"] : ["true"];
            var isSecondArgument = command.Command.Arguments.Skip(1).Any(argument => argument.Name == target);
            string[] first = isSecondArgument ? ["first"] : [];
            var present = RealCommands.Root.Parse([.. name.Split(' '), .. first, .. given, .. chooser]);

            Assert.Empty(present.UnmatchedTokens);
            Assert.Contains($"{target}=true", Describe(present), StringComparison.Ordinal);
            foreach (
                var typed in (string[][])
                    [
                        [one.Option, "true"],
                        [$"{one.Option}=true"],
                        [$"{one.Option}:true"],
                    ]
            )
            {
                Assert.Equal(Describe(present), Describe(RealCommands.Parse([.. path, .. first, .. chooser, .. typed])));
            }
        });
    }

    [Fact]
    public void Help_for_scripts_names_each_released_option() => Assert.All(Released, one =>
        {
            var command = RealCommands.Parse([.. one.Path.Split(' '), "--help"]).CommandResult;
            var earlier = EarlierSpelling.Describe(RealCommands.Root, CalledCommand.NameOf(command)).Split(' ', ',');
            Assert.Contains(one.Option, command.Command.Options.Select(option => option.Name).Concat(earlier));
        });

    [Fact]
    public void Help_for_scripts_names_the_present_commands_and_is_empty_without_earlier_spellings()
    {
        var split = EarlierSpelling.Describe(RealCommands.Root, "console oidc");

        Assert.Contains("--remove  now `console oidc disable`\n", split, StringComparison.Ordinal);
        Assert.Contains("  now `console oidc enable`\n", split, StringComparison.Ordinal);
        Assert.Equal("", EarlierSpelling.Describe(RealCommands.Root, "version"));
    }

    [Theory]
    [InlineData("iam")]
    [InlineData("iam user create --xyzzy --help")]
    [InlineData("help hsm zeroize --reason")]
    public void Line_that_leads_to_a_help_is_not_refused(string typed) => Assert.False(TypedCommand.ReportSyntaxError(RealCommands.Parse(typed.Split(' '))));

    [Fact]
    public void Each_row_names_a_command_of_the_help_and_its_options() => Assert.All(EarlierSpelling.All, row =>
        {
            var command = RealCommands.Visible[row.Present];
            var names = command.Options.Select(option => option.Name).Concat(command.Arguments.Select(argument => argument.Name));
            Assert.Empty(row.Changes.Values.Except(names));
            Assert.Empty(row.Changes.Keys.Intersect(names));
        });

    [Theory]
    [InlineData("backup --help", "backup")]
    [InlineData("backup -?", "backup")]
    [InlineData("console oidc -h", "console oidc")]
    [InlineData("iam key --help", "iam access-key")]
    [InlineData("region --help", "backup repository")]
    [InlineData("iam api --help", "iam")]
    [InlineData("hsm host --help", "host")]
    [InlineData("hsm add --help", "hsm create")]
    [InlineData("hsm remove --hsm h --help", "hsm delete")]
    public void Help_is_that_of_the_group_or_of_the_present_command(string typed, string shown)
    {
        var parsed = RealCommands.Parse(typed.Split(' '));

        Assert.IsType<ExampleHelp>(parsed.Action);
        Assert.Equal(shown, CalledCommand.NameOf(parsed.CommandResult));
    }

    // An empty variable in a script must not turn a command for one HSM into one for all.
    [Theory]
    [InlineData("backup lsit")]
    [InlineData("iam key lsit")]
    [InlineData("hsm set-root-of-trust --hsm")]
    [InlineData("hsm set-root-of-trust --hsm=")]
    [InlineData("hsm set-root-of-trust --root-of-trust")]
    [InlineData("cluster delete --yes --cluster")]
    [InlineData("iam user create --usr")]
    [InlineData("iam user create --user a --name b")]
    [InlineData("volume detach --dir=d")]
    public void Wrong_line_is_refused(string typed) => Assert.True(TypedCommand.ReportSyntaxError(RealCommands.Parse(typed.Split(' '))));

    [Theory]
    [InlineData("backup create", "backup")]
    [InlineData("backup verify", "backup test")]
    [InlineData("host create", "hsm host add")]
    [InlineData("hsm enroll", "hsm host enroll")]
    [InlineData("root-of-trust set", "hsm set-root-of-trust")]
    [InlineData("endpoint cors set", "endpoint origins")]
    [InlineData("kms enable", "kms create")]
    [InlineData("console oidc disable", "console oidc")]
    [InlineData("backup repository set", "backup region store")]
    [InlineData("iam access-key create", "iam key create")]
    [InlineData("ceremony renew", "certificate renew-roots")]
    [InlineData("user create", "user create")]
    [InlineData("machine invite", "machine invite")]
    public void Trail_keeps_the_released_name(string present, string released) => Assert.Equal(released, EarlierSpelling.EarlierNameOf(present));

    [Fact]
    public void Command_of_the_journal_is_shown_in_the_present_spelling()
    {
        var usual = OwnCommand.Respell;
        OwnCommand.Respell = words => TypedCommand.Normalize(RealCommands.Root, words);
        try
        {
            var shown = OwnCommand.FromJournal("/srv", "restore", ["--from", "/my backups", "--key", "/k", "--without-region-store"]);

            Assert.Equal("strongroom restore --dir /srv --repository '/my backups' --region-key /k --drill", shown);
        }
        finally
        {
            OwnCommand.Respell = usual;
        }
    }

    private static string Describe(ParseResult parsed)
    {
        var given =
            from child in parsed.CommandResult.Children
            where child is OptionResult { Implicit: false } or ArgumentResult { Tokens.Count: > 0 }
            let name = (child as OptionResult)?.Option.Name ?? ((ArgumentResult)child).Argument.Name
            select $"{name}={string.Join(',', child.Tokens.Select(token => token.Value))}";
        return string.Join(' ', [CalledCommand.NameOf(parsed.CommandResult), .. given.Order(), .. parsed.UnmatchedTokens]);
    }
}
