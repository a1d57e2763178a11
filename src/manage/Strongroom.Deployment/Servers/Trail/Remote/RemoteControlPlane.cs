using System.Net;
using System.Text.Json;
using Strongroom.Client;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Servers.Trail.Remote;

/// <summary>Sends <see cref="ReaderQuestions"/> to a deployment's endpoint, in the name of an admin's or auditor's login.</summary>
public sealed class RemoteControlPlane : IControlPlane, IDisposable
{
    /// <summary>The size of the largest answer in bytes.</summary>
    public const int MaxAnswer = 256 << 20;

    private const int MaxCause = 1000;

    private readonly HttpClient _http;
    private readonly HsmClient _reader;

    /// <param name="authorities">The CAs of the endpoint in PEM. Null for plain HTTP.</param>
    public RemoteControlPlane(Uri endpoint, string? authorities, HsmClient reader)
    {
        var handler = new Outgoing().CreateHandler();
        handler.SslOptions.CertificateChainPolicy = authorities is null ? null : PrivateCa.Policy(authorities);
        _http = new(handler)
        {
            BaseAddress = endpoint,
            Timeout = TimeSpan.FromMinutes(30),
            MaxResponseContentBufferSize = MaxAnswer,
        };
        _reader = reader;
    }

    public async Task<TOutput> AskAsync<TInput, TOutput>(ControlRequest<TInput, TOutput> request, TInput input, CancellationToken cancel)
    {
        var json = JsonSerializer.Serialize(input, request.Input);
        var signed = _reader.SignReading(ReaderQuestions.TextOf(request.Name, json));
        var question = new SignedQuestion(request.Name, json, signed.Instance.ToArray(), signed.Ticket.ToArray(), signed.Signature.ToArray());
        using var content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(question, ControlRequests.PermitReading.Input));
        try
        {
            using var response = await _http.PostAsync(new Uri(ReaderQuestions.Path, UriKind.Relative), content, cancel);
            if (!response.IsSuccessStatusCode)
            {
                throw new RefusalException($"{_http.BaseAddress} refused: {await ReadCauseAsync(response, cancel)}.");
            }

            return JsonSerializer.Deserialize(await response.Content.ReadAsByteArrayAsync(cancel), request.Output) ?? throw new JsonException("it is null");
        }
        catch (Exception failed) when (failed is HttpRequestException or JsonException or TaskCanceledException && !cancel.IsCancellationRequested)
        {
            throw new RefusalException($"{_http.BaseAddress} gave no answer: {(failed.InnerException ?? failed).Message.TrimEnd('.')}.", inner: failed);
        }
    }

    public void Dispose() => _http.Dispose();

    private static async Task<string> ReadCauseAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        if (response.Content.Headers.ContentType?.MediaType == "text/plain")
        {
            var text = await response.Content.ReadAsStringAsync(cancel);
            return string.Concat(text.Take(MaxCause).Where(letter => !char.IsControl(letter))).TrimEnd('.');
        }

        var cause = response.StatusCode >= HttpStatusCode.InternalServerError ? "The load balancer may have ended the call" : "The servers may need an upgrade";
        return $"HTTP status {(int)response.StatusCode}. {cause}";
    }
}
