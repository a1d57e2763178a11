using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Kms.Machines;

namespace Strongroom.Kms.Tests.Machines;

public sealed class ServerVersionTests
{
    [Theory]
    [InlineData("old", false, true)]
    [InlineData("old", true, false)]
    [InlineData("unknown", true, false)]
    [InlineData("new", true, true)]
    public void Format_2_of_the_identities_waits_for_all_servers(string other, bool servesApi, bool isAccepted)
    {
        var records = RecordSet.Empty.WithOnly(ServerVersion.Kind, [new("old", "0.7.0"), new("new", "0.10.0")]);
        var writes = records.WritesTo(records.WithIdentities(new(1, ["000000000001"], []) { ServesApi = servesApi }));
        Assert.Equal(isAccepted, Record.Exception(() => ServerVersion.RequireReadable(records, writes, [other])) is null);
    }

    [Theory]
    [InlineData("0.9.0", 6000, true)]
    [InlineData("0.9.0", 7000, false)]
    [InlineData("0.10.0", 7000, true)]
    public void Long_inline_policy_waits_for_all_servers(string version, int length, bool isAccepted)
    {
        var records = RecordSet.Empty.WithOnly(ServerVersion.Kind, [new("other", version)]);
        var policy = new UserPolicy("long", $$"""{"Id":"{{new string('x', length)}}","Statement":[]}""");
        var user = new User("000000000001", "app", "AIDAAPP", default, [], [policy]);
        var writes = records.WritesTo(records.WithIdentities(new(1, [user.Account], [user])));
        Assert.Equal(isAccepted, Record.Exception(() => ServerVersion.RequireReadable(records, writes, ["other"])) is null);
    }
}
