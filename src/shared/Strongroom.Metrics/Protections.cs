namespace Strongroom.Metrics;

/// <summary>The names of the cluster settings that the threat model assumes to be on.</summary>
public static class Protections
{
    public const string WrapWithTrusted = "wrap-with-trusted";
    public const string NamedApprovals = "named-approvals";
    public const string ApproveRights = "approve-rights";

    public static IReadOnlyList<string> All { get; } = [WrapWithTrusted, NamedApprovals, ApproveRights];
}
