using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Health;

/// <summary>The table of <see cref="HealthRulesTests"/>. A row has a kind, a faulty value, the nearest other value, and their facts.</summary>
internal static partial class HealthCases
{
    private const string SecondId = "hsm-bbbbbbbbbbb";

    private static DateTimeOffset Now => new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static HealthFacts Well => new(Healthy.Status, Now);

    private static HsmStatus Second => Healthy.Hsm with { Hsm = SecondId };

    public static HealthCase[] List() =>
        [
            .. OfHost(),
            .. OfHsms(),
            .. OfReports(),
            .. OfRoots(),
            .. OfMachines(),
            .. OfNetwork(),
            .. OfServers(),
            .. OfCertificates(),
            .. OfBackups(),
            .. OfFiles(),
            .. OfSharedRecords(),
        ];

    private static HealthCase Row<T>(FindingKind kind, T faulty, T nearest, Func<T, HealthFacts> observe) =>
        new(kind, _ => observe(faulty), _ => observe(nearest));

    // For a fact without a threshold. The nearest case is the deployment without that fact.
    private static HealthCase Row(FindingKind kind, HealthFacts faulty) => new(kind, _ => faulty, _ => Well);

    private static HealthCase OnDisk<T>(FindingKind kind, T faulty, T nearest, Func<Layout, T, IEnumerable<Finding>> check) =>
        new(kind, layout => Checked(check(layout, faulty)), layout => Checked(check(layout, nearest)));

    private static HealthFacts Of(DeploymentStatus status) => new(status, Now);

    private static HealthFacts Checked(IEnumerable<Finding> findings) => Well with { Checked = [.. findings] };

    private static HealthFacts Reported(IEnumerable<Finding> findings) => Of(Healthy.Status with { Reported = [.. findings] });

    // The first HSM stays healthy, so a rule that looks at any HSM instead of each one fails.
    private static HealthFacts WithSecond(HsmStatus hsm) => Of(Healthy.Status with { Hsms = [Healthy.Hsm, hsm] });

    private static HealthFacts WithReport(HsmReport report) => WithSecond(Second with { Report = report });

    private static HealthFacts WithModule(ModuleReport module) => WithReport(new() { Module = module });

    private static Dictionary<string, T> ByHsm<T>(T first, T second) => new() { [Healthy.Hsm.Hsm] = first, [SecondId] = second };
}
