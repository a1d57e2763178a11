using Strongroom.AdminCli.Init;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.AdminCli.Tests.Init;

public sealed class InitQuestionTests
{
    [Fact]
    public void Manual_shows_the_real_questions_in_their_order()
    {
        var shown = File.ReadLines(Path.Combine(Repository.Folder, "docs", "start", "production.md"))
            .SkipWhile(line => line != "```text")
            .Skip(1)
            .TakeWhile(line => !line.StartsWith("Set up the cluster?", StringComparison.Ordinal))
            .Select(line => line.Split(": ")[0])
            .ToArray();

        Assert.NotEmpty(shown);
        Assert.Equal(shown, InitQuestions.All.Select(question => question.Prompt).Intersect(shown));
    }

    [Theory]
    [InlineData("share_set")]
    [InlineData("fips_module")]
    [InlineData("fips_config")]
    [InlineData("external_key_env")]
    [InlineData("s3_credentials")]
    public void Typed_answer_is_refused_if_its_file_cannot_be_read(string member)
    {
        const string UnreadableEvenForRoot = "/proc/sys/vm/drop_caches";
        var question = InitQuestions.All.Single(one => one.Member == member);

        Assert.Null(question.FindFaultOfNewAnswer(Path.Combine(Repository.Folder, "VERSION")));
        Assert.NotNull(question.FindFaultOfNewAnswer(Repository.Folder));
        Assert.Contains($"The user {Environment.UserName} can't read", question.FindFaultOfNewAnswer(UnreadableEvenForRoot), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hsms", "local, 192.0.2.1", true)]
    [InlineData("hsms", "local host", false)]
    [InlineData("hsms", " ", false)]
    [InlineData("admins", "alice admin bob", true)]
    [InlineData("admins", "admin alice", false)]
    [InlineData("admins", "alice bob carol", false)]
    [InlineData("admins", "admin alice alice", false)]
    [InlineData("admins", "admin alice Bob", false)]
    [InlineData("applications", "none", true)]
    [InlineData("applications", "", false)]
    [InlineData("applications", "a234567890123456789012345678901", true)]
    [InlineData("applications", "a2345678901234567890123456789012", false)]
    [InlineData("applications", "web none", false)]
    [InlineData("ceremony", "~/roots", false)]
    [InlineData("admin_keys", "none", false)]
    [InlineData("hsms", "LOCAL Local", true)]
    [InlineData("kms", "none", true)]
    [InlineData("kms", "192.0.2.1", true)]
    [InlineData("kms", "host", false)]
    [InlineData("backups", "s3://bucket", true)]
    [InlineData("backups", "/", true)]
    [InlineData("backups", "/no/such/folder", false)]
    [InlineData("fips_module", "none", true)]
    [InlineData("external_key_env", "none", true)]
    [InlineData("external_key", "pkcs11:object=a?pin-value=1", false)]
    public void Typed_answer_is_accepted_only_if_it_is_valid(string member, string text, bool isValid) =>
        Assert.Equal(isValid, Question(member).FindFaultOfNewAnswer(text) is null);

    [Theory]
    [InlineData("ca", "elsewhere")]
    [InlineData("fips_module", "none")]
    [InlineData("external_key_env", "none")]
    [InlineData("applications", "none")]
    [InlineData("backups", "none")]
    [InlineData("backups", "s3://bucket/prefix")]
    [InlineData("wrap_with_trusted", "no")]
    public void Keyword_is_stored_as_it_is(string member, string text) => Assert.Equal(text, Question(member).Read(Question(member).Write(new(), text)));

    [Fact]
    public void Answer_changes_only_its_own_setting() => Assert.All(InitQuestions.All, question =>
        {
            var text = question.Choices.FirstOrDefault() ?? "/typed";
            var answers = question.Write(new(), text);

            Assert.Same(question, Assert.Single(InitQuestions.All, other => other.Read(answers) is not null));
            Assert.Equal(text, question.Read(answers));
        });

    [Fact]
    public void Defaults_follow_the_earlier_answers()
    {
        var single = new InitAnswers { Ceremony = "/vault/roots", Hsms = ["192.0.2.1"] };
        var machine = single with { Machine = "a" };

        Assert.Equal("/vault/ca|/vault/admins|local local|local", Defaults(single));
        Assert.Equal("/vault/ca|/vault/admins||192.0.2.1", Defaults(machine));

        static string Defaults(InitAnswers answers) =>
            string.Join('|', "ca admin_keys hsms kms".Split(' ').Select(member => Question(member).Default(answers)));
    }

    [Theory]
    [InlineData("ceremony")]
    [InlineData("ca")]
    [InlineData("fips_module")]
    [InlineData("fips_config")]
    [InlineData("external_key_env")]
    [InlineData("share_set")]
    [InlineData("admin_keys")]
    [InlineData("backups")]
    [InlineData("s3_credentials")]
    public void Typed_path_is_stored_as_an_absolute_one(string member) =>
        Assert.Equal(Path.GetFullPath("typed"), Question(member).Read(Question(member).Write(new(), "typed")));

    [Fact]
    public void Default_answers_choose_the_protections() =>
        Assert.Equal(
            "/media/vault/roots|NON_FIPS|none|passphrase|admin alice bob|app|amazon|yes|yes|yes",
            string.Join(
                '|',
                "ceremony mode fips_module root_of_trust admins applications s3_endpoint wrap_with_trusted approve_rights named_approvals"
                    .Split(' ')
                    .Select(member => Question(member).Default(new()))
            )
        );

    [Fact]
    public void Further_questions_depend_on_the_earlier_answers()
    {
        var least = new InitAnswers { RootOfTrust = "file", Kms = "none" };

        Assert.Equal("", Further(least with { RootOfTrust = "passphrase", FipsModule = "none", Backups = "/backups" }));
        Assert.Equal("fips_module fips_config", Further(least with { Mode = "FIPS", FipsModule = "/fips.so" }));
        Assert.Equal("share_set", Further(least with { RootOfTrust = "tpm2" }));
        Assert.Equal("external_key external_key_env share_set", Further(least with { RootOfTrust = "pkcs11" }));
        Assert.Equal("s3_credentials s3_endpoint approve_rights", Further(least with { Backups = "s3://bucket", Kms = "local" }));

        string Further(InitAnswers answers) =>
            string.Join(' ', InitQuestions.All.Where(one => one.Applies(answers) && !one.Applies(least)).Select(one => one.Member));
    }

    private static InitQuestion Question(string member) => InitQuestions.All.Single(one => one.Member == member);
}
