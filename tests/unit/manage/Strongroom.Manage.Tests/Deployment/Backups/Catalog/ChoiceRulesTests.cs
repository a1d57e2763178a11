using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Manage.Tests.Deployment.Backups.Catalog;

public sealed class ChoiceRulesTests
{
    [Theory]
    [InlineData(null, null, "default", "None")]
    [InlineData(null, 1, "default", "Follow")]
    [InlineData(null, null, "", "Commit")]
    [InlineData(null, 1, "", "Conflict")]
    [InlineData(2, 2, "", "None")]
    [InlineData(2, 3, "", "Follow")]
    [InlineData(2, 3, "changed", "Commit")]
    [InlineData(2, 2, "changed foreign", "Commit")]
    [InlineData(2, 1, "", "Commit")]
    [InlineData(1, null, "", "Commit")]
    [InlineData(2, 1, "foreign", "None")]
    [InlineData(2, 2, "changed deleted", "None")]
    [InlineData(2, 3, "changed deleted", "Follow")]
    public void Confirmed_change_wins_and_otherwise_the_newer_copy(int? seen, int? stored, string facts, string step)
    {
        bool Is(string fact) => facts.Contains(fact, StringComparison.Ordinal);
        var mark = seen is null ? null : new SharingMark(seen.Value, Is("changed"));

        Assert.Equal(Enum.Parse<MergeStep>(step), ChoiceRules.Decide(mark, stored, Is("default"), !Is("foreign"), Is("deleted")));
    }
}
