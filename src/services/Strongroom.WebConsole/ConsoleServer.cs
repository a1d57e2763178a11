using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Files;
using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole;

/// <summary>The web console. Its sessions are only in memory, and it decides no rights.</summary>
/// <remarks>It passes each call to the APIs' server in the person's name. The HSMs check cluster logins.</remarks>
public sealed class ConsoleServer(Layout layout, ILoggerFactory loggers, TimeProvider time)
{
    private const int RoundsPerReport = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ConsoleFiles _files = new(layout);
    private readonly EndpointFiles _endpoint = new(layout);
    private readonly ILogger _log = loggers.CreateLogger("console");
    private readonly ListenerLoad _load = new("console");

    /// <summary>Serves until it is stopped. Starts again when the settings change.</summary>
    public Task RunAsync(CancellationToken stop) => LastingServer.RunAsync("the console", ServeAsync, _log, stop);

    // Returns true when the settings have changed, and false if the console is off or there is no endpoint.
    private async Task<bool> ServeAsync(CancellationToken stop)
    {
        if (_files.Read() is not { } settings || _endpoint.Read() is not { } endpoint)
        {
            return false;
        }

        var settingsHash = ConsoleFiles.HashOf(settings);
        var lent = new LentFiles(layout);
        var certificate = settings.UsesTls
            ? new ServedCertificate(lent.Find(settings.Certificate ?? _endpoint.Certificate), lent.Find(settings.Key ?? _endpoint.Key), _log)
            : null;
        var tls = certificate is null ? null : new TlsServer(() => certificate.Current);
        var site = new Site(layout, settings, _endpoint.Identities, endpoint.Region, time, _log);
        try
        {
            await using var server = LazyWebServer.Start(IPEndPoint.Parse(settings.Listen), tls, new Gate(site).AnswerAsync, loggers, load: _load);
            await _files.MarkServedAsync(settings, stop);
            _log.ConsoleServes(settings.PublicAddress);
            for (var round = 0L; !HasChanged(settingsHash); round++)
            {
                await Background.PauseAsync(Interval, time, stop);
                await site.Sessions.EndExpiredAsync();
                await Withdrawals.SweepAsync(site);
                site.Credentials.EndOrphaned(site.Sessions, time.GetUtcNow());
                site.Waiting.ForgetExpired();
                if (round % RoundsPerReport == 0)
                {
                    await ReportLimitAsync(site.Control, stop);
                }
            }

            return true;
        }
        finally
        {
            await site.Sessions.EndAsync(_ => true);
            site.Credentials.EndOrphaned(site.Sessions, time.GetUtcNow());
        }
    }

    // A failure is ignored, because the next report replaces this one.
    private async Task ReportLimitAsync(ControlPlaneClient control, CancellationToken stop)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(Interval);
        Task report = control.AskAsync(ControlRequests.NoteConsoleLimit, _load.ReadLimits().Single(), deadline.Token);
        await report.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // An unreadable file counts as unchanged, so that a typo does not stop the console.
    private bool HasChanged(string settingsHash)
    {
        try
        {
            return _files.Read() is not { } settings || ConsoleFiles.HashOf(settings) != settingsHash;
        }
        catch (Exception unreadable) when (unreadable is RefusalException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
