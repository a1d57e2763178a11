using System.Collections.Frozen;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Requests;
using Strongroom.Aws.SigV4;
using Strongroom.Files;

namespace Strongroom.Aws.Serving;

/// <summary>The protocol awsJson 1.1. The header X-Amz-Target contains the API and the operation, and the body is the input.</summary>
internal sealed class JsonProtocol(IReadOnlyList<IAwsApi> apis, ServedServices services, Authentication authentication, TimeProvider time)
{
    public const string TargetHeader = "X-Amz-Target";

    /// <summary>The code of an error whose cause the client does not learn.</summary>
    public const string Failure = "InternalFailure";

    public const string FailureMessage = "The request processing has failed because of an unknown error, exception or failure.";

    // By the value of the header X-Amz-Target.
    private readonly FrozenDictionary<string, (IAwsApi Api, ServiceOperation Operation)> _targets = apis.SelectMany(api =>
            api.Model.Operations.Values.Select(operation => (Api: api, Operation: operation))
        )
        .ToFrozenDictionary(target => $"{target.Api.Model.TargetPrefix}.{target.Operation.Name}", StringComparer.Ordinal);

    public async Task AnswerAsync(HttpContext http, ServedCall call, string requestId)
    {
        var request = http.Request;
        var isKnownTarget = _targets.TryGetValue(request.Headers[TargetHeader].ToString(), out var target);
        var (api, operation) = isKnownTarget ? target : (ApiOf(request), null);
        call.Api = api?.Model.SigningName ?? ServedCall.Unknown;
        try
        {
            if (api is null || operation is null || !HttpMethods.IsPost(request.Method) || request.Path.Value != "/")
            {
                throw new AwsException("UnknownOperationException", api is null ? services.Refusal : "");
            }

            call.Operation = operation.Name;
            var who = await authentication.AuthenticateAsync(request, api.Model.SigningName, mayBePresigned: false);
            call.SetCaller(who);
            using var clearedBody = new ClearedBytes(who.Body);
            if (Stages.ShouldYield)
            {
                await Task.Yield();
            }

            var input = JsonInput.Read(who.Body, operation.Input);
            var origin = CallOrigin.Of(http, who.Region);
            var signer = (who.Caller, who.Identities);
            var output = await CheckedCall.AnswerAsync(api, operation, input, signer, origin, requestId, time.GetUtcNow(), http.RequestAborted, call);
            await WriteAsync(http, StatusCodes.Status200OK, operation.Output is null ? null : output);
        }
        catch (Exception refusal) when (refusal is SignatureException or AwsException)
        {
            var code = refusal is SignatureException wrong ? CodeOf(wrong.Problem) : ((AwsException)refusal).Code;
            call.RecordRefusal(code, refusal);
            await WriteErrorAsync(http, api, code, refusal.Message);
        }
    }

    public Task WriteFailureAsync(HttpContext http) => WriteErrorAsync(http, ApiOf(http.Request), Failure, FailureMessage);

    private IAwsApi? ApiOf(HttpRequest request) =>
        apis.FirstOrDefault(api => api.Model.TargetPrefix == request.Headers[TargetHeader].ToString().Split('.', 2)[0]);

    public static string CodeOf(SignatureProblem problem) =>
        problem switch
        {
            SignatureProblem.Missing => "MissingAuthenticationTokenException",
            SignatureProblem.Incomplete => "IncompleteSignatureException",
            SignatureProblem.UnknownKey => "UnrecognizedClientException",
            SignatureProblem.ExpiredToken => "ExpiredTokenException",
            _ => "InvalidSignatureException",
        };

    public static int StatusOf(ServiceModel? model, string code)
    {
        if (code == AwsException.Unavailable)
        {
            return StatusCodes.Status503ServiceUnavailable;
        }

        var isFault = code == Failure || model?.Errors.GetValueOrDefault(code) is { IsFault: true };
        return isFault ? StatusCodes.Status500InternalServerError : StatusCodes.Status400BadRequest;
    }

    // Writes an error. Its text is in the member "Message" for CloudHSM, and in "message" for KMS.
    private static Task WriteErrorAsync(HttpContext http, IAwsApi? api, string code, string message)
    {
        var model = api?.Model;
        var messageMember = model
            ?.Errors.Values.SelectMany(error => error.Members.Keys)
            .FirstOrDefault(name => name.Equals("message", StringComparison.OrdinalIgnoreCase));
        var error = new JsonObject { ["__type"] = api?.NameOfError(code) ?? code };
        if (message.Length > 0)
        {
            error[messageMember ?? "message"] = message;
        }

        return WriteAsync(http, StatusOf(model, code), error);
    }

    private static async Task WriteAsync(HttpContext http, int status, JsonObject? body)
    {
        using var content = new ClearedBytes(body is null ? default : JsonText.Bytes(body));
        Plaintexts.Clear(body ?? []);
        http.Response.StatusCode = status;
        await http.Response.WriteBodyAsync("application/x-amz-json-1.1", content.Bytes, CancellationToken.None);
    }
}
