using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Strongroom.Files;

namespace Strongroom.Simulation.Machines;

/// <summary>Moves the clocks of simulated.c, which all code of the simulation reads as the system's clocks.</summary>
internal static class Clock
{
    private const int RealWallClock = 0; // CLOCK_REALTIME

    private static readonly TimeSpan FirstSkip = TimeSpan.FromMilliseconds(20),
        MaxSkip = TimeSpan.FromMilliseconds(500);
    private static readonly ConcurrentQueue<TaskCompletionSource> IdleWaiters = [];

    // .NET's timer thread sleeps in real time, and no public function makes it read the clock again.
    private static readonly AutoResetEvent TimerThread = (AutoResetEvent)
        Type.GetType("System.Threading.TimerQueue")!.GetField("s_timerEvent", BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null)!;

    /// <summary>The simulated time that has passed, whatever the wall clock shows.</summary>
    public static TimeSpan Passed => Stopwatch.GetElapsedTime(0);

    /// <summary>Whether skips also wait for the scripts that replace etcd. That check slows down each skip.</summary>
    public static bool WaitsForScripts { get; set; }

    public static unsafe DateTimeOffset Real =>
        DateTimeOffset.UnixEpoch.AddTicks(
            ((delegate* unmanaged<int, long>)MachineState.Export("machine_real_time"))(RealWallClock) / TimeSpan.NanosecondsPerTick
        );

    /// <summary>Sets the wall clock forward or back. No time passes.</summary>
    public static void Jump(TimeSpan by) => Interlocked.Add(ref MachineState.Shared.WallOffsetNanoseconds, by.Ticks * TimeSpan.NanosecondsPerTick);

    /// <summary>Lets time pass at once. Each timer that becomes due fires once.</summary>
    public static void Skip(TimeSpan time)
    {
        Interlocked.Add(ref MachineState.Shared.SkippedNanoseconds, time.Ticks * TimeSpan.NanosecondsPerTick);
        TimerThread.Set();
    }

    public static void Reboot() =>
        typeof(BootClock).GetField("_bootId", BindingFlags.NonPublic | BindingFlags.Instance)!.SetValue(BootClock.System, Guid.NewGuid());

    /// <summary>From now on, time is skipped whenever all threads sleep. So waiting costs little, and a slow machine causes no timeout.</summary>
    public static void SkipIdleTime() => new Thread(WatchThreads) { IsBackground = true, Name = "idle time" }.Start();

    /// <summary>Completes when all threads sleep. Needs <see cref="SkipIdleTime"/>.</summary>
    public static Task IdleAsync()
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        IdleWaiters.Enqueue(waiter);
        return waiter.Task;
    }

    private static unsafe void WatchThreads()
    {
        var waitUntilIdle = (delegate* unmanaged<void>)MachineState.Export("machine_wait_until_idle");
        var descendants = new Descendants();
        for (var skip = FirstSkip; ; )
        {
            waitUntilIdle();
            if (IdleWaiters.TryDequeue(out var waiter))
            {
                skip = FirstSkip;
                waiter.SetResult();
            }
            else if (!Tests.SimulatedProcess.IsAnyBusy && !(WaitsForScripts && descendants.IsAnyBusy()))
            {
                Skip(skip);
                skip = skip * 1.5 < MaxSkip ? skip * 1.5 : MaxSkip;
            }
        }
    }
}
