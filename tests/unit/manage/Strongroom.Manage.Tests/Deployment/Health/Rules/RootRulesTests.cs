using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class RootRulesTests
{
    [Theory]
    [InlineData(null, "is bound to no PCR")]
    [InlineData(false, "is bound to PCR 7, into which")]
    [InlineData(true, null)]
    public void TPM_is_weak_unless_a_PCR_measures_the_boot(bool? isMeasured, string? text)
    {
        Dictionary<string, bool> pcrs = [];
        if (isMeasured is { } measured)
        {
            pcrs["7"] = measured;
        }

        var facts = new HealthFacts(Healthy.Status, default) { Roots = new Dictionary<string, RootFacts> { [Healthy.Hsm.Hsm] = new(Pcrs: pcrs) } };
        var weak = RootRules.Find(facts).SingleOrDefault(one => one.Kind == FindingKind.WeakRoot);

        Assert.Equal(text is null, weak is null);
        Assert.Contains(text ?? "", weak?.Text ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void Weak_root_is_named_with_the_command_that_repairs_it()
    {
        const string Set = "strongroom root-of-trust set --dir /d --cluster c --hsm h";
        var pcrs = new Dictionary<string, bool>
        {
            ["4"] = false,
            ["7"] = true,
            ["9"] = false,
        };

        var findings = Find(new(Pcrs: pcrs, KeyCopy: "copy", HasTpmLeftovers: true));

        Assert.Equal("copy h h", string.Join(' ', findings.Select(finding => finding.Subject)));
        Assert.Equal("h is bound to PCR 4, 9, into which this machine measures nothing", findings[1].Text);
        Assert.EndsWith($"{Set} --pcrs LIST", findings[1].Remedy, StringComparison.Ordinal);
        Assert.EndsWith("\nstrongroom hsm restart --dir /d --cluster c h", findings[2].Remedy, StringComparison.Ordinal);
        Assert.Equal($"{Set} --pcrs 7", Assert.Single(Find(new(Pcrs: new Dictionary<string, bool>()))).Remedy);

        static Finding[] Find(RootFacts root) =>
            [.. RootRules.Find(new(Found.With(Found.Hsm), default) { Roots = new Dictionary<string, RootFacts> { ["h"] = root } })];
    }

    [Theory]
    [InlineData(HsmRunState.Active, RootsOfTrust.Tpm, "strongroom root-of-trust set --dir /d --cluster c --hsm h")]
    [InlineData(HsmRunState.Active, RootsOfTrust.TpmAndPassphrase, "strongroom root-of-trust set --dir /d --cluster c --hsm h --shares")]
    [InlineData(HsmRunState.Sealed, RootsOfTrust.Tpm, null)]
    public void Unsealed_hsm_without_its_TPM_is_sealed_to_it_again(HsmRunState state, string root, string? command)
    {
        var hsm = Found.Hsm with
        {
            State = state,
            RootOfTrust = root,
            Report = new() { IsTpmUnused = true },
        };

        Assert.Equal(command, RootRules.Find(new(Found.With(hsm), default)).SingleOrDefault()?.Remedy?.Split('\n')[^1]);
    }

    [Fact]
    public void Trial_of_the_external_key_names_the_key_or_its_fault()
    {
        Found.AssertPassed(Find(null), "the key arn unseals h");
        Assert.Equal("h may need its recovery shares at its next start: disabled", Assert.Single(Find("disabled")).Text);
        Assert.Contains("--dir /d --cluster c --hsm h --shares --external-key", Find("disabled")[0].Remedy, StringComparison.Ordinal);

        static Finding[] Find(string? fault) =>
            [.. RootRules.Find(new(Found.With(Found.Hsm), default) { Trials = new Dictionary<string, StartTrial> { ["h"] = new("arn", fault) } })];
    }

    [Fact]
    public void Sets_of_shares_are_compared_only_within_a_cluster()
    {
        var status = Found.With(Found.Hsm) with { Elsewhere = [Other("w", "c", "one"), Other("x", "c", "two"), Other("y", "c", ""), Other("z", "k", "three")] };

        Found.AssertAre(
            RootRules.Find(new(status, default) { Roots = new Dictionary<string, RootFacts> { ["h"] = new("one") } }),
            "share-sets-differ [c] the HSMs of c have different sets of shares, and each backup needs the set of its HSM. "
                + "Set one opens h, w at there. Set two opens x at there"
        );

        static HsmDescription Other(string hsm, string cluster, string set) =>
            new(hsm, CloudHsmState.Active, "", "there", "zone") { Probe = new(cluster, "", default, set) };
    }

    [Fact]
    public void Copy_of_the_root_key_is_no_leftover_while_the_root_is_a_file()
    {
        var hsm = Found.Hsm with { RootOfTrust = RootsOfTrust.InFile };
        var roots = new Dictionary<string, RootFacts> { ["h"] = new(KeyCopy: "copy") };

        var finding = Assert.Single(RootRules.Find(new(Found.With(hsm), default) { Roots = roots }));

        Assert.Equal((FindingKind.RootInFile, "h"), (finding.Kind, finding.Subject));
    }
}
