using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Requests;
using Strongroom.Aws.SigV4;
using Strongroom.Aws.Sts;
using Strongroom.Files;

namespace Strongroom.Aws.Serving;

/// <summary>
/// The protocol Smithy RPC v2 CBOR, for all APIs and STS. The path contains the API and the operation, and the body is the input. An API gets the
/// same call as with its other protocol.
/// </summary>
internal sealed class CborProtocol(IReadOnlyList<IAwsApi> apis, StsProtocol sts, ServedServices services, Authentication authentication, TimeProvider time)
{
    public const string ProtocolHeader = "Smithy-Protocol";

    private const string Name = "rpc-v2-cbor";
    private const string MediaType = "application/cbor";

    /// <summary>The protocol header or the media type is enough. If one is missing, the error is in CBOR.</summary>
    public static bool IsCborRequest(HttpRequest request) => request.Headers.ContainsKey(ProtocolHeader) || HasMediaType(request);

    public async Task AnswerAsync(HttpContext http, ServedCall call, string requestId)
    {
        var (api, model, operation) = ResolveTarget(http.Request);
        call.Api = model?.SigningName ?? ServedCall.Unknown;
        try
        {
            if (model is null || operation is null || !HttpMethods.IsPost(http.Request.Method))
            {
                throw new AwsException("UnknownOperationException", model is null ? services.Refusal : "");
            }

            call.Operation = operation.Name;
            CheckHeaders(http.Request);
            if (api is null && operation.Name == WebIdentity.WebSessions.Operation) // no API means STS
            {
                var unsignedInput = CborInput.Read(await sts.Unsigned.ReadAsync(http), operation.Input);
                var session = await sts.RunAsync(http, call, authenticated: null, operation.Name, unsignedInput);
                await WriteAsync(http, StatusCodes.Status200OK, CborOutput.Encode(session, operation.Output));
                return;
            }

            var who = await authentication.AuthenticateAsync(http.Request, model.SigningName, mayBePresigned: false);
            call.SetCaller(who);
            using var clearedBody = new ClearedBytes(who.Body);
            var input = CborInput.Read(who.Body, operation.Input);
            var origin = CallOrigin.Of(http, who.Region);
            var signer = (who.Caller, who.Identities);
            var output = api is null
                ? await sts.RunAsync(http, call, who, operation.Name, input)
                : await CheckedCall.AnswerAsync(api, operation, input, signer, origin, requestId, time.GetUtcNow(), http.RequestAborted, call);
            using var response = new ClearedBytes(operation.Output is null ? default : CborOutput.Encode(output, operation.Output));
            Plaintexts.Clear(output);
            await WriteAsync(http, StatusCodes.Status200OK, response.Bytes);
        }
        catch (Exception refusal) when (refusal is AwsException or StsException or SignatureException)
        {
            var (code, status) = refusal switch
            {
                StsException refused => (refused.Code, refused.Status),
                SignatureException wrong when api is null => StsProtocol.ErrorOf(wrong.Problem),
                SignatureException wrong => (JsonProtocol.CodeOf(wrong.Problem), StatusCodes.Status400BadRequest),
                _ => (((AwsException)refusal).Code, JsonProtocol.StatusOf(model, ((AwsException)refusal).Code)),
            };
            call.RecordRefusal(code, refusal);
            await WriteErrorAsync(http, status, code, refusal.Message);
        }
    }

    public Task WriteFailureAsync(HttpContext http) =>
        WriteErrorAsync(http, StatusCodes.Status500InternalServerError, JsonProtocol.Failure, JsonProtocol.FailureMessage);

    private static bool HasMediaType(HttpRequest request) =>
        request.ContentType is { } type
        && type.StartsWith(MediaType, StringComparison.OrdinalIgnoreCase)
        && type.AsSpan(MediaType.Length) is [] or [';' or ' ', ..];

    private static void CheckHeaders(HttpRequest request)
    {
        if (request.Headers[ProtocolHeader] != Name)
        {
            throw Malformed($"The header {ProtocolHeader} must be {Name}.");
        }

        // Smithy forbids these headers. A proxy could authorize the operation in the header, but the one in the path runs.
        if (request.Headers.ContainsKey(JsonProtocol.TargetHeader) || request.Headers.ContainsKey("X-Amzn-Target"))
        {
            throw Malformed($"A request in {Name} must not have the header X-Amz-Target or X-Amzn-Target.");
        }

        if (!HasMediaType(request) && (request.ContentType is not null || request.ContentLength > 0))
        {
            throw Malformed($"The header Content-Type must be {MediaType}.");
        }

        static AwsException Malformed(string message) => new("SerializationException", message);
    }

    private static Task WriteAsync(HttpContext http, int status, ReadOnlyMemory<byte> content)
    {
        http.Response.Headers[ProtocolHeader] = Name;
        http.Response.StatusCode = status;
        return http.Response.WriteBodyAsync(content.Length == 0 ? null : MediaType, content, CancellationToken.None).AsTask();
    }

    // Smithy: only the last four segments of the path count, and the service's name may include its namespace.
    // For STS, Api is null but Model is set.
    private (IAwsApi? Api, ServiceModel? Model, ServiceOperation? Operation) ResolveTarget(HttpRequest request)
    {
        if (request.Path.Value?.Split('/') is not [.., "service", var service, "operation", var operation])
        {
            return default;
        }

        var api = apis.FirstOrDefault(candidate => IsNamed(candidate.Model));
        var model = api?.Model ?? (IsNamed(ServiceModel.Sts) ? ServiceModel.Sts : null);
        return (api, model, model?.Operations.GetValueOrDefault(operation));

        bool IsNamed(ServiceModel candidate) => service == candidate.TargetPrefix || service == $"{candidate.Namespace}.{candidate.TargetPrefix}";
    }

    // "__type" is the error's absolute shape id. The service model spells the text's member "Message" or "message".
    private Task WriteErrorAsync(HttpContext http, int status, string code, string message)
    {
        var (api, model, _) = ResolveTarget(http.Request);
        var name = api?.NameOfError(code) ?? code;
        var error = new JsonObject { ["__type"] = $"{model?.Namespace ?? "com.amazon.coral.service"}#{name}" };
        if (message.Length > 0)
        {
            var isCapitalized = model?.Errors.GetValueOrDefault(name)?.Members.ContainsKey("Message") == true;
            error[isCapitalized ? "Message" : "message"] = message;
        }

        return WriteAsync(http, status, CborOutput.Encode(error, shape: null));
    }
}
