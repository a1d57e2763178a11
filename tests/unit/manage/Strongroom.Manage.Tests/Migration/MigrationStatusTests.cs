using Strongroom.Migration;

namespace Strongroom.Manage.Tests.Migration;

public sealed class MigrationStatusTests
{
    private static readonly (MoveResult Result, int Status)[] Table =
    [
        (new(MoveOutcome.Moved, ""), 0),
        (new(MoveOutcome.Present, ""), 0),
        (new(MoveOutcome.Moved, "", NeedsOriginal: true), 2),
        (new(MoveOutcome.Present, "", NeedsOriginal: true), 2),
        (new(MoveOutcome.Replaced, ""), 2),
        (MoveResult.Stays(""), 2),
        (MoveResult.Failed(""), 1),
    ];

    [Fact]
    public void Status_is_2_when_the_source_is_empty() => Assert.Equal(2, MigrationStatus.Of([]));

    [Fact]
    public void Table_has_every_outcome() => Assert.Equal(Enum.GetValues<MoveOutcome>(), Table.Select(row => row.Result.Outcome).Distinct());

    [Fact]
    public void Status_is_0_only_when_every_object_has_a_verified_copy()
    {
        foreach (var (first, second) in Table.SelectMany(_ => Table, (first, second) => (first, second)))
        {
            var expected = first.Status == 1 || second.Status == 1 ? 1 : Math.Max(first.Status, second.Status);
            Assert.Equal((first.Result, second.Result, expected), (first.Result, second.Result, MigrationStatus.Of([first.Result, second.Result])));
        }
    }
}
