using Strongroom.Deployment.Disk.Clusters;

namespace Strongroom.Evidence.Sections;

/// <summary>The list of all sections of the evidence.</summary>
internal static class ReportBuilder
{
    /// <summary>Builds the report. The sections add their own gaps to <paramref name="gaps"/>.</summary>
    /// <param name="machine">Null if no machine of the cluster could be asked.</param>
    public static EvidenceReport Build(PresentState state, LogHistory history, MachineEvidence? machine, KeyRuleFile rules, List<string> gaps)
    {
        var keys = new PresentKeyStatements(state, history, rules);
        var roots = state.Hsms.Where(hsm => hsm.Info is not null).ToDictionary(hsm => hsm.Place.Hsm, hsm => hsm.Info!.Value.RootOfTrust);
        EvidenceStatement[] calls = [.. KmsStatements.DescribeCalls(machine?.Trail, history, gaps)];

        // Without this warning, an empty section would suggest that nothing has happened.
        EvidenceStatement[] unread = machine is null ? [EvidenceStatement.Unchecked("This was not examined, because no machine has sent its part.")] : [];
        var lacksRules = ReferenceEquals(rules, KeyRuleFile.None) && machine is null;
        EvidenceStatement[] health = [.. MachineStatement.ToStatements(machine?.Health)];
        EvidenceSection[] sections =
        [
            new("violations", "Rules for keys and their violations", [.. lacksRules ? unread : keys.DescribeViolations(gaps)]),
            new("hsms", "HSMs, versions and cryptographic module", [.. ClusterStatements.DescribeHsms(state, history)]),
            new(
                "roots_of_trust",
                "Roots of trust",
                [.. RootOfTrustStatements.DescribePeriod(history, roots), .. MachineStatement.ToStatements(machine?.Holders)]
            ),
            new("roles", "Users and their roles", [.. UserStatements.DescribeRoles(state.Users, history)]),
            new("user_changes", "Changes of users", Events(Topic.Users)),
            new("failed_logins", "Failed logins", [.. UserStatements.DescribeFailedLogins(history)]),
            new("quorum", "Quorum and settings", [.. ClusterStatements.DescribeRules(state, history), .. Events(Topic.Rules)]),
            new("key_creations", "Creation and import of keys", [.. Events(Topic.KeyCreation), .. PresentKeyStatements.DescribeSessionKeys(history)]),
            new("key_exports", "Export of keys", [.. Events(Topic.KeyExport), .. MachineStatement.ToStatements(machine?.Trail?.KmipExports)]),
            new("key_destructions", "Destruction of keys", Events(Topic.KeyDestruction)),
            new("key_changes", "Sharing and attributes of keys", Events(Topic.KeyChange)),
            new("key_ages", "Present keys and their ages", [.. keys.DescribeAges()]),
            new("key_access", "Who can use each KMS key", [.. KeyAccessStatements.DescribeAll(state)]),
            new("kms_calls", "Calls and commands that change something", [.. unread, .. calls]),
            new("other_changes", "Other changes in the HSMs", Events(Topic.Other)),
            new("backups", "Backups and restores", [.. BackupStatements.DescribeAll(history), .. MachineStatement.ToStatements(machine?.BackupTests)]),
            new("logs", "Verification of the logs", [.. LogStatements.DescribeVerification(history, gaps)]),
            new("time", "Clocks", [.. LogStatements.DescribeClocks(state, history, KernelClock.IsSynchronised())]),
            new("health", "Present faults and warnings", health is [] ? [EvidenceStatement.Unchecked("The health of the machines was not read.")] : health),
        ];
        return new EvidenceReport(state.Cluster, history.Period, state.Time, gaps, sections) { Uncovered = history.Uncovered };

        EvidenceStatement[] Events(Topic topic) => [.. history.InPeriod(topic).Select(EventStatement.Of)];
    }
}
