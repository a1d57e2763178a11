namespace Strongroom.Deployment.Machines;

/// <summary>Notices that this machine's clock is wrong. Its servers then refuse signed requests, so they must fail their health checks.</summary>
public sealed class ClockWatch(Layout layout)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private volatile string? _fault;

    /// <summary>Null unless most machines agree that this one's clock is wrong.</summary>
    public string? Fault => _fault;

    public Task RunAsync(CancellationToken stop) => Background.RepeatAsync(Interval, TimeProvider.System, LookAsync, stop);

    private async Task LookAsync(CancellationToken cancel)
    {
        try
        {
            _fault = MachineList.Find(layout) is { } list ? (await MachineClocks.ReadAsync(list, cancel)).CertainFaultOf(list.Member.Name) : null;
        }
        catch (Exception unread) when (unread is DeploymentException or IOException or UnauthorizedAccessException)
        {
            // The status names the file.
        }
    }
}
