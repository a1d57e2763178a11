using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Tls;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Machines.Port;

/// <summary>Handles TLS and HTTP on <see cref="MachinePort"/>, and passes each call to the <see cref="MachineServer"/>. It needs only the machine's certificate and key.</summary>
public static class MachineListener
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Runs in a process of etcd's user.</summary>
    /// <param name="arguments">The address with its port, the certificate's file and the key's file.</param>
    public static Task RunAsync(Layout layout, string[] arguments, ILoggerFactory loggers, CancellationToken stop) =>
        RunAsync(new ControlPlaneClient(layout) { OtherSocket = layout.MachinesSocket }, arguments, loggers, stop);

    /// <summary>Serves the port, and reports its load. The port listens before the task is returned.</summary>
    internal static async Task RunAsync(ControlPlaneClient control, string[] arguments, ILoggerFactory loggers, CancellationToken stop)
    {
        if (arguments is not [var address, var certificateFile, var keyFile])
        {
            throw new RefusalException("The port needs an address, a certificate and a key. Only the control plane starts it.");
        }

        var log = loggers.CreateLogger("machines");
        var load = new ListenerLoad("machines");
        var certificate = new ServedCertificate(certificateFile, keyFile, log);
        var own = IPEndPoint.Parse(address);
        var tls = new TlsServer(() => certificate.Current);
        await using var server = LazyWebServer.Start(own, tls, http => AnswerAsync(control, http), loggers, load: load);
        await Background.RepeatAsync(
            Interval,
            TimeProvider.System,
            cancel => control.AskAsync(PortRequests.NoteLimit, load.ReadLimits().First(), cancel),
            failed => failed is RefusalException,
            log.MachineStep,
            stop
        );
    }

    private static async Task AnswerAsync(ControlPlaneClient control, HttpContext http)
    {
        var request = http.Request;
        var cancel = http.RequestAborted;
        PortReply reply;
        try
        {
            // The buffer grows only as bytes arrive, because ContentLength is untrusted. An oversized body is not read.
            using var body = new MemoryStream();
            if (request.ContentLength <= MachinePort.MaxMessageBytes)
            {
                await request.Body.CopyToAsync(body, cancel);
            }

            var caller = $"{http.Connection.RemoteIpAddress}";
            var call = new PortCall(request.Path.Value, request.Query["machine"], caller, body.ToArray());
            reply = await control.AskAsync(PortRequests.Call, call, cancel);
        }
        catch (Exception failed) when (failed is RefusalException or IOException)
        {
            reply = new(StatusCodes.Status503ServiceUnavailable, Encoding.UTF8.GetBytes(failed.Message.ReplaceLineEndings(" ")));
        }

        http.Response.StatusCode = reply.Status;
        await http.Response.Body.WriteAsync(reply.Body, cancel);
    }
}
