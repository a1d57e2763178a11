using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Procedures;

namespace Strongroom.Deployment.Migrations;

/// <summary>The journal of 0.10.0 has only the names of steps. No code looks for the id of another step than a restore's acceptance.</summary>
internal static class AcceptanceStep
{
    public static bool LacksId(Layout layout) => new Journal(layout).ReadIfIntact().Any(IsWithoutId);

    public static void AddId(Layout layout)
    {
        var journal = new Journal(layout);
        foreach (var found in journal.Read().Where(IsWithoutId))
        {
            journal.Change(found.Command, found.Cluster, entry => IsWithoutId(entry) ? entry! with { StepId = ClusterRestore.AcceptanceStepId } : entry);
        }
    }

    private static bool IsWithoutId(JournalEntry? entry) => entry is { StepId: null, Step: "let the admins accept the cluster, and apply its shared settings" };
}
