using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Machines.Etcd;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>How far a <see cref="JoinRequest"/> has come.</summary>
/// <param name="WaitsFor">For people. Empty when the machine is admitted.</param>
internal sealed record JoinAnswer(string WaitsFor)
{
    /// <summary>Whether admins still have to approve it.</summary>
    public bool NeedsAdmins { get; init; }

    /// <inheritdoc cref="MemberView.CopyTime"/>
    public TimeSpan CopyTime { get; init; }

    /// <summary>All machines, as soon as they trust the new one. It must start its member of etcd then.</summary>
    public Machine[]? Machines { get; init; }

    public SentAdmission? Admission { get; init; }
}
