using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Setup;
using Strongroom.Files;
using Strongroom.Kms;
using Strongroom.Migration.Seeds;
using Strongroom.ServiceHost.KmsHosting;

namespace Strongroom.ServiceHost.Development;

/// <summary>The supervisor and the servers of development mode, for the life of one cluster.</summary>
internal sealed class DevelopmentRun : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    // The boot clock must stay within the range of dates.
    private static readonly TimeSpan MaxSkipped = TimeSpan.FromDays(365_000);

    private readonly ILoggerFactory _loggers;
    private readonly CancellationTokenSource _stopServers = new();
    private readonly CancellationTokenSource _stopHsms = new();
    private readonly ControlAnswers _answers = new();
    private Task _servers = Task.CompletedTask;
    private volatile ApiHandler? _handler;

    // Null if the folder is from an earlier start.
    private QuickReset? _reset;
    private volatile bool _hasUsedClusterApi;

    // Under the lock of Clock. A late request must not write into the next run's folder.
    private bool _isEnding;

    public DevelopmentRun(Layout layout, ILoggerFactory loggers)
    {
        Layout = layout;
        _loggers = loggers;
        Values = DevelopmentRecord.Read(layout);
        Clock = new MovableClock { Ahead = Values.ClockAhead, Skipped = Values.ClockAhead + Values.ClockUndone };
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
        // Load the API models now, because the setup leaves one core idle.
        _ = Task.Run(() => (ServiceModel.Kms, ServiceModel.CloudHsm), cancel);
        var cluster = await new DevelopmentSetup(Layout, endpoint, TimeProvider.System).RunAsync(cancel);

        _servers = Task.Run(RunServersAsync, CancellationToken.None);
        var poll = new PollTimer(StartTimeout);
        while (_handler is null || !Kms.Status.IsServing)
        {
            if (poll.IsOver || _servers.IsCompleted)
            {
                throw new RefusalException(
                    $"The servers do not start. The KMS says: {Kms.Status.Text}\n{string.Join('\n', LogTail.Read(Layout.ServersLog, 5))}"
                );
            }

            await poll.PauseAsync(cancel);
        }

        _reset = Values.IsComplete ? null : new QuickReset(Layout, cluster, Kms, Values.Pin);
        await SeedAsync(seed, cancel);
    }

    /// <inheritdoc cref="QuickReset.TryAsync"/>
    public async Task<bool> TryResetAsync(Seed? seed, CancellationToken cancel)
    {
        if (_reset is null || _hasUsedClusterApi || Clock.Skipped > MaxSkipped || !await _reset.TryAsync(cancel))
        {
            return false;
        }

        if (Clock.Ahead > TimeSpan.Zero)
        {
            await MoveClockAsync(-Clock.Ahead, cancel);
        }

        await SeedAsync(seed, cancel);
        return true;
    }

    /// <summary>Called by the endpoint each time that it starts.</summary>
    public ApiHandler CreateHandler(Func<UnknownCallers, ApiHandler> create) => _handler = create(UnknownCallers);

    public Task AnswerAsync(HttpContext http)
    {
        // Remember any change through the CloudHSM API (internal name: Baldr), because a quick reset can't undo it.
        // JSON has the names of the service and the operation in a header, and CBOR has them in the path.
        var names = $"{http.Request.Headers["X-Amz-Target"]}{http.Request.Path}".Split('.', '/');
        string[] readOperations = ["DescribeClusters", "DescribeBackups", "ListTags", "GetResourcePolicy"];
        if (names.Contains("BaldrApiService") && !names.Intersect(readOperations).Any())
        {
            _hasUsedClusterApi = true;
        }

        return _handler!.AnswerAsync(http);
    }

    /// <summary>Moves the KMS's clock, and waits for the rotations and deletions that have become due.</summary>
    public Task MoveClockAsync(TimeSpan step, CancellationToken cancel)
    {
        lock (Clock)
        {
            if (_isEnding)
            {
                throw new RefusalException("A reset is running. Move the clock after it.");
            }

            var ahead = Clock.Ahead + step;
            var skipped = step > TimeSpan.Zero ? Clock.Skipped + step : Clock.Skipped;
            var saved = Values with { IsComplete = true, ClockAhead = ahead, ClockUndone = skipped - ahead };
            saved.Write(Layout);
            Clock.Ahead = ahead;
            Clock.Skipped = skipped;
        }

        return Kms.DoDueAsync(cancel);
    }

    public async ValueTask DisposeAsync()
    {
        lock (Clock)
        {
            _isEnding = true;
        }

        await (_reset?.DisposeAsync() ?? default);
        await _stopServers.CancelAsync();
        await _servers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _stopHsms.CancelAsync();
        await Supervising;
        Kms.Dispose();
        _stopServers.Dispose();
        _stopHsms.Dispose();
    }

    // Applies the seed. The port is not serving yet, so this calls the KMS directly. Checks and logging still apply.
    private Task SeedAsync(Seed? seed, CancellationToken cancel)
    {
        var calls = new UserCalls(new EndpointFiles(Layout).Identities, Kms, TimeProvider.System);
        return seed?.ApplyAsync(Layout, KmsSeeding.RequireTestCluster(Layout), SeedKeyAsync, Values.Password(), Values.Pin, cancel) ?? Task.CompletedTask;

        Task<JsonObject> SeedKeyAsync(User user, string region, JsonObject request) =>
            calls.AskAsync(user.Id, "SeedKey", request, new CallOrigin("127.0.0.1", IsSecure: false, region) { UserAgent = "strongroom dev" }, cancel);
    }

    private async Task RunServersAsync()
    {
        using var servers = new NetworkServers(Layout, Kms, new(Layout, _answers), this, _loggers, TimeProvider.System);
        await ServersProcess.RunBothAsync(Layout, _answers, servers, _loggers, TimeProvider.System, _stopServers.Token);
    }

    private async Task<KmsSetup?> ConfigureKmsAsync(CancellationToken cancel)
    {
        var setup = await new KmsConfiguration(Layout, new(Layout, _answers)).ReadAsync(cancel);
        return setup is null ? null : setup with { IsDevelopment = true, BootClock = Clock.Boot };
    }
}
