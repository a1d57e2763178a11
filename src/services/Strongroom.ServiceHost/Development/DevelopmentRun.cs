using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.ControlPlane;
using Strongroom.Deployment.Development;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Init;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Supervision;
using Strongroom.Files;
using Strongroom.Kms;
using Strongroom.Migration.Seeds;
using Strongroom.ServiceHost.KmsHosting;

namespace Strongroom.ServiceHost.Development;

/// <summary>The supervisor and the servers of development mode, from one start or reset to the next.</summary>
internal sealed class DevelopmentRun : IAsyncDisposable
{
    private static readonly TimeSpan ServesWithin = TimeSpan.FromSeconds(60);

    private readonly ILoggerFactory _loggers;
    private readonly CancellationTokenSource _stopServers = new(),
        _stopHsms = new();
    private readonly ControlAnswers _answers = new();
    private Task _servers = Task.CompletedTask;
    private volatile ApiHandler? _handler;

    // Under the lock of Clock. A late request must not write into the next run's folder.
    private bool _isEnding;

    public DevelopmentRun(Layout layout, ILoggerFactory loggers)
    {
        (Layout, _loggers, Values) = (layout, loggers, DevelopmentRecord.Read(layout));
        Clock = new MovableClock { Ahead = Values.ClockAhead };
        Kms = new KmsServer(ConfigureKmsAsync, loggers.CreateLogger("kms"), Clock) { Records = new EndpointFiles(layout).Records };
        Supervising = new Supervisor(layout, TimeProvider.System, loggers.CreateLogger("supervisor")) { IsEmbedded = true }.RunUntilAsync(_stopHsms.Token);
    }

    public required UnknownCallers UnknownCallers { get; init; }

    public Layout Layout { get; }

    public DevelopmentRecord Values { get; }

    public MovableClock Clock { get; }

    public KmsServer Kms { get; }

    /// <summary>Ends early if the folder is removed.</summary>
    public Task Supervising { get; }

    public async Task StartAsync(IPEndPoint endpoint, Seed? seed, CancellationToken cancel)
    {
        var cluster = await new DevelopmentSetup(Layout, TimeProvider.System).RunAsync(endpoint, cancel);
        seed?.Place(Layout);
        _servers = Task.Run(RunServersAsync, CancellationToken.None);
        for (var poll = new PollTimer(ServesWithin); _handler is null || !Kms.Status.IsServing; await poll.PauseAsync(cancel))
        {
            if (poll.IsOver || _servers.IsCompleted)
            {
                throw new DeploymentException(
                    $"The servers do not start. The KMS says: {Kms.Status.Text}\n{string.Join('\n', LogTail.Read(Layout.ServersLog, 5))}"
                );
            }
        }

        if (seed is not null)
        {
            await Task.WhenAll(seed.WaitAsync(Layout, cancel), seed.ApplyToClusterAsync(Layout, cluster, Values.Password(), Values.Pin, cancel));
        }

        // Without this, the garbage of the setup would stay in memory for as long as a usual test run takes.
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }

    /// <summary>Called by the endpoint each time that it starts.</summary>
    public ApiHandler Serve(Func<UnknownCallers, ApiHandler> create) => _handler = create(UnknownCallers);

    public Task AnswerAsync(HttpContext http) => _handler!.AnswerAsync(http);

    /// <summary>Returns after the rotations and deletions that have become due.</summary>
    public Task MoveClockAsync(TimeSpan step, CancellationToken cancel)
    {
        lock (Clock)
        {
            if (_isEnding)
            {
                throw new RefusalException("A reset is running. Move the clock after it.");
            }

            (Values with { IsComplete = true, ClockAhead = Clock.Ahead + step }).Write(Layout);
            Clock.Ahead += step;
        }

        return Kms.DoDueAsync(cancel);
    }

    public async ValueTask DisposeAsync()
    {
        lock (Clock)
        {
            _isEnding = true;
        }

        await _stopServers.CancelAsync();
        await _servers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _stopHsms.CancelAsync();
        await Supervising;
        Kms.Dispose();
        _stopServers.Dispose();
        _stopHsms.Dispose();
    }

    private async Task RunServersAsync()
    {
        using var servers = new NetworkServers(Layout, Kms, new(Layout, _answers), this, _loggers, TimeProvider.System);
        await ServersProcess.RunBothAsync(Layout, _answers, servers, _loggers, TimeProvider.System, _stopServers.Token);
    }

    private async Task<KmsSetup?> ConfigureKmsAsync(CancellationToken cancel) =>
        await new KmsConfiguration(Layout, new(Layout, _answers)).ReadAsync(cancel) is { } setup
            ? setup with
            {
                IsDevelopment = true,
                BootClock = Clock.Boot,
            }
            : null;
}
