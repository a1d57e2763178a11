namespace Strongroom.Deployment.Health.Status;

/// <summary>The state of a member of the etcd that contains a cluster's records.</summary>
/// <param name="Name">etcd-a, etcd-b or etcd-c, or the name that its administrator has chosen.</param>
/// <param name="Address">The address at which it serves the HSMs.</param>
/// <param name="Pid">Its process id. 0 if it does not run, or if the supervisor does not run it.</param>
/// <param name="Starts">How often the supervisor has started it. 0 if the supervisor does not run it.</param>
/// <param name="Cause">How it last ended, or why it is down. Otherwise empty.</param>
public sealed record EtcdStatus(string Name, EtcdState State, string Address, int Pid, int Starts, string Cause)
{
    /// <summary>Whether <c>up</c> runs it.</summary>
    public bool IsOwn { get; init; }
}
