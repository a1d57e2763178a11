using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

/// <summary>Compares whole findings, for a deployment with short names.</summary>
internal static class Found
{
    public static HsmStatus Hsm { get; } = Healthy.Hsm with { Hsm = "h", Cluster = "c" };

    public static DeploymentStatus With(params HsmStatus[] hsms) => new("/d", 5, hsms);

    /// <param name="expected">"CODE [SUBJECT] TEXT > REMEDY", without the remedy if it is the step of the kind. Passed checks are left out.</param>
    public static void AssertAre(IEnumerable<Finding> findings, params string[] expected) =>
        Assert.Equal(expected, findings.Where(finding => finding.Kind != FindingKind.Passed).Select(Describe).ToArray());

    public static void AssertPassed(IEnumerable<Finding> findings, params string[] expected) =>
        Assert.Equal(expected, findings.Where(finding => finding.Kind == FindingKind.Passed).Select(finding => finding.Text).ToArray());

    private static string Describe(Finding finding) =>
        $"{finding.Kind.Code} [{finding.Subject}] {finding.Text}{(finding.Remedy == finding.Kind.Step ? "" : $" > {finding.Remedy}")}";
}
