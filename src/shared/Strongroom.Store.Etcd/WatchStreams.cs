using Grpc.Core;

namespace Strongroom.Store.Etcd;

/// <summary>Sends requests on the streams that watch etcd.</summary>
internal static class WatchStreams
{
    /// <summary>Sends a request. gRPC reports a lost connection as RpcException everywhere except here, so this method translates the error.</summary>
    /// <exception cref="RpcException">The stream broke.</exception>
    public static async Task SendAsync<T>(this IAsyncStreamWriter<T> stream, T request, CancellationToken cancel)
    {
        try
        {
            await stream.WriteAsync(request, cancel);
        }
        catch (Exception lost) when (lost is IOException or HttpRequestException or InvalidOperationException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, lost.Message, lost));
        }
    }
}
