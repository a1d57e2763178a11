using Strongroom.AdminCli.Init;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Tests.Init;

[Collection(typeof(AloneInProcess))]
public sealed class InterviewTests
{
    private static readonly InitAnswers Complete = new()
    {
        Organisation = "Example",
        Ceremony = "/vault/roots",
        Ca = "/vault/ca",
        Mode = "NON_FIPS",
        RootOfTrust = "passphrase",
        Hsms = ["local"],
        Admins = ["admin", "alice", "bob"],
        AdminKeys = "/vault/admins",
        Applications = [],
        Kms = "none",
        Backups = "none",
    };

    [Fact]
    public void Without_a_terminal_only_complete_and_valid_answers_are_accepted()
    {
        using var folder = new TemporaryDirectory();
        using var process = new StoryProcess(folder.Path, new Dictionary<string, string>());
        (InitAnswers Answers, string Cause)[] refused =
        [
            (Complete with { Organisation = new string('a', 61) }, "\"organisation\": A name"),
            (Complete with { Mode = "fips" }, "\"mode\" is NON_FIPS or FIPS, not fips."),
            (Complete with { Hsms = [.. Enumerable.Repeat("local", 29)] }, "\"hsms\": A cluster has"),
            (Complete with { Kms = null }, "\"kms\" is missing"),
            (Complete with { RootOfTrust = "shares" }, "\"share_set\" is missing"),
            (Complete with { RootOfTrust = "kms" }, "\"external_key\" is missing"),
            (Complete with { Backups = "s3://bucket" }, "\"s3_credentials\" is missing"),
            (Complete with { Mode = "FIPS", FipsModule = "/bin/sh" }, "\"fips_config\" is missing"),
        ];
        InitAnswers[] accepted =
        [
            Complete,
            Complete with
            {
                Organisation = new string('a', 60),
                Hsms = [.. Enumerable.Repeat("local", 28)],
            },
            Complete with
            {
                Mode = "FIPS",
                RootOfTrust = "file",
            },
            Complete with
            {
                Mode = "FIPS",
                FipsModule = "none",
            },
        ];

        Assert.All(refused, one => Assert.Contains(one.Cause, Assert.Throws<RefusalException>(() => Run(one.Answers)).Message, StringComparison.Ordinal));
        Assert.All(accepted, answers => Assert.Same(answers, Run(answers)));
    }

    [Fact]
    public void Typed_answer_is_read_before_its_check_and_a_fault_shows_brackets()
    {
        using var folder = new TemporaryDirectory();
        using var process = new StoryProcess(folder.Path, new Dictionary<string, string>());
        using var terminal = new TypingConsole("no/[such]\n~/backups\n None \nNO\n\n");
        StoryProcess.SetTerminal("");

        var answers = Interview.Run(Complete with { Backups = null }, _ => { });

        Assert.Equal(("none", false), (answers.Backups, answers.WrapWithTrusted));
        Assert.Contains("/no/[such].", terminal.Shown, StringComparison.Ordinal);
        Assert.Contains("\"backups\" begins with ~", terminal.Shown, StringComparison.Ordinal);
    }

    private static InitAnswers Run(InitAnswers answers) => Interview.Run(answers, _ => Assert.Fail("Nothing was asked."));
}
