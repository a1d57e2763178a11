using System.Globalization;
using Strongroom.Audit;

namespace Strongroom.Architecture.Tests;

/// <summary>Programs that read the audit log's files find every operation in docs/reference/audit-format.md.</summary>
public sealed class AuditOperationsTests
{
    private static readonly string Page = File.ReadAllText(Path.Combine(Repository.Folder, "docs", "reference/audit-format.md"));

    [Fact]
    public void Handlers_take_their_events_from_the_table() =>
        Assert.DoesNotContain(Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src/hsm"), "*.cs", SearchOption.AllDirectories), file =>
            !file.Contains("/Strongroom.Hsm/Audit/", StringComparison.Ordinal) && File.ReadAllText(file).Contains("new AuditEvent", StringComparison.Ordinal)
        );

    [Fact]
    public void Manual_lists_every_operation_of_the_audit_log() =>
        Assert.All(Enum.GetValues<AuditOperation>().Where(operation => operation != AuditOperation.None), operation =>
            Assert.Contains(string.Create(CultureInfo.InvariantCulture, $" {(int)operation} {operation}"), Page, StringComparison.Ordinal)
        );
}
