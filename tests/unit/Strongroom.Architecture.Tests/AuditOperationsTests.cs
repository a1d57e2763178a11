using System.Globalization;
using Strongroom.Audit;

namespace Strongroom.Architecture.Tests;

/// <summary>Programs that read the audit log's files find every operation in docs/reference/audit-format.md.</summary>
public sealed class AuditOperationsTests
{
    private static readonly string Page = File.ReadAllText(Path.Combine(Repository.Folder, "docs", "reference/audit-format.md"));

    [Fact]
    public void Manual_lists_every_operation_of_the_audit_log() =>
        Assert.All(Enum.GetValues<AuditOperation>().Where(operation => operation != AuditOperation.None), operation =>
            Assert.Contains(string.Create(CultureInfo.InvariantCulture, $" {(int)operation} {operation}"), Page, StringComparison.Ordinal)
        );
}
