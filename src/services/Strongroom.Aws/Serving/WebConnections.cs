using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Strongroom.Files;

namespace Strongroom.Aws.Serving;

/// <summary>Applies <see cref="OpenConnections"/> to a web server. A connection is idle unless a request is being answered.</summary>
internal sealed class WebConnections(ListenerLoad load, ILogger log)
{
    // The Helm chart creates this file some seconds before it stops a pod. Busy clients then reconnect to other pods between two calls.
    private static readonly string? DrainFile = Environment.GetEnvironmentVariable("STRONGROOM_DRAIN_FILE");

    private readonly LogThrottle _refusalLogLimit = new();
    private readonly LogThrottle _handshakeLogLimit = new();

    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var served = new Served(connection);
        using var admitted = load.Connections.Admit(served.Close);
        if (admitted is null)
        {
            if (_refusalLogLimit.TryPass())
            {
                log.ConnectionRefused(load.Max);
            }

            return;
        }

        served.Admitted = admitted;
        connection.Features.Set(served);
        await next(connection);
    }

    public void NoteFailedHandshake(ConnectionContext connection, string cause)
    {
        load.CountFailedHandshake();
        if (_handshakeLogLimit.TryPass())
        {
            log.HandshakeFailed(load.Name, connection.RemoteEndPoint, cause);
        }
    }

    public static async Task AnswerAsync(HttpContext http, RequestDelegate answer)
    {
        var served = http.Features.GetRequiredFeature<Served>();

        // BeginRequest returns false while the server closes the connection. Closing aborts a connection that has
        // never sent a response, so don't begin a request on it.
        if (!served.Admitted.BeginRequest() && !served.HasAnswered)
        {
            http.Abort();
            return;
        }

        try
        {
            http.Response.OnStarting(CloseIfFailingOrDraining, http.Response);
            await answer(http);
        }
        finally
        {
            served.HasAnswered = true;
            served.Admitted.EndRequest();
        }
    }

    // Closes the connection, so that a load balancer can send the client's next request to a working server.
    private static Task CloseIfFailingOrDraining(object state)
    {
        if (state is HttpResponse response && (response.StatusCode >= StatusCodes.Status500InternalServerError || File.Exists(DrainFile)))
        {
            response.Headers.Connection = "close";
        }

        return Task.CompletedTask;
    }

    private sealed class Served(ConnectionContext connection)
    {
        private readonly IConnectionLifetimeNotificationFeature _lifetime = connection.Features.GetRequiredFeature<IConnectionLifetimeNotificationFeature>();

        public OpenConnections.Connection Admitted { get; set; } = null!;

        // Written before EndRequest, whose lock publishes it to the thread that closes the connection.
        public bool HasAnswered { get; set; }

        // RequestClose lets the last response arrive. It can't interrupt a TLS handshake, so a new connection aborts.
        public void Close()
        {
            if (HasAnswered)
            {
                _lifetime.RequestClose();
            }
            else
            {
                connection.Abort();
            }
        }
    }
}
