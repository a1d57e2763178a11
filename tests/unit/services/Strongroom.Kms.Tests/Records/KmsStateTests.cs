using Strongroom.Kms.Records;
using Strongroom.Store.Commits;

namespace Strongroom.Kms.Tests.Records;

public sealed class KmsStateTests
{
    private const string Region = "xx-east-1";

    // Each is a series of versions of one record. A minus deletes it.
    private static readonly string[] Histories = ["1", "-", "1-", "-1", "12", "11", "1-2", "12-", "1-2-", "121"];

    /// <summary>A scan that had to begin again passes several changes of one path at once.</summary>
    [Theory]
    [InlineData("grant")]
    [InlineData("key")]
    [InlineData("alias")]
    public void Only_the_last_change_of_a_record_counts_however_the_changes_are_grouped(string kind)
    {
        foreach (var history in Histories)
        {
            for (var split = 0; split <= history.Length; split++)
            {
                var state = new KmsState(TimeProvider.System);
                state.Apply([.. history[..split].Select(version => Change(kind, version))], default);
                _ = Describe(state);
                state.Apply([.. history[split..].Select(version => Change(kind, version))], default);

                var fresh = new KmsState(TimeProvider.System);
                fresh.Apply([Change(kind, history[^1])], default);
                Assert.Equal($"{history} {Describe(fresh)}", $"{history} {Describe(state)}");
                Assert.Equal(history[^1] == '-', Describe(state) == "");
            }
        }
    }

    private static RecordChange Change(string kind, char version)
    {
        var (path, record) = Make(kind, $"{version}");
        return version == '-' ? new(path, 0, null, null) : new(path, 1, Array.Empty<byte>(), record);
    }

    private static (string Path, object Record) Make(string kind, string version)
    {
        if (kind == "grant")
        {
            var grant = new GrantRecord(Region, "k", "g", version, ["Decrypt"], "1", default) { Retirer = "retirer" };
            return (grant.Path, grant);
        }

        if (kind == "alias")
        {
            var alias = new AliasRecord("1", Region, "alias/a", version, default, default);
            return (alias.Path, alias);
        }

        var key = new KeyRecord
        {
            Account = version,
            Region = Region,
            Id = "k",
            Created = default,
            Spec = "",
            Usage = "",
            Policy = "",
        };
        return (key.Name.Path, key);
    }

    private static string Describe(KmsState state)
    {
        var grants = state.GrantsOf(new(Region, "k"));
        var facts = new List<string>();
        facts.AddRange(state.Keys.Select(key => $"key of {key.Record.Account}"));
        facts.AddRange(grants.ById.Values.Select(grant => $"grant for {grant.Grantee}"));
        facts.AddRange(state.RetirableBy(Region, "retirer").Next("", 9));
        foreach (var version in new[] { "1", "2" })
        {
            facts.AddRange(grants.ForGrantee(version).Concat(grants.ForGrantee(version, [])).Select(_ => $"{version} may use it"));
            facts.AddRange(state.KeysOf(Region, version).Next("", 9).Select(id => $"{version} lists {id}"));
            facts.AddRange(state.AliasesOf(Region, version).Next("", 9));
            facts.AddRange(state.AliasesOf(new KeyName(Region, version)).Select(name => $"{name} names {version}"));
        }

        return string.Join(", ", facts);
    }
}
