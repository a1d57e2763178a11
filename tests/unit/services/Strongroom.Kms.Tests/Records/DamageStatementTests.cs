using Strongroom.Kms.Records;

namespace Strongroom.Kms.Tests.Records;

public sealed class DamageStatementTests
{
    [Theory]
    [InlineData(3, true)]
    [InlineData(1000, true)]
    [InlineData(2000, false)]
    public void Statement_names_each_record_if_the_list_fits(int count, bool isNamed)
    {
        string[] paths = [.. Enumerable.Range(0, count).Select(number => $"keys/eu-central-1/{number:d36}")];
        var statement = DamagedRecords.StatementOf(string.Join('\n', paths.Select(path => $"{path} {new string('0', 64)}")));
        Assert.Contains(isNamed ? string.Join(", ", paths) : $"{count} records", statement, StringComparison.Ordinal);
    }
}
