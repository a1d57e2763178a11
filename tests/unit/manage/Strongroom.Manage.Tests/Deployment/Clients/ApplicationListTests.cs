using System.Net;
using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Wire;
using Role = Strongroom.Wire.Role;

namespace Strongroom.Manage.Tests.Deployment.Clients;

public sealed class ApplicationListTests : IDisposable
{
    private static readonly DateTimeOffset Now = new TestClock().Now;

    private readonly TemporaryDirectory _folder = new();
    private readonly EndpointFiles _files;

    public ApplicationListTests()
    {
        _files = new(new Layout(_folder.Path));
        new EndpointSetup(new Layout(_folder.Path), TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("web", Role.CryptoUser, "none", "crypto")]
    [InlineData("web", Role.CryptoUser, "plain", "crypto iam")]
    [InlineData("web", Role.CryptoUser, "with a password", "crypto iam")]
    [InlineData("web", null, "plain", "iam")]
    [InlineData("web", null, "with a password", null)]
    [InlineData("web", null, "of another account", null)]
    [InlineData("web", Role.Admin, "plain", null)]
    [InlineData("web", Role.Auditor, "plain", null)]
    [InlineData("web", Role.Admin, "of an application", "iam")]
    [InlineData("kmsuser", Role.CryptoUser, "plain", null)]
    [InlineData("admin", Role.CryptoUser, "none", null)]
    public void Application_consists_of_the_users_with_its_name(string name, Role? role, string iamUser, string? parts)
    {
        var records = AddIamUser(name, iamUser);
        WireUser[] users = role is null ? [] : [new(name, (ulong)role, false, false, false)];

        var found = ApplicationList.FromUsers(users, records).SingleOrDefault();

        Assert.Equal(parts, found is null ? null : $"{(found.CryptoUser is null ? "" : "crypto")} {(found.IamUser is null ? "" : "iam")}".Trim());
    }

    [Fact]
    public void Revocation_ends_the_console_password_and_only_earlier_sessions()
    {
        var records = AddIamUser("web", "with a password");
        var id = ApplicationPolicy.FindUser(records.Identities()!, "web")!.Id;

        var revoked = ConsoleAccess.Revoke(records, id, Now);

        Assert.Equal((true, false), (ConsoleAccess.HasPassword(records, id), ConsoleAccess.HasPassword(revoked, id)));
        Assert.False(ConsoleAccess.IsRevoked(records, id, Now));
        Assert.True(ConsoleAccess.IsRevoked(revoked, id, Now));
        Assert.True(ConsoleAccess.IsRevoked(revoked, id, Now.AddMilliseconds(900)));
        Assert.False(ConsoleAccess.IsRevoked(revoked, id, Now.AddMilliseconds(1100)));
        Assert.False(ConsoleAccess.IsRevoked(revoked, id, Now.AddSeconds(2)));
        Assert.False(ConsoleAccess.IsRevoked(revoked, "AIDAOTHER", Now));
    }

    [Theory]
    [InlineData("kms:Sign", true)]
    [InlineData("kms:Verify", false)]
    public void Released_policy_gets_the_new_operations_unless_it_was_edited(string action, bool isReplaced)
    {
        var record = AddIamUser("web", "of an application").Identities()!;
        var present = ApplicationPolicy.FindUser(record, "web")!.Policies[0];
        var released = present.Document.Replace(", \"kms:Encapsulate\", \"kms:Decapsulate\"", "", StringComparison.Ordinal);
        var stored = present with { Document = released.Replace("kms:Sign", action, StringComparison.Ordinal) };
        record = record.WithPolicy(ApplicationPolicy.FindUser(record, "web")!, stored);

        var after = ApplicationPolicy.WithPresentPolicy(record, ApplicationPolicy.FindUser(record, "web")!);

        Assert.NotEqual(present, stored);
        Assert.Equal([isReplaced ? present : stored], ApplicationPolicy.FindUser(after, "web")!.Policies);
    }

    private RecordSet AddIamUser(string name, string kind)
    {
        var record = _files.Identities.Change(record =>
            kind switch
            {
                "none" => record,
                "of an application" => ApplicationPolicy.WithUser(record, name, Now),
                "of another account" => record.WithAccount("111122223333").WithUser("111122223333", name, Now),
                _ => record.WithUser(record.Accounts[0], name, Now),
            }
        );
        var id = ApplicationPolicy.FindUser(record, name)?.Id;
        var password = new RecordWrite($"console-logins/{id}/a", Encoding.UTF8.GetBytes($$"""{"user_id": "{{id}}", "machine": "a"}"""));
        return _files.Records.Read().Apply(kind == "with a password" ? [password] : []);
    }
}
