using System.Net;
using System.Text.Json;
using Strongroom.Audit;
using Strongroom.Client;
using Strongroom.Deployment.Servers.ControlPlane;

namespace Strongroom.Deployment.Servers.Trail.Remote;

/// <summary>Sends <see cref="ReaderQuestions"/> to a deployment's endpoint, in the name of an admin's or auditor's login.</summary>
public sealed class RemoteControlPlane : IControlPlane, IDisposable
{
    private const int MaxCause = 1000;
    private const int MaxAttempts = 4;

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
            MaxResponseContentBufferSize = ReaderQuestions.MaxAnswer,
        };
        _reader = reader;
    }

    /// <summary>For each answer so far, the text that an HSM must have logged, unless the answer was altered.</summary>
    public List<string> Receipts { get; } = [];

    public async Task<TOutput> AskAsync<TInput, TOutput>(ControlRequest<TInput, TOutput> request, TInput input, CancellationToken cancel)
    {
        var json = JsonSerializer.Serialize(input, request.Input);
        var signed = _reader.SignReading(ReaderQuestions.TextOf(request.Name, json));
        var question = new SignedQuestion(request.Name, json, signed.Instance.ToArray(), signed.Ticket.ToArray(), signed.Signature.ToArray());
        try
        {
            var answer = await SendAsync(JsonSerializer.SerializeToUtf8Bytes(question, ControlRequests.AnswerReader.Input), cancel);
            Receipts.Add(ReaderReceipt.TextOf(ReaderQuestions.DigestOf(question, answer)));
            return JsonSerializer.Deserialize(answer, request.Output) ?? throw new JsonException("it is null");
        }
        catch (Exception failed) when (failed is HttpRequestException or JsonException or TaskCanceledException && !cancel.IsCancellationRequested)
        {
            throw new RefusalException($"{_http.BaseAddress} gave no answer: {ConnectionFault.Describe(failed).TrimEnd('.')}.", inner: failed);
        }
    }

    public void Dispose() => _http.Dispose();

    // A machine refuses if its HSM is sealed or old, so the next attempts go to other machines.
    private async Task<byte[]> SendAsync(byte[] question, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var content = new ByteArrayContent(question);
            using var response = await _http.PostAsync(new Uri(ReaderQuestions.Path, UriKind.Relative), content, cancel);
            if (response.IsSuccessStatusCode)
            {
                return await response.Content.ReadAsByteArrayAsync(cancel);
            }

            if (response.StatusCode != HttpStatusCode.Forbidden || attempt == MaxAttempts)
            {
                throw new RefusalException($"{_http.BaseAddress} refused: {await ReadCauseAsync(response, cancel)}.");
            }
        }
    }

    private static async Task<string> ReadCauseAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        if (response.Content.Headers.ContentType?.MediaType == "text/plain")
        {
            var text = await response.Content.ReadAsStringAsync(cancel);
            return string.Concat(text.Take(MaxCause)).TrimEnd('.');
        }

        return $"HTTP status {(int)response.StatusCode}";
    }
}
