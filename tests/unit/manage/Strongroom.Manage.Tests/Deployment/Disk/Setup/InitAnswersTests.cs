using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class InitAnswersTests : EmptyDeployment
{
    [Fact]
    public void Read_resolves_each_path_against_the_folder_of_the_file()
    {
        var answers = new InitAnswers
        {
            Ceremony = "a",
            CeremonyPassphraseFile = "b",
            Ca = "c",
            FipsModule = "d",
            FipsConfig = "e",
            ExternalKeyEnv = "f",
            ShareSet = "g",
            HsmPassphraseFile = "h",
            AdminKeys = "i",
            Backups = "j",
            S3Credentials = "k",
            S3Ca = "l",
            PasswordFiles = new() { ["admin"] = "m" },
        };
        answers.Write(InitAnswers.FileOf(Layout));

        var read = InitAnswers.ReadStored(Layout);

        string?[] paths =
        [
            read.Ceremony,
            read.CeremonyPassphraseFile,
            read.Ca,
            read.FipsModule,
            read.FipsConfig,
            read.ExternalKeyEnv,
            read.ShareSet,
            read.HsmPassphraseFile,
            read.AdminKeys,
            read.Backups,
            read.S3Credentials,
            read.S3Ca,
            read.PasswordFiles["admin"],
        ];
        Assert.Equal(string.Join(' ', "abcdefghijklm".Select(letter => At($"{letter}"))), string.Join(' ', paths));
    }

    [Theory]
    [InlineData("none")]
    [InlineData("s3://bucket/prefix")]
    public void Read_keeps_answers_that_are_not_paths(string backups)
    {
        new InitAnswers
        {
            Ca = "elsewhere",
            FipsModule = "none",
            ExternalKeyEnv = "none",
            Backups = backups,
        }.Write(At("answers"));

        var read = InitAnswers.Read(At("answers"));

        Assert.Equal($"elsewhere none none {backups}", $"{read.Ca} {read.FipsModule} {read.ExternalKeyEnv} {read.Backups}");
    }

    [Fact]
    public void Read_refuses_an_empty_answer_by_its_name()
    {
        var texts = typeof(InitAnswers).GetProperties().Where(property => property.PropertyType == typeof(string));
        var lists = typeof(InitAnswers).GetProperties().Where(property => property.PropertyType == typeof(string[]));

        Assert.All(texts, property => RefusedAsEmpty(property.Name, "\"\"", "\" \""));
        Assert.All(lists, property => RefusedAsEmpty(property.Name, """["a",""]""", """[","]"""));

        void RefusedAsEmpty(string property, params string[] values)
        {
            var member = JsonNamingPolicy.SnakeCaseLower.ConvertName(property);
            Assert.All(values, value => Refused($"\"{member}\" is empty", () => InitAnswers.Read(Put("answers.json", $$"""{"{{member}}":{{value}}}"""))));
        }
    }

    [Theory]
    [InlineData("""{"ceremony":"~/roots"}""", "\"ceremony\" begins with ~")]
    [InlineData("""{"admin_keys":" ~ann"}""", "\"admin_keys\" begins with ~")]
    [InlineData("""{"backups":"$HOME/backups"}""", "\"backups\" begins with $")]
    [InlineData("""{"password_files":{"bob":"~/bob"}}""", "\"password_files.bob\" begins with ~")]
    [InlineData("""{"password_files":{"bob":""}}""", "\"password_files.bob\" is empty")]
    [InlineData("""{"ca":"None"}""", "\"ca\" can't be 'none'")]
    [InlineData("""{"backups":"local"}""", "\"backups\" can't be 'local'")]
    [InlineData("""{"ceremony":"elsewhere"}""", "\"ceremony\" can't be 'elsewhere'")]
    [InlineData("""{"applications":["web","none"]}""", "\"applications\" has both")]
    public void Read_refuses_an_answer_that_would_become_an_unwanted_file_or_name(string text, string cause) =>
        Refused(cause, () => InitAnswers.Read(Put("answers.json", text)));

    [Theory]
    [InlineData("""{"ca":"Elsewhere","backups":" NONE ","kms":"Local"}""", """{"ca":"elsewhere","backups":"none","kms":"local"}""")]
    [InlineData("""{"fips_module":"None","external_key_env":"NONE"}""", """{"fips_module":"none","external_key_env":"none"}""")]
    [InlineData("""{"mode":"fips","root_of_trust":"TPM2"}""", """{"mode":"FIPS","root_of_trust":"tpm2"}""")]
    [InlineData("""{"backups":"S3://b/Prefix","s3_endpoint":"Amazon"}""", """{"backups":"s3://b/Prefix","s3_endpoint":"amazon"}""")]
    [InlineData("""{"hsms":["LOCAL, local"],"admins":["admin ann"]}""", """{"hsms":["local","local"],"admins":["admin","ann"]}""")]
    [InlineData("""{"applications":["None"]}""", """{"applications":[]}""")]
    public void Read_understands_other_spellings(string given, string meant)
    {
        Assert.Equal(Stored(meant), Stored(given));

        string Stored(string text)
        {
            InitAnswers.Read(Put("answers.json", text)).Write(At("stored.json"));
            return File.ReadAllText(At("stored.json"));
        }
    }

    [Theory]
    [InlineData(null, "none", true)]
    [InlineData("kms.example.com", "local", true)]
    [InlineData("kms.example.com", "none", false)]
    [InlineData("not a name", "local", false)]
    public void Name_needs_a_kms_and_the_form_of_a_host_name(string? name, string kms, bool isValid)
    {
        var answers = new InitAnswers { Name = name, Kms = kms };

        Assert.Equal(!isValid, Record.Exception(answers.RequireValidName) is RefusalException);
    }

    [Fact]
    public void Read_refuses_a_misspelt_answer() => Refused("answers.json", () => InitAnswers.Read(Put("answers.json", """{"organization":"a"}""")));

    [Fact]
    public void Users_count_as_created_only_after_a_finished_run()
    {
        new InitAnswers { Admins = ["admin"], Applications = ["web"] }.Write(InitAnswers.FileOf(Layout));
        Assert.Empty(InitAnswers.FindCreatedUsers(Layout));

        Put("env");

        Assert.Equal(["admin", "web"], InitAnswers.FindCreatedUsers(Layout));
    }

    [Fact]
    public void Read_resolves_the_files_for_etcd_and_keeps_the_defaults()
    {
        string[] files = [Put("a"), Put("b"), Put("c")];

        var read = InitAnswers.Read(Put("answers.json", """{"etcd":{"endpoints":["127.0.0.2:2379"],"ca":"a","certificate":"b","key":"c"}}"""));

        Assert.Equal(files, new[] { read.Etcd!.Ca, read.Etcd.Certificate, read.Etcd.Key });
        Assert.Equal((2, "us-east-1"), (read.Approvals, read.S3Region));
        Assert.Equal("127.0.0.2:2379", Assert.Single(read.Etcd.Endpoints));
        Assert.Null(read.Ceremony ?? read.Ca ?? read.FipsModule ?? read.Backups);
        Refused("has no answers", () => InitAnswers.Read(Put("answers.json", "null")));
    }

    [Fact]
    public void Users_do_not_count_as_created_while_init_is_unfinished()
    {
        new InitAnswers { Admins = ["admin"] }.Write(InitAnswers.FileOf(Layout));
        Put("env");

        new Journal(Layout).Change("init", "", _ => new("init", "", [], "first"));

        Assert.Empty(InitAnswers.FindCreatedUsers(Layout));
    }

    [Theory]
    [InlineData("""{"password_files":null}""")]
    [InlineData("""{"s3_region":null}""")]
    [InlineData("""{"etcd":{"endpoints":["127.0.0.2:2379"]}}""")]
    public void Read_refuses_a_null_or_incomplete_answer(string text) => Refused("answers.json, ", () => InitAnswers.Read(Put("answers.json", text)));

    [Fact]
    public void Read_resolves_paths_when_the_path_of_the_file_is_relative()
    {
        var file = Path.GetRelativePath(Environment.CurrentDirectory, Put("answers.json", """{"ceremony":"roots"}"""));

        Assert.Equal(At("roots"), InitAnswers.Read(file).Ceremony);
    }

    [Fact]
    public void No_users_count_as_created_when_init_has_not_set_up_the_deployment()
    {
        Put("env");

        Assert.Empty(InitAnswers.FindCreatedUsers(Layout));
    }
}
