using System.Diagnostics;
using System.Net;

namespace Strongroom.Store.Tests.Etcd;

/// <summary>
/// Fails the first write of a watch with the error of a broken connection. The moment is too short to cut a real connection in it. So this class
/// replaces the body of the request when gRPC announces the call.
/// </summary>
internal sealed class BrokenWatches : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private readonly Uri _watch;
    private readonly IDisposable _listeners;
    private IDisposable? _calls;
    private int _isArmed;
    private int _broken;

    /// <param name="member">The address of the only member whose watches break.</param>
    public BrokenWatches(string member)
    {
        _watch = new($"https://{member}/etcdserverpb.Watch/Watch");
        _listeners = DiagnosticListener.AllListeners.Subscribe(this);
    }

    /// <summary>The number of writes that have failed.</summary>
    public int Broken => Volatile.Read(ref _broken);

    public void BreakNext() => Volatile.Write(ref _isArmed, 1);

    public void OnNext(DiagnosticListener value) => _calls ??= value.Name == "Grpc.Net.Client" ? value.Subscribe(this) : null;

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (
            value.Key == "Grpc.Net.Client.GrpcOut.Start"
            && value.Value?.GetType().GetProperty("Request")?.GetValue(value.Value) is HttpRequestMessage { Content: { } content } request
            && request.RequestUri == _watch
            && Interlocked.Exchange(ref _isArmed, 0) == 1
        )
        {
            request.Content = new BrokenBody(content, this) { Headers = { ContentType = content.Headers.ContentType } };
        }
    }

    public void OnCompleted() { }

    public void OnError(Exception error) { }

    public void Dispose()
    {
        _listeners.Dispose();
        _calls?.Dispose();
    }

    private sealed class BrokenBody(HttpContent content, BrokenWatches watches) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => content.CopyToAsync(new BrokenStream(watches));

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }

    private sealed class BrokenStream(BrokenWatches watches) : MemoryStream
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Interlocked.Increment(ref watches._broken);
            throw new IOException("The request was aborted.");
        }
    }
}
