using System.Globalization;
using System.Xml.Linq;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Tests.Serving;

public sealed class StsTests(ServedApi api)
{
    [Fact]
    public async Task GetCallerIdentity_returns_the_caller()
    {
        var (status, text) = await TestRequest.Sts(api.Reader, "GetCallerIdentity").SendAsync(api.Url);
        Assert.Equal((200, $"arn:aws:iam::{api.Account}:user/reader"), (status, Value(text, "Arn")));
        Assert.Equal(api.Account, Value(text, "Account"));
    }

    [Theory]
    [InlineData("AssumeRoot", 400, "InvalidAction")]
    [InlineData("GetSessionToken&DurationSeconds=5", 400, "ValidationError")]
    [InlineData("GetSessionToken&TokenCode=123456", 403, "AccessDenied")]
    public async Task Errors_have_the_names_and_status_codes_of_AWS(string action, int status, string code)
    {
        var (answered, text) = await TestRequest.Sts(api.Admin, action).SendAsync(api.Url);
        Assert.Equal((status, code), (answered, Value(text, "Code")));
    }

    [Fact]
    public async Task Client_of_another_service_gets_an_error_that_names_Strongroom()
    {
        var request = TestRequest.Sts(api.Admin, "ListQueues");
        request.Service = "sqs";
        var (status, text) = await request.SendAsync(api.Url);
        Assert.Equal((400, "This is Strongroom, not AWS. It serves only sts, cloudhsm."), (status, Value(text, "Message")));
    }

    [Fact]
    public async Task Unsigned_request_is_refused()
    {
        var request = TestRequest.Sts(api.Admin, "GetCallerIdentity");
        request.Change = _ => null;
        var (status, text) = await request.SendAsync(api.Url);
        Assert.Equal((403, "MissingAuthenticationToken"), (status, Value(text, "Code")));
    }

    [Fact]
    public async Task Session_is_valid_until_its_access_key_is_deleted()
    {
        var parent = api.AddUser("traveller", """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""");
        var (status, text) = await TestRequest.Sts(parent, "GetSessionToken").SendAsync(api.Url);
        Assert.Equal(200, status);
        var session = new AccessKey(Value(text, "AccessKeyId"), Value(text, "SecretAccessKey"), DateTimeOffset.UtcNow);
        var token = Value(text, "SessionToken");
        Assert.Equal(200, (await With(token, new TestRequest { Key = session }).SendAsync(api.Url)).Status);
        Assert.Equal("InvalidClientTokenId", Value((await TestRequest.Sts(session, "GetCallerIdentity").SendAsync(api.Url)).Text, "Code"));
        Assert.Equal(
            "InvalidClientTokenId",
            Value((await With(token, TestRequest.Sts(session with { Id = "ASIAOTHER" }, "GetCallerIdentity")).SendAsync(api.Url)).Text, "Code")
        );
        Assert.Equal("AccessDenied", Value((await With(token, TestRequest.Sts(session, "GetSessionToken")).SendAsync(api.Url)).Text, "Code"));
        api.Identities.Change(record => record.WithoutKey(parent.Id));
        Assert.Equal("InvalidClientTokenId", Value((await With(token, TestRequest.Sts(session, "GetCallerIdentity")).SendAsync(api.Url)).Text, "Code"));
    }

    [Fact]
    public async Task AssumeRole_allows_only_principals_in_the_trust_policy()
    {
        var (trusted, other) = (
            api.AddUser(
                "trusted",
                """{"Statement":{"Effect":"Deny","Action":"sts:AssumeRole","Resource":"*","Condition":{"StringEquals":{"sts:RoleSessionName":"denied"}}}}"""
            ),
            api.AddUser("other", """{"Statement":{"Effect":"Deny","Action":"cloudhsm:*","Resource":"*"}}""")
        );
        var trust =
            $$"""{"Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::{{api.Account}}:user/trusted"},"Action":"sts:AssumeRole","Condition":{"StringEquals":{"sts:ExternalId":"42"} } } ] }""";
        api.Identities.Change(record => record.WithRole(api.Account, "describer", trust, 3600, DateTimeOffset.UtcNow));
        api.Identities.Change(record =>
            record.FindRole(api.Account, "describer") is var role
                ? record.WithPolicies(
                    role,
                    [new UserPolicy("test", """{"Statement":{"Effect":"Allow","Action":"cloudhsm:DescribeClusters","Resource":"*"}}""")]
                )
                : record
        );
        var action = $"AssumeRole&RoleArn=arn%3Aaws%3Aiam%3A%3A{api.Account}%3Arole%2Fdescriber&RoleSessionName=";
        foreach (
            var (key, rest, code) in ((AccessKey, string, string)[])
                [
                    (trusted, "work", "AccessDenied"),
                    (trusted, "work&ExternalId=41", "AccessDenied"),
                    (other, "work&ExternalId=42", "AccessDenied"),
                    (trusted, "denied&ExternalId=42", "AccessDenied"),
                    (trusted, "work&ExternalId=42&DurationSeconds=7200", "ValidationError"),
                    (trusted, "work&ExternalId=42&Policy=%7B%7D", "MalformedPolicyDocument"),
                    (trusted, "%20&ExternalId=42", "ValidationError"),
                ]
        )
        {
            Assert.Equal(code, Value((await TestRequest.Sts(key, action + rest).SendAsync(api.Url)).Text, "Code"));
        }

        var (status, text) = await TestRequest.Sts(trusted, action + "work&ExternalId=42").SendAsync(api.Url);
        Assert.Equal(200, status);
        var session = new AccessKey(Value(text, "AccessKeyId"), Value(text, "SecretAccessKey"), DateTimeOffset.UtcNow);
        var token = Value(text, "SessionToken");
        Assert.Equal(
            $"arn:aws:sts::{api.Account}:assumed-role/describer/work",
            Value((await With(token, TestRequest.Sts(session, "GetCallerIdentity")).SendAsync(api.Url)).Text, "Arn")
        );

        // The session has the role's permissions and none of the user's. It ends when the role is deleted.
        Assert.Equal(200, (await With(token, new TestRequest { Key = session }).SendAsync(api.Url)).Status);
        var denied = new TestRequest { Key = session, Body = """{"BackupId":"backup-abcdefghijk"}""" };
        denied.Headers["X-Amz-Target"] = "BaldrApiService.DeleteBackup";
        Assert.Contains("AccessDeniedException", (await With(token, denied).SendAsync(api.Url)).Text, StringComparison.Ordinal);

        // AWS's console revokes sessions with the same policy.
        foreach (var (before, answered) in ((DateTimeOffset, int)[])[(DateTimeOffset.UtcNow.AddHours(-1), 200), (DateTimeOffset.UtcNow.AddHours(1), 400)])
        {
            var revoked = new UserPolicy(
                "AWSRevokeOlderSessions",
                $$"""{"Statement":{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"DateLessThan":{"aws:TokenIssueTime":"{{before.ToString("s", CultureInfo.InvariantCulture)}}Z"} } } }"""
            );
            api.Identities.Change(record =>
                record.FindRole(api.Account, "describer") is var role ? record.WithPolicies(role, [role.Policies[0], revoked]) : record
            );
            Assert.Equal(answered, (await With(token, new TestRequest { Key = session }).SendAsync(api.Url)).Status);
        }

        api.Identities.Change(record => record.WithoutRole(record.FindRole(api.Account, "describer")));
        Assert.Equal("InvalidClientTokenId", Value((await With(token, TestRequest.Sts(session, "GetCallerIdentity")).SendAsync(api.Url)).Text, "Code"));
    }

    [Fact]
    public async Task Role_session_ends_when_the_access_key_that_began_it_is_deleted()
    {
        var parent = api.AddUser("chained", """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""");
        api.Identities.Change(record =>
            record.WithRole(api.Account, "chain", """{"Statement":{"Effect":"Allow","Principal":"*","Action":"sts:AssumeRole"}}""", 3600, DateTimeOffset.UtcNow)
        );
        var first = await TakeOnAsync(parent, null);
        var second = await TakeOnAsync(first.Key, first.Token);
        foreach (
            var (code, before) in ((string, Action)[])
                [("", () => { }), ("InvalidClientTokenId", () => api.Identities.Change(record => record.WithoutKey(parent.Id)))]
        )
        {
            before();
            foreach (var (key, token) in ((AccessKey, string)[])[first, second])
            {
                var answer = (await With(token, TestRequest.Sts(key, "GetCallerIdentity")).SendAsync(api.Url)).Text;
                Assert.Equal(code, code.Length == 0 ? Value(answer, "Arn")[..0] : Value(answer, "Code"));
            }
        }

        async Task<(AccessKey Key, string Token)> TakeOnAsync(AccessKey key, string? token)
        {
            var request = TestRequest.Sts(key, $"AssumeRole&RoleArn=arn%3Aaws%3Aiam%3A%3A{api.Account}%3Arole%2Fchain&RoleSessionName=work");
            var (status, text) = await (token is null ? request : With(token, request)).SendAsync(api.Url);
            Assert.Equal(200, status);
            return (new AccessKey(Value(text, "AccessKeyId"), Value(text, "SecretAccessKey"), DateTimeOffset.UtcNow), Value(text, "SessionToken"));
        }
    }

    [Fact]
    public async Task Trust_policy_does_not_apply_to_a_later_user_with_the_same_name()
    {
        var trust = $$"""{"Statement":{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::{{api.Account}}:user/namesake"},"Action":"sts:AssumeRole"} }""";
        Task<(int Status, string Text)> TakeOnAsync(AccessKey key) =>
            TestRequest.Sts(key, $"AssumeRole&RoleArn=arn%3Aaws%3Aiam%3A%3A{api.Account}%3Arole%2Fkept&RoleSessionName=work").SendAsync(api.Url);
        void Update(string? policy, int? longest) => api.Identities.Change(record => record.WithTrust(record.FindRole(api.Account, "kept"), policy, longest));
        Role Kept() => api.Identities.Read().Record.FindRole(api.Account, "kept");

        var first = api.AddUser("namesake", """{"Statement":{"Effect":"Deny","Action":"cloudhsm:*","Resource":"*"}}""");
        api.Identities.Change(record => record.WithRole(api.Account, "kept", trust, 3600, DateTimeOffset.UtcNow));
        Assert.Equal(200, (await TakeOnAsync(first)).Status);
        api.Identities.Change(record => record.WithoutUser(record.FindUser(api.Account, "namesake")));
        var second = api.AddUser("namesake", """{"Statement":{"Effect":"Deny","Action":"cloudhsm:*","Resource":"*"}}""");
        Assert.Equal(403, (await TakeOnAsync(second)).Status);
        Assert.Contains("\"AIDA", api.Identities.Read().Record.Show(Kept().Trust, Kept().TrustedIds), StringComparison.Ordinal);

        // Updating the role keeps its id, so policies and grants still apply to it.
        var id = Kept().Id;
        Update(null, 7200);
        Assert.Equal(403, (await TakeOnAsync(second)).Status);
        Update(trust, null);
        Assert.Equal(200, (await TakeOnAsync(second)).Status);
        Assert.Equal((id, 7200), (Kept().Id, Kept().LongestSession));
        Assert.Throws<IdentityException>(() => Update("{}", null));
        Assert.Throws<IdentityException>(() => Update(null, 1));
    }

    [Fact]
    public async Task User_has_the_policies_of_its_groups()
    {
        var key = api.AddUser("member", """{"Statement":{"Effect":"Deny","Action":"cloudhsm:DescribeBackups","Resource":"*"}}""");
        Assert.Equal(400, (await new TestRequest { Key = key }.SendAsync(api.Url)).Status);
        api.Identities.Change(record => record.WithGroup(api.Account, "readers"));
        api.Identities.Change(record =>
            record.With(
                record.FindGroup(api.Account, "readers") with
                {
                    Members = ["member"],
                    Policies = [new UserPolicy("test", """{"Statement":{"Effect":"Allow","Action":"cloudhsm:Describe*","Resource":"*"}}""")],
                }
            )
        );
        Assert.Equal(200, (await new TestRequest { Key = key }.SendAsync(api.Url)).Status);
        api.Identities.Change(record => record.WithoutUser(record.FindUser(api.Account, "member")).WithUser(api.Account, "member", DateTimeOffset.UtcNow));
        Assert.Empty(api.Identities.Read().Record.FindGroup(api.Account, "readers").Members);
    }

    [Fact]
    public async Task Expired_session_is_refused()
    {
        var (session, token) = new SessionTokens(api.Identities).Issue(api.Admin.Id, DateTimeOffset.UtcNow, TimeSpan.FromSeconds(-1));
        var request = With(token, TestRequest.Sts(new AccessKey(session.KeyId, session.Secret, DateTimeOffset.UtcNow), "GetCallerIdentity"));
        Assert.Equal("ExpiredToken", Value((await request.SendAsync(api.Url)).Text, "Code"));
    }

    [Fact]
    public void Ending_sessions_refuses_earlier_tokens_and_those_from_a_copy_of_the_folder()
    {
        using TemporaryDirectory folder = new(),
            copy = new();
        var identities = new IdentityStore(folder.Path);
        identities.Change(record => record);
        Array.ForEach(Directory.GetFiles(folder.Path), file => File.Copy(file, Path.Combine(copy.Path, Path.GetFileName(file))));
        var copied = new IdentityStore(copy.Path);
        var (server, other) = (new SessionTokens(identities), new SessionTokens(copied));
        var earlier = Issue(other);
        Assert.True(IsValid(earlier));

        identities.EndSessions();

        Assert.Equal((false, false, true), (IsValid(earlier), IsValid(Issue(other)), IsValid(Issue(server))));

        static (SessionTokens.Session, string) Issue(SessionTokens by) => by.Issue("AKIA", DateTimeOffset.UtcNow, TimeSpan.FromHours(1));
        bool IsValid((SessionTokens.Session Session, string Token) issued) => server.Open(issued.Token, issued.Session.KeyId) is not null;
    }

    private static TestRequest With(string token, TestRequest request)
    {
        request.Headers["X-Amz-Security-Token"] = token;
        return request;
    }

    private static string Value(string xml, string name) => XDocument.Parse(xml).Descendants().First(element => element.Name.LocalName == name).Value;
}
