using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Serving;
using Strongroom.Client;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Servers.Trail.Remote;

/// <summary>The endpoint's path for <see cref="ReaderQuestions"/>. An HSM authorises and logs each question, so these callers need no access key.</summary>
public sealed class ReaderRelay(ControlPlaneClient control) : IOwnPath
{
    // Anybody can send questions, and the KMS needs the control plane too.
    private const int MaxAtOnce = 8;

    private int _running;

    public string Path => ReaderQuestions.Path;

    public async Task AnswerAsync(HttpContext http, ServedCall call)
    {
        call.IsLogged = true;
        var (status, body) = await FindAnswerAsync(await RequestBody.ReadAsync(http.Request), http.RequestAborted);
        var isAnswered = status == StatusCodes.Status200OK;
        call.Error = isAnswered ? null : "AccessDenied";
        (http.Response.StatusCode, http.Response.ContentLength) = (status, body.Length);
        http.Response.ContentType = isAnswered ? "application/json" : "text/plain; charset=utf-8";
        await http.Response.Body.WriteAsync(body, http.RequestAborted);
    }

    private static (int, byte[]) Refusal(int status, string cause) => (status, Encoding.UTF8.GetBytes(cause));

    private async Task<(int Status, byte[] Body)> FindAnswerAsync(byte[]? body, CancellationToken cancel)
    {
        if (body is null || ReaderQuestions.Parse(body) is not { } question)
        {
            return Refusal(StatusCodes.Status403Forbidden, "this is not a signed question about the logs");
        }

        try
        {
            if (Interlocked.Increment(ref _running) > MaxAtOnce)
            {
                return Refusal(StatusCodes.Status503ServiceUnavailable, "too many questions about the logs are open");
            }

            if (await control.AskAsync(ControlRequests.PermitReading, question, cancel) is { Length: > 0 } cause)
            {
                return Refusal(StatusCodes.Status403Forbidden, cause);
            }

            return (StatusCodes.Status200OK, await control.SendAsync(question.Name, Encoding.UTF8.GetBytes(question.Input), cancel));
        }
        catch (Exception failed) when (failed is RefusalException or IOException or HsmUnreachableException)
        {
            return Refusal(StatusCodes.Status503ServiceUnavailable, failed.Message);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }
}
