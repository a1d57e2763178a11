using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Tests.Serving;

public sealed class ConsoleCredentialsTests(ServedApi api)
{
    // In minutes. The role allows sessions of 120.
    [Theory]
    [InlineData(0, 30, 30)]
    [InlineData(0, 600, 60)]
    [InlineData(100, 600, 20)]
    public void Credentials_expire_with_the_session_with_its_role_or_after_an_hour(int age, int sessionLeft, int lifetime)
    {
        var before = DateTimeOffset.UtcNow;
        var issued = Issue(AddRole($"brief{lifetime}"), before.AddMinutes(-age), before.AddMinutes(sessionLeft));
        var session = new SessionTokens(api.Identities).Open(issued.Text("SessionToken"), issued.Text("AccessKeyId"))!;
        Assert.InRange(session.Expires, before.AddMinutes(lifetime), DateTimeOffset.UtcNow.AddMinutes(lifetime));
        Assert.Equal(before.AddMinutes(-age), session.Began);
    }

    [Fact]
    public async Task Credentials_are_the_roles_session_begin_no_other_and_end_with_the_role()
    {
        var (role, now) = (AddRole("people"), DateTimeOffset.UtcNow);
        var issued = Issue(role, now, now.AddHours(1));
        Assert.Contains($"arn:aws:sts::{api.Account}:assumed-role/people/erin@example.com<", await CallAsync("GetCallerIdentity"), StringComparison.Ordinal);
        Assert.Contains("AccessDenied", await CallAsync("GetSessionToken"), StringComparison.Ordinal);
        var assume = $"AssumeRole&RoleArn={Uri.EscapeDataString(role.Arn)}&RoleSessionName=longer";
        Assert.Contains("Credentials from the console", await CallAsync(assume), StringComparison.Ordinal);
        api.Identities.Change(record => record.WithoutRole(record.FindRole(api.Account, "people")));
        Assert.Contains("InvalidClientTokenId", await CallAsync("GetCallerIdentity"), StringComparison.Ordinal);

        async Task<string> CallAsync(string action)
        {
            var request = TestRequest.Sts(new AccessKey(issued.Text("AccessKeyId"), issued.Text("SecretAccessKey"), now), action);
            request.Headers["X-Amz-Security-Token"] = issued.Text("SessionToken");
            return (await request.SendAsync(api.Url)).Text;
        }
    }

    [Fact]
    public async Task End_refuses_all_credentials_of_one_login_and_needs_no_approval()
    {
        var (role, now) = (AddRole("leaving"), DateTimeOffset.UtcNow);
        JsonObject[] issued = [Issue(role, now, now.AddHours(1)), Issue(role, now, now.AddHours(1)), Issue(role, now.AddSeconds(-1), now.AddHours(1))];

        new ConsoleCredentials(api.Identities, TimeProvider.System).End(issued[1].Text("AccessKeyId"), issued[1].Text("SessionToken"));

        foreach (var (one, status) in issued.Zip([403, 403, 200]))
        {
            var request = TestRequest.Sts(new AccessKey(one.Text("AccessKeyId"), one.Text("SecretAccessKey"), now), "GetCallerIdentity");
            request.Headers["X-Amz-Security-Token"] = one.Text("SessionToken");
            Assert.Equal(status, (await request.SendAsync(api.Url)).Status);
        }

        var after = api.Identities.Records.Read();
        var before = after.Without(EndedConsoleSession.Kind, _ => true);
        Assert.Null(RightsGain.Describe(before, before.WritesTo(after)));
    }

    // Each caller may assume the role.
    private Role AddRole(string name)
    {
        const string Trust = """{"Statement":{"Effect":"Allow","Principal":{"AWS":"*"},"Action":"sts:AssumeRole"}}""";
        return api.Identities.Change(record => record.WithRole(api.Account, name, Trust, 7200, DateTimeOffset.UtcNow)).FindRole(api.Account, name);
    }

    private JsonObject Issue(Role role, DateTimeOffset began, DateTimeOffset notAfter)
    {
        var caller = RoleSessions.CallerOf(role, "erin@example.com") with { SessionBegan = began };
        var call = new AwsCall("CreateSessionCredentials", new() { ["NotAfter"] = notAfter.ToString("O") }, caller, "xx-central-1", "");
        return new ConsoleCredentials(api.Identities, TimeProvider.System).Issue(call)["Credentials"]!.AsObject();
    }
}
