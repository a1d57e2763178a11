using System.Text.Json.Nodes;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.AdminCli.Trail;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.AdminCli.Tests.Trail;

/// <summary>The event that <see cref="CommandLog"/> writes. The commands are only parsed.</summary>
[Collection(typeof(AloneInProcess))]
public sealed class LoggedCommandTests : IDisposable
{
    private const string Join = "join 10.0.0.1 --token secret --zone b";

    private readonly TemporaryDirectory _folder = new();

    private Layout Site => new(_folder.Path);

    public void Dispose()
    {
        Requester.OfProcess = null;
        _folder.Dispose();
    }

    [Theory]
    [InlineData(Join, "Join", "join 10.0.0.1 --token …")]
    [InlineData("kms rotate", "KmsRotateKey", "kms rotate")]
    [InlineData("user create a;b", "UserCreate", "user create 'a;b'")]
    [InlineData(
        "backup repository set r --s3-endpoint https://ann:pw@s3.test --region-key k",
        "BackupRegionStore",
        "backup repository set r --s3-endpoint https://…@s3.test"
    )]
    public void Successful_command_is_logged_with_its_released_name_and_without_secrets(string line, string name, string shown)
    {
        var logged = Log(line, log => log.End(0));

        var data = logged["additionalEventData"]!;
        Assert.Equal($"{name} Command", $"{logged["eventName"]} {logged["eventType"]}");
        Assert.StartsWith($"strongroom {shown} --", (string?)data["command"], StringComparison.Ordinal);
        Assert.Equal($"{Environment.UserName} {Environment.MachineName}", $"{data["systemUser"]} {data["machine"]}");
        Assert.NotNull(data["began"]);
        Assert.Null(logged["errorCode"]);
        Assert.Null(logged["errorMessage"]);
        Assert.Equal($"the operator {logged["userIdentity"]!["invokedBy"]}", Requester.OfProcess);
    }

    [Fact]
    public async Task Event_has_the_time_at_which_the_command_ended()
    {
        await File.WriteAllTextAsync(Site.DeploymentFile, "{}", TestContext.Current.CancellationToken);
        using (var log = Begin(Join))
        {
            var later = TimeProvider.System.GetUtcNow().AddMilliseconds(1);
            await Waiting.UntilAsync(() => TimeProvider.System.GetUtcNow() > later);
            log.End(0);
        }

        var logged = Assert.Single(new CommandEvents(Site).Read()).Event;
        Assert.True(string.CompareOrdinal($"{logged["eventTime"]}", $"{logged["additionalEventData"]!["began"]}") > 0);
    }

    [Fact]
    public async Task Person_is_the_user_of_sudo_only_when_the_kernel_knows_no_login()
    {
        const string LoginId = "/proc/self/loginuid";
        var hasLogin = File.Exists(LoginId) && File.ReadLines(LoginId).First() != $"{uint.MaxValue}";
        var person = "";

        await Printed.OfAsync(() =>
        {
            Environment.SetEnvironmentVariable("SUDO_USER", "user-of-sudo");
            person = $"{Log(Join, log => log.End(0))["userIdentity"]!["invokedBy"]}";
        });

        Assert.Equal(!hasLogin, person == "user-of-sudo");
    }

    [Fact]
    public void Long_texts_are_cut()
    {
        var text = new string('x', 8193);

        var logged = Log($"iam user create {text}", log =>
        {
            log.RecordIamInput("CreateUser", text, new() { ["UserName"] = text });
            log.End(0);
        });

        Assert.Equal(8192, $"{logged["additionalEventData"]!["command"]}".Length);
        Assert.Equal(text[..8192], (string?)logged["recipientAccountId"]);
        Assert.Equal(text[..8192], (string?)logged["requestParameters"]!["userName"]);
    }

    [Fact]
    public void Interrupted_command_has_an_unknown_outcome()
    {
        var logged = Log(Join, _ => { });

        Assert.Equal("OutcomeUnknown: The command was interrupted.", $"{logged["errorCode"]}: {logged["errorMessage"]}");
    }

    [Fact]
    public void Incomplete_command_is_not_logged_as_failed()
    {
        var logged = Log(Join, log => log.End(2));

        Assert.Null(logged["errorCode"]);
        Assert.True((bool)logged["additionalEventData"]!["incomplete"]!);
    }

    [Fact]
    public void Failed_command_keeps_only_its_name_and_its_user()
    {
        var logged = Log(Join, log =>
        {
            log.RecordAffectedUser(new string('x', 8193));
            log.End(1);
        });

        Assert.Equal("CommandFailed: strongroom join", $"{logged["errorCode"]}: {logged["additionalEventData"]!["command"]}");
        Assert.Equal(new string('x', 8192), (string?)logged["requestParameters"]!["userName"]);
    }

    [Theory]
    [InlineData("AKIA234567ABCDEFGHIJ", """{"userName":"ann","accessKeyId":"AKIA234567ABCDEFGHIJ"}""")]
    [InlineData("a mistyped secret", """{"userName":"ann"}""")]
    public void Iam_command_is_logged_as_its_operation_without_secrets(string keyId, string parameters)
    {
        var logged = Log("iam user create ann", log =>
        {
            log.RecordIamInput("CreateAccessKey", "111122223333", new() { ["UserName"] = "ann", ["AccessKeyId"] = keyId });
            log.RecordIamOutput(
                new()
                {
                    ["AccessKeyId"] = "1",
                    ["SecretAccessKey"] = "2",
                    ["AccountId"] = "3",
                    ["Arn"] = "4",
                }
            );
            log.End(0);
        });

        Assert.Equal("iam.amazonaws.com CreateAccessKey 111122223333", $"{logged["eventSource"]} {logged["eventName"]} {logged["recipientAccountId"]}");
        Assert.Equal(parameters, logged["requestParameters"]!.ToJsonString());
        Assert.Equal("""{"accessKeyId":"1","accountId":"3","arn":"4"}""", logged["responseElements"]!.ToJsonString());
    }

    [Theory]
    [InlineData("iam user list")]
    [InlineData("iam user create --help")]
    [InlineData("upgrade --check")]
    [InlineData("volume unmount file")]
    public void Command_that_changes_no_deployment_is_not_logged(string line) => Assert.Null(CommandLog.Begin(RealCommands.Root.Parse(line)));

    [Fact]
    public void Command_that_creates_the_deployment_is_logged_at_its_end()
    {
        using (var log = Begin(Join))
        {
            Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
            File.WriteAllText(Site.DeploymentFile, "{}");
            log.End(0);
        }

        Assert.Null(Assert.Single(new CommandEvents(Site).Read()).Event["errorCode"]);
    }

    [Fact]
    public async Task Command_goes_on_with_one_warning_when_it_cannot_be_logged()
    {
        var printed = await Printed.OfAsync(() =>
        {
            File.WriteAllText(Site.DeploymentFile, "{}");
            File.WriteAllText(new TrailFolders(Site).Commands, "");
            using var log = Begin(Join);
            log.End(0);
        });

        Assert.Matches(@"\A2> This command is not in the trail: .+\z", printed.Text);
    }

    private CommandLog Begin(string line) => CommandLog.Begin(RealCommands.Parse([.. line.Split(' '), "--dir", _folder.Path]))!;

    private JsonObject Log(string line, Action<CommandLog> run)
    {
        File.WriteAllText(Site.DeploymentFile, "{}");
        using (var log = Begin(line))
        {
            run(log);
        }

        return Assert.Single(new CommandEvents(Site).Read()).Event;
    }
}
