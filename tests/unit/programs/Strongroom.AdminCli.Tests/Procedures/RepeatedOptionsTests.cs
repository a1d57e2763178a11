using Strongroom.AdminCli.Backups;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Hsms;
using Strongroom.AdminCli.Machines;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>A repeated command applies each option, or refuses it by name.</summary>
public sealed class RepeatedOptionsTests : IDisposable
{
    private const string Cluster = "cluster-abcdefghijk",
        Trial = "--without-region-store",
        NoKms = "--without-kms";

    // Each run reads these again.
    private const string Applied =
        "^--(dir|cluster|json|repository|s3-.*|region-key|root-key|dry-run|replace-endpoint|waive-fips-provider|ceremony.*|as|as-.*|approv.*|token|(no-)?wait|yes|resume)$";

    // RestoreChecks and FipsFiles compare these.
    private const string ComparedElsewhere = "^--(backup|without-kms|drill|fips-.*)$";

    private static readonly HsmRecord Begun = new("hsm-abcdefghijk", Cluster, "192.0.2.1", "tpm2", "b");
    private static readonly Dictionary<string, (string Same, string Other)> Values = new()
    {
        ["--mode"] = ("NON_FIPS", "FIPS"),
        ["--store"] = ("etcd", "sqlite"),
        ["--machine"] = ("a", "b"),
        ["--address"] = ("192.0.2.1", "192.0.2.2"),
        ["--etcd-endpoints"] = ("https://b:2379,a:2379", "a:2379,c:2379"),
        ["--etcd-ca"] = ("/ca", "/other"),
        ["--etcd-cert"] = ("/cert", "/other"),
        ["--etcd-key"] = ("/a/../key", "/other"),
        ["--hsm"] = ("hsm-abcdefghijk", "hsm-bbcdefghijk"),
        ["--zone"] = ("b", "a"),
        ["--root-of-trust"] = ("tpm2", "shares"),
        ["--share-set"] = ("DIR", "DIR/other.json"),
        ["--tpm"] = ("device:/one", "device:/two"),
        ["--pcrs"] = ("7,0", "none"),
        ["--external-key"] = ("pkcs11:id=1?pin-source=/pin", "pkcs11:id=2"),
        ["--external-key-env"] = ("/env", ""),
    };

    private readonly TemporaryDirectory _directory = new();
    private readonly Layout _layout;

    public RepeatedOptionsTests()
    {
        _layout = new(_directory.Path);
        DeploymentFile.Change(_layout, record => record with { Clusters = [new(Cluster, "NON_FIPS", default)], Hsms = [Begun] });
        Directory.CreateDirectory(_layout.Hsm(Begun.Id));
        WriteState("hsm.json", """{"store":"etcd://a:2379,b:2379/cluster-abcdefghijk?ca=/ca&cert=/cert&key=/key"}""");
        WriteState(
            "root.json",
            """
            {"shares":{"set":{"id":"one"}},"tpm":{"device":"device:/one","pcrs":{"0":"","7":""}},
             "external":{"key":{"name":"pkcs11:id=1?pin-source=/pin","variablesFile":"/env"}}}
            """
        );
        File.WriteAllText(_directory["share-set.json"], """{"id":"one"}""");
        File.WriteAllText(_directory["other.json"], """{"id":"two"}""");
    }

    public static TheoryData<string> Names => [.. Values.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Option_is_refused_by_name_only_when_its_value_has_changed(string name)
    {
        var cluster = DeploymentFile.Read(_layout).Clusters[0] with { Member = name == "--machine" ? new ManagedMember("a", Begun.Address, "store") : null };

        Require(Values[name].Same);
        var refusal = Assert.Throws<RefusalException>(() => Require(Values[name].Other));

        Assert.Contains($"can't apply {name} ", refusal.Message, StringComparison.Ordinal);
        Assert.EndsWith("Begin again.", refusal.Remedy, StringComparison.Ordinal);

        void Require(string value) =>
            new EarlierChoices(_layout, cluster, Begun).RefuseConflicts([(name, value.Replace("DIR", _layout.Root, StringComparison.Ordinal))], "Begin again.");
    }

    [Fact]
    public void Every_option_is_applied_or_compared()
    {
        var commands = new[] { RestoreCommand.Create(), JoinCommand.Create(), CreateClusterCommand.Create(), HsmMembersCommand.Create().Subcommands[0] };
        var others = commands.SelectMany(command => command.Options).Select(option => option.Name).Except(Values.Keys);

        Assert.All(others, name => Assert.Matches($"{Applied}|{ComparedElsewhere}", name));
    }

    [Theory]
    [InlineData(Trial, Trial, true, false)]
    [InlineData(Trial, "", true, true)]
    [InlineData(Trial, "", false, true)]
    [InlineData(NoKms, NoKms, true, false)]
    [InlineData(NoKms, "", true, true)]
    [InlineData(NoKms, "", false, true)]
    [InlineData("", "", true, false)]
    [InlineData("", Trial, true, true)]
    [InlineData("", Trial, false, false)]
    [InlineData("", NoKms, true, true)]
    [InlineData("", NoKms, false, false)]
    public void Repeated_restore_never_mixes_a_trial_with_production(string first, string second, bool isLoaded, bool isRefused)
    {
        WriteState(isLoaded ? "cluster.sealed" : "other", "");
        var earlier = new JournalEntry("restore", Cluster, [first], "") { Backup = isLoaded ? new LoadedBackup("", first == NoKms, first == Trial) : null };
        var input = new RestoreInput("", new(Cluster, "", "", ""), new(null, "a", ""), new(null, null, second == NoKms, second == Trial, false));

        var refusal = Record.Exception(() => new RestoreChecks(_layout, input, earlier, ProgressReport.Ignored).RequireFittingOptions([Begun]));

        Assert.Equal(isRefused ? typeof(RefusalException) : null, refusal?.GetType());
    }

    [Fact]
    public void Restore_refuses_each_omitted_option_when_it_was_killed_before_the_hsm_existed()
    {
        var input = new RestoreInput("", new(Cluster, "", "", ""), new(null, "a", ""), new(null, null, false, false, false));
        DeploymentFile.Change(_layout, record => record with { Hsms = [] });
        foreach (var name in RestoreCommand.Create().Options.Select(option => option.Name).Intersect(Values.Keys).Append(Trial).Append(NoKms))
        {
            var earlier = new JournalEntry("restore", Cluster, [name], "") { Process = "killed" };
            var same = input with { OptionsToContinue = [name], Options = new(null, null, name == NoKms, name == Trial, false) };

            Require(same, earlier);
            var refusal = Assert.Throws<RefusalException>(() => Require(input, earlier));

            Assert.Contains(name == Trial ? "--drill" : name, refusal.Message, StringComparison.Ordinal);
        }

        void Require(RestoreInput repeated, JournalEntry entry)
        {
            new RestoreChecks(_layout, repeated, entry, ProgressReport.Ignored).RequireFittingOptions([]);
            var restore = new ClusterRestore(_layout, repeated, null!, ProgressReport.Ignored, TimeProvider.System);
            new RepeatedOptions(restore.Procedure, entry).RequireComplete(_layout, ProgressReport.Ignored);
        }
    }

    public void Dispose() => _directory.Dispose();

    private void WriteState(string name, string text) => File.WriteAllText(Path.Combine(_layout.Hsm(Begun.Id), name), text);
}
