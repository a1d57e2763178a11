namespace Strongroom.Tests;

/// <summary>
/// Lets real time pass, when the clock belongs to another process or to the kernel. Only system tests can do this. Other tests move a TestClock,
/// or use <see cref="Waiting"/>.
/// </summary>
internal static class RealTime
{
#pragma warning disable RS0030 // This is the only place where tests sleep.
    public static Task PassAsync(TimeSpan time)
    {
        SystemTests.Require(Needs.RealTime);
        return Task.Delay(time);
    }

    public static void Pass(TimeSpan time)
    {
        SystemTests.Require(Needs.RealTime);
        Thread.Sleep(time);
    }
#pragma warning restore RS0030

    public static Task PassAsync(int milliseconds) => PassAsync(TimeSpan.FromMilliseconds(milliseconds));

    public static void Pass(int milliseconds) => Pass(TimeSpan.FromMilliseconds(milliseconds));
}
