using Strongroom.Simulation.Acts;

namespace Strongroom.Simulation.Rules;

/// <summary>When scheduled KMS keys and destroyed KMIP objects can be deleted, and when they must be.</summary>
internal static class WaitingPeriods
{
    // The product allows the clocks a minute of difference. After a restart, it counts time late rather than early.
    private static readonly TimeSpan MaxEarly = TimeSpan.FromMinutes(2),
        MaxLate = TimeSpan.FromDays(23);

    public static string[] Subjects(Model model) => [.. model.Facts.In(KmsKeyActs.Keys), .. model.Facts.In(KmipActs.Objects)];

    public static bool IsWaiting(Model model, string subject) => model.Is(subject, KmsKeyActs.Pending) || model.Is(subject, KmipActs.Destroyed);

    public static void AllowEnd(Site site, string subject, int days)
    {
        var model = site.Model;
        var late = model.Scheduled.TryGetValue(subject, out var began) ? Clock.Passed - began - TimeSpan.FromDays(days) : TimeSpan.Zero;
        model.Facts =
            late > MaxLate && late > MaxLate + Uncounted(site) ? model.Facts.With(subject, Facts.Absent)
            : late >= -MaxEarly ? model.Facts.Allowing(subject, Facts.Absent)
            : model.Facts;
    }

    // The time between two boots is counted gradually, and delays deletions: docs/internals/decisions/0027-time-that-passed.md.
    public static TimeSpan Uncounted(Site site) =>
        site.Hosts.SelectMany(host => Directory.GetFiles(host.Layout.Root, "time.json", SearchOption.AllDirectories))
            .Max(file => Files.PassedTime.Read(file)?.Owed)
        ?? TimeSpan.Zero;
}
