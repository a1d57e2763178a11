using Strongroom.Kms.Kmip;
using Strongroom.Kms.Records;

namespace Strongroom.Kms.Tests.Records;

public sealed class LastChangeTests
{
    [Theory]
    [InlineData("a key is used", false)]
    [InlineData("a certificate is used", false)]
    [InlineData("a certificate is renewed", true)]
    [InlineData("a client is deleted", true)]
    [InlineData("a user is changed", true)]
    public void Every_commit_counts_except_uses(string commit, bool counts)
    {
        var (state, now) = (new KmsState(TimeProvider.System), DateTimeOffset.UnixEpoch);
        var client = new KmipClient("111122223333", "xx-central-1", "db", "AIDA", "user/db", "db", "key", [new("first", now)]);
        state.Apply([new(client.Path, 1, null, client)], new(1, 1));
        (string Path, object? Record) change = commit switch
        {
            "a key is used" => ("uses/xx-central-1/key", new LastUse("Encrypt", now, "", "")),
            "a certificate is used" => (client.Path, client with { Certificates = [new("first", now, now)] }),
            "a certificate is renewed" => (client.Path, client with { Certificates = [.. client.Certificates, new("second", now)] }),
            "a client is deleted" => (client.Path, null),
            _ => ("deployment/users/db", "{}"u8.ToArray()),
        };

        state.Apply([new(change.Path, 2, null, change.Record)], new(1, 2));

        Assert.Equal(counts ? 2ul : 1, state.LastChange.Sequence);
    }

    [Theory]
    [InlineData("issuer-keys/a", 0ul)]
    [InlineData("key-uses/a", 0ul)]
    [InlineData("users/a", 1ul)]
    public void Observed_records_make_no_backup_due(string path, ulong sequence)
    {
        var state = new KmsState(TimeProvider.System);
        state.Apply(
            [new(DeploymentHead.Path, 1, null, DeploymentHead.New(1, DeploymentStage.Complete)), new(DeploymentHead.Prefix + path, 1, null, "{}"u8.ToArray())],
            new(1, 1)
        );
        Assert.Equal(sequence, state.LastChange.Sequence);
    }
}
