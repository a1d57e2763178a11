using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Logging;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Serving;
using Strongroom.Aws.SigV4;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Iam;

/// <summary>Serves <see cref="IamApi"/> in AWS's query protocol.</summary>
internal sealed class IamProtocol(IdentityStore identities, Authentication authentication, TimeProvider time)
{
    private const string Service = "iam";
    private const string Version = "2010-05-08";

    private static readonly QueryAnswer Answer = new(Service, Version);

    private readonly IamApi _api = new(identities, time);

    /// <summary>Whether the IAM API is served: after `iam enable`, and always in development mode.</summary>
    public bool IsOn => authentication.UnknownCallers is not null || identities.Records.Read().ServesIamApi();

    public static bool IsIamRequest(HttpRequest request) => StsProtocol.IsQuery(request) && StsProtocol.FindSignedService(request) == Service;

    public async Task AnswerAsync(HttpContext http, ServedCall call, string requestId)
    {
        call.Api = Service;
        try
        {
            var who = await authentication.AuthenticateAsync(http.Request, Service, mayBePresigned: false);
            call.SetCaller(who);
            var parameters = QueryInput.Parameters(http.Request, who.Body);
            var operation = FindOperation(parameters.GetValueOrDefault("Action", ""), parameters.GetValueOrDefault("Version"));
            call.Operation = operation.Name;
            RequireAvailableTo(who);
            var input = ReadInput(parameters, operation.Input, who.Caller);
            var origin = CallOrigin.Of(http, who.Region);
            var signer = (who.Caller, who.Identities);
            var output = await CheckedCall.AnswerAsync(_api, operation, input, signer, origin, requestId, time.GetUtcNow(), http.RequestAborted, call);
            await Answer.WriteAsync(http, operation.Name, output, requestId);
        }
        catch (OperationCanceledException aborted) when (http.RequestAborted.IsCancellationRequested)
        {
            // The change has not begun, so the log must not show it as made.
            call.RecordRefusal("RequestAborted", aborted);
        }
        catch (Exception refusal) when (refusal is AwsException or SignatureException || (refusal is IdentityException && call.Caller is not null))
        {
            var (code, status) = refusal switch
            {
                SignatureException badSignature => StsProtocol.ErrorOf(badSignature.Problem),
                AwsException aws => ErrorOf(aws.Code),
                _ => ErrorOf(((IdentityException)refusal).Code),
            };
            call.RecordRefusal(code, refusal);
            await Answer.WriteErrorAsync(http, requestId, status, code, refusal.Message);
        }
    }

    private static ServiceOperation FindOperation(string action, string? version)
    {
        if (version != Version)
        {
            throw new AwsException("InvalidAction", $"The parameter Version must be {Version}.");
        }

        var unknown = $"Strongroom's IAM API does not have the operation {action}. The manual's page \"IAM API\" says what it covers.";
        return ServiceModel.Iam.Operations.GetValueOrDefault(action) ?? throw new AwsException("InvalidAction", unknown);
    }

    private static JsonObject ReadInput(Dictionary<string, string> parameters, Shape shape, Caller caller)
    {
        var input = QueryInput.Read(parameters, shape);

        // As in AWS, an optional UserName defaults to the calling user.
        if (shape.Members.ContainsKey("UserName") && !shape.Required.Contains("UserName"))
        {
            input["UserName"] ??= caller.RoleArn is null
                ? caller.Arn.Split('/')[^1]
                : throw new AwsException("ValidationError", "Must specify userName when calling with non-User credentials");
        }

        // The user may have passed the secret key instead of its id. Refuse it here, so that it is not logged.
        if (input.OptionalText("AccessKeyId") is { } id && !LoggedCaller.IsKeyId(id))
        {
            throw new AwsException("ValidationError", "AccessKeyId must be the id of an access key: AKIA…");
        }

        return input;
    }

    private static (string Code, int Status) ErrorOf(string code) =>
        code switch
        {
            "ValidationException" => ("ValidationError", StatusCodes.Status400BadRequest),
            "AccessDenied" or "AccessDeniedException" => ("AccessDenied", StatusCodes.Status403Forbidden),
            "NoSuchEntity" => (code, StatusCodes.Status404NotFound),
            "EntityAlreadyExists" or "DeleteConflict" or "LimitExceeded" => (code, StatusCodes.Status409Conflict),
            "ServiceFailure" => (code, StatusCodes.Status500InternalServerError),
            _ => (code, JsonProtocol.StatusOf(model: null, code)),
        };

    private void RequireAvailableTo(Authentication.Authenticated who)
    {
        if (!IsOn)
        {
            throw new AwsException("InvalidAction", "This is Strongroom, not AWS. Its IAM API is off. To turn it on, run: strongroom iam enable");
        }

        // AWS requires MFA here. Otherwise a temporary credential could create a permanent one.
        if (who is { IsSession: true, Caller.RoleArn: null })
        {
            throw new AwsException("AccessDenied", "Credentials from GetSessionToken can't call IAM. Use the access key, or assume a role.");
        }
    }
}
