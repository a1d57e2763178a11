using System.Text.Json.Nodes;

namespace Strongroom.Evidence;

/// <summary>One answer to an auditor.</summary>
/// <param name="Basis">How the statement is known: <see cref="Logged"/>, <see cref="Observed"/> or <see cref="KmsLogged"/>.</param>
/// <param name="Facts">The statement in a form for programs.</param>
/// <param name="Entries">The signed entries of the audit logs that prove or support the statement.</param>
public sealed record EvidenceStatement(string Text, string Basis, JsonObject Facts, params IReadOnlyList<AuditEntry> Entries)
{
    /// <summary>The signed audit logs prove the statement.</summary>
    public const string Logged = "log";

    /// <summary>The command has asked an HSM, the KMS or the kernel while it ran.</summary>
    public const string Observed = "observed";

    /// <summary>The statement is from the KMS's trail. The folder has the lines of its accepted changes, with the HSMs' signatures.</summary>
    public const string KmsLogged = "kms-log";

    public bool NeedsAttention { get; init; }

    /// <summary>Says that a source was not read.</summary>
    public static EvidenceStatement Unchecked(string text) => Warning(text, Observed, new JsonObject { ["finding"] = "unchecked" });

    public static EvidenceStatement Warning(string text, string basis, JsonObject facts, params IReadOnlyList<AuditEntry> entries) =>
        new(text, basis, facts, entries) { NeedsAttention = true };

    public static string NameOf(AuditEntry entry) => $"{entry.Log.Hsm}:{entry.Event.Sequence}";
}
