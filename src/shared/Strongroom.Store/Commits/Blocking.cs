namespace Strongroom.Store.Commits;

/// <summary>Waits on the threads of <see cref="Committer"/> and <see cref="Follower"/>, which belong to no pool.</summary>
internal static class Blocking
{
    public static void Wait(Task task) => task.GetAwaiter().GetResult();

    public static void Wait(ValueTask task) => Wait(task.AsTask());

    public static T Wait<T>(ValueTask<T> task) => task.IsCompletedSuccessfully ? task.Result : task.AsTask().GetAwaiter().GetResult();
}
