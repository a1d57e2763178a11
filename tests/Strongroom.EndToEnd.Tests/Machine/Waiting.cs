using System.Diagnostics;

namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>Waits for the actions of other processes.</summary>
public static class Waiting
{
    /// <summary>Polls until the condition is true. Fails the test after <paramref name="within"/>.</summary>
    public static void Until(Func<bool> condition, string what, TimeSpan? within = null)
    {
        var limit = within ?? TimeSpan.FromMinutes(2);
        for (var began = Stopwatch.GetTimestamp(); !condition(); Thread.Sleep(20))
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < limit, $"not within {limit.TotalSeconds} s: {what}");
        }
    }
}
