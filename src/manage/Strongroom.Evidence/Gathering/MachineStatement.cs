using System.Text.Json.Nodes;

namespace Strongroom.Evidence.Gathering;

/// <summary>A statement that names no entry of an audit log, in the form in which a machine sends it.</summary>
internal sealed record MachineStatement(string Text, string Basis, JsonObject Facts, bool NeedsAttention)
{
    public static MachineStatement[] FromStatements(IEnumerable<EvidenceStatement> statements) =>
        [.. statements.Select(one => new MachineStatement(one.Text, one.Basis, one.Facts, one.NeedsAttention))];

    public static IEnumerable<EvidenceStatement> ToStatements(MachineStatement[]? statements) =>
        (statements ?? []).Select(one => new EvidenceStatement(one.Text, one.Basis, one.Facts) { NeedsAttention = one.NeedsAttention });
}
