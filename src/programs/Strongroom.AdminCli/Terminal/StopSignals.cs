using System.Runtime.InteropServices;

namespace Strongroom.AdminCli.Terminal;

/// <summary>
/// For a command that must clean up before it ends. The first SIGINT, SIGTERM or SIGHUP only cancels
/// <see cref="Token"/>. A second signal ends the process, in case the cleanup hangs.
/// </summary>
internal sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource _stop;
    private readonly PosixSignalRegistration[] _registrations;

    public StopSignals(CancellationToken cancel)
    {
        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];
        _registrations = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, Stop));
    }

    public CancellationToken Token => _stop.Token;

    public void Dispose()
    {
        Array.ForEach(_registrations, registration => registration.Dispose());
        _stop.Dispose();
    }

    private void Stop(PosixSignalContext signal)
    {
        var isFirstSignal = !_stop.IsCancellationRequested;
        signal.Cancel = isFirstSignal; // a second signal ends the process
        _ = _stop.CancelAsync();
    }
}
