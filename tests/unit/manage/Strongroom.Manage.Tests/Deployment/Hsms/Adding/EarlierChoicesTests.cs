using Strongroom.Deployment;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Adding;

public sealed class EarlierChoicesTests : IDisposable
{
    private const string InEtcd = """{"store":"etcd://b:2,a:1/cluster-abcdefghijk?ca=/ca&cert=/crt&key=/key"}""";

    private readonly MachineFolder _machine = new();

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData("--mode", "NON_FIPS", "FIPS", "NON_FIPS")]
    [InlineData("--store", "etcd", "sqlite", "etcd")]
    [InlineData("--address", "127.0.0.1", "127.0.0.2", "127.0.0.1")]
    [InlineData("--zone", "a", "b", "a")]
    [InlineData("--root-of-trust", "file", "passphrase", "file")]
    [InlineData("--etcd-endpoints", "https://a:1, b:2", "a:1", "a:1,b:2")]
    [InlineData("--etcd-ca", "/x/../ca", "/crt", "/ca")]
    [InlineData("--etcd-cert", "/crt", "/key", "/crt")]
    [InlineData("--etcd-key", "/key", "/ca", "/key")]
    public void Option_is_refused_only_when_it_differs_from_the_earlier_run(string name, string same, string other, string earlier)
    {
        var hsm = _machine.AddHsm(json: InEtcd);
        var choices = new EarlierChoices(_machine.Layout, _machine.Cluster, hsm);

        choices.RefuseConflicts([(name, same)], "");
        var refusal = Assert.Throws<RefusalException>(() => choices.RefuseConflicts([(name, other)], "Begin again."));

        Assert.EndsWith($"{name} {other} (earlier: {earlier}).", refusal.Message);
        Assert.EndsWith("Begin again.", refusal.Remedy);
    }

    [Fact]
    public void Only_the_mode_and_the_member_are_fixed_before_the_hsm_exists()
    {
        (string, string)[] given = [("--zone", "c"), ("--machine", "b"), ("--store", "sqlite"), ("--address", "127.0.0.2")];
        new EarlierChoices(_machine.Layout, _machine.Cluster, null).RefuseConflicts(given, "");
        var withoutHsm = new EarlierChoices(_machine.Layout, _machine.Cluster, null);
        Assert.Throws<RefusalException>(() => withoutHsm.RefuseConflicts([("--mode", "FIPS")], ""));

        _machine.AddMember();
        var refusal = Assert.Throws<RefusalException>(() => new EarlierChoices(_machine.Layout, _machine.Cluster, null).RefuseConflicts(given, ""));

        Assert.EndsWith("apply --machine b (earlier: a), --store sqlite (earlier: etcd), --address 127.0.0.2 (earlier: 127.0.0.1).", refusal.Message);
    }

    [Fact]
    public void Id_and_root_of_trust_are_compared_with_those_of_the_earlier_hsm()
    {
        const string Root = """
            {"tpm":{"device":"/tpm","pcrs":{"7":"AAE=","4":"AAE="}},"external":{"key":{"name":"key","variablesFile":"/env"}},"shares":{"set":{"id":"one"}}}
            """;
        var (hsm, same, other) = (_machine.AddHsm(), _machine.PathOf("same"), _machine.PathOf("other"));
        File.WriteAllText(Path.Combine(_machine.Layout.Hsm(hsm.Id), "root.json"), Root);
        File.WriteAllText(same, """{"id":"one"}""");
        File.WriteAllText(other, """{"id":"two"}""");
        (string Name, string Same, string Other, string Earlier)[] options =
        [
            ("--hsm", hsm.Hsm, "hsm-zzzzzzzzzzz", hsm.Hsm),
            ("--store", "sqlite", "etcd", "sqlite"),
            ("--etcd-ca", "", "/ca", "none"),
            ("--share-set", same, other, "one"),
            ("--share-set", _machine.PathOf("in-the-safe"), other, "one"),
            ("--tpm", "/tpm", "/other", "/tpm"),
            ("--pcrs", "7, 4,7", "7", "4,7"),
            ("--external-key", "key?option=1", "other", "key"),
            ("--external-key-env", "/x/../env", "/other", "/env"),
        ];
        var choices = new EarlierChoices(_machine.Layout, _machine.Cluster, hsm);

        choices.RefuseConflicts(options.Select(option => (option.Name, option.Same)), "");
        var refusal = Assert.Throws<RefusalException>(() => choices.RefuseConflicts(options.Select(option => (option.Name, option.Other)), ""));

        var conflicts = string.Join(", ", options.Select(option => $"{option.Name} {option.Other} (earlier: {option.Earlier})"));
        Assert.EndsWith($"apply {conflicts}.", refusal.Message);
    }

    [Fact]
    public void Address_in_the_hsms_settings_replaces_the_recorded_one()
    {
        var hsm = _machine.AddHsm(json: """{"address":"127.0.0.9"}""");
        var choices = new EarlierChoices(_machine.Layout, _machine.Cluster, hsm);

        choices.RefuseConflicts([("--address", "127.0.0.9")], "");

        Assert.Throws<RefusalException>(() => choices.RefuseConflicts([("--address", hsm.Address)], ""));
    }
}
