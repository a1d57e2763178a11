using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws;
using Strongroom.Aws.Serving;
using Strongroom.Aws.WebIdentity;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Servers.Trail.Remote;

/// <summary>The endpoint's path for <see cref="ReaderQuestions"/>. It passes them to <see cref="ReaderAnswers"/>, so these callers need no access key.</summary>
public sealed class ReaderRelay(ControlPlaneClient control, TimeProvider time) : IOwnPath
{
    // Each answer stays in memory until the reader has received it.
    private const int MaxAtOnce = 8;

    private readonly UnsignedRequests _unsigned = new(time);
    private int _running;

    public string Path => ReaderQuestions.Path;

    public async Task AnswerAsync(HttpContext http, ServedCall call)
    {
        try
        {
            var question = ReaderQuestions.Parse(await _unsigned.ReadAsync(http))
                ?? throw new AwsException(ReaderAnswers.Denied, "this is not a signed question about the logs");
            await RelayAsync(http, question);
        }
        catch (Exception refused) when (refused is AwsException or RefusalException or IOException && !http.Response.HasStarted)
        {
            call.Error = (refused as AwsException)?.Code ?? "InternalFailure";
            call.Message = refused.Message;
            http.Response.StatusCode = refused is AwsException ? StatusCodes.Status403Forbidden : StatusCodes.Status500InternalServerError;

            // The load balancer can send the reader's next attempt to another machine.
            http.Response.Headers.Connection = "close";
            await WriteAsync(http, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(refused.Message));
        }
    }

    private static async Task WriteAsync(HttpContext http, string type, byte[] body)
    {
        http.Response.ContentType = type;
        http.Response.ContentLength = body.Length;
        await new MemoryStream(body).CopyToAsync(http.Response.Body, http.RequestAborted);
    }

    private async Task RelayAsync(HttpContext http, SignedQuestion question)
    {
        try
        {
            if (Interlocked.Increment(ref _running) > MaxAtOnce)
            {
                throw new AwsException("Throttling", "too many questions about the logs are open");
            }

            await WriteAsync(http, "application/json", await control.AskAsync(ControlRequests.AnswerReader, question, http.RequestAborted));
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }
}
