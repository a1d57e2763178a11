using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

public sealed class UpgradeCheckTests : IDisposable
{
    private const string DropIn = "systemd/system/strongroom.service.d/own.conf";

    private readonly string _etc = Directory.CreateTempSubdirectory("strongroom-").FullName;

    public void Dispose() => Directory.Delete(_etc, recursive: true);

    [Fact]
    public void Each_fact_adds_only_its_own_step()
    {
        var plain = new UpgradeFacts(new(0, 9, 0));
        (UpgradeFacts Facts, string Step)[] cases =
        [
            (plain with { NeedsPerson = true }, "have the passphrase or shares ready"),
            (plain with { PoliciesTestingTags = ["ann", "ben"] }, "the policies of ann, ben rely"),
            (plain with { HsmsWithoutLogSpace = ["hsm-a"] }, "The disk of hsm-a"),
            (plain with { SyslogReceivers = ["siem"] }, "If siem needs"),
            (plain with { Settings = ["wrap-with-trusted"] }, "will refuse AES-GCM"),
            (plain with { Settings = ["require-fips-provider"] }, "strongroom fips enable"),
            (plain with { IsInFipsMode = true }, "triple DES"),
            (plain with { HasRepository = true }, "will also keep the logs"),
            (plain with { Oldest = new(0, 7, 0), SetAsideObjects = ["kmip-objects/a"] }, "set aside: kmip-objects/a."),
        ];

        Assert.All(cases, row => Assert.Contains(row.Step, Assert.Single(UpgradeCheck.FindSteps(row.Facts)[1..^1]), StringComparison.Ordinal));
        Assert.Equal(2, cases.Sum(row => UpgradeCheck.FindSteps(row.Facts with { Oldest = new(0, 10, 0) })[1..].Length));
    }

    [Fact]
    public void Upgrade_from_0_11_points_to_the_breaking_changes() =>
        Assert.Contains("breaking changes", Assert.Single(UpgradeCheck.FindSteps(new UpgradeFacts(new(0, 11, 0)))), StringComparison.Ordinal);

    [Theory]
    [InlineData("other", "", null)]
    [InlineData("strongroom.cred", "", "will read its passphrase")]
    [InlineData("systemd/system/strongroom-etcd.service", "", "You have copied")]
    [InlineData(DropIn, "SetCredentialEncrypted=passphrase:abc", "can't decrypt")]
    [InlineData(DropIn, "LoadCredentialEncrypted = passphrase", "can't decrypt")]
    [InlineData(DropIn, "LoadCredentialEncrypted=passphrase:/etc/other.cred", null)]
    [InlineData(DropIn, "# LoadCredentialEncrypted=passphrase", null)]
    [InlineData(DropIn, "LoadCredentialEncrypted=", null)]
    [InlineData(DropIn, "SetCredentialEncrypted=", null)]
    public void Only_the_steps_that_apply_are_printed(string file, string content, string? step)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(_etc, file))!);
        File.WriteAllText(Path.Combine(_etc, file), content);

        var steps = UpgradeCheck.FindSteps(new UpgradeFacts(new(0, 10, 0)).WithUnitOverrides(new UnitOverrides("strongroom", _etc)))[1..];

        Assert.Equal(step is null ? 0 : 1, steps.Length);
        Assert.All(steps, found => Assert.Contains(step!, found, StringComparison.Ordinal));
        Assert.Empty(UpgradeCheck.FindSteps(new UpgradeFacts(new(0, 11, 0)).WithUnitOverrides(new UnitOverrides("strongroom", _etc)))[1..]);
    }

    [Theory]
    [InlineData("0.9.0", 8, "without a restore, until")]
    [InlineData("0.8.0", 8, "only by restoring")]
    [InlineData("0.10.0", 3, "without a restore, until")]
    [InlineData("0.11.0", 2, "without a restore.")]
    public void Steps_and_the_way_back_depend_on_the_running_version(string running, int count, string wayBack)
    {
        var facts = new UpgradeFacts(Version.Parse(running))
        {
            NeedsPerson = true,
            HasRepository = true,
            SyslogReceivers = ["siem"],
            HsmsWithoutLogSpace = ["hsm-a"],
            PoliciesTestingTags = ["deployer"],
            Settings = ["wrap-with-trusted"],
        };

        Assert.Equal(count, UpgradeCheck.FindSteps(facts).Length);
        Assert.Contains(wayBack, UpgradeCheck.DescribeWayBack(facts.Oldest, new(0, 11, 0)), StringComparison.Ordinal);
    }

    [Fact]
    public void Shares_are_not_needed_while_the_cluster_allows_the_hand_over() =>
        Assert.Empty(UpgradeCheck.FindSteps(new(new(0, 12, 0)) { NeedsPerson = true, Settings = ["restart-unsealed"] }));

    [Theory]
    [InlineData("strongroom.cred", true)]
    [InlineData("other.cred", false)]
    public void Stored_passphrase_is_unused_unless_a_drop_in_names_it(string named, bool isUsed)
    {
        var (credential, dropIn) = (Path.Combine(_etc, "strongroom.cred"), Path.Combine(_etc, DropIn));
        Directory.CreateDirectory(Path.GetDirectoryName(dropIn)!);
        File.WriteAllText(credential, "");
        File.WriteAllText(dropIn, $"Nice=1\nLoadCredentialEncrypted=passphrase:{Path.Combine(_etc, named)}");

        var facts = new UpgradeFacts(new(0, 10, 0)).WithUnitOverrides(new UnitOverrides("strongroom", _etc));

        Assert.Equal(isUsed ? null : credential, facts.UnusedCredential);
    }
}
