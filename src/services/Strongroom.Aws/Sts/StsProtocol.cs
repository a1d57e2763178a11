using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Signatures;

namespace Strongroom.Aws.Sts;

/// <summary>
/// STS with AWS's query protocol: parameters are in a form or in the query string. Requests are signed in a header,
/// or presigned. Vault and Kubernetes forward presigned requests.
/// </summary>
internal sealed class StsProtocol(ServedServices services, Authentication authentication, TimeProvider time)
{
    public const string Version = "2011-06-15";
    private const int MinSession = 900;
    private const int MaxSession = 129600;
    private const int DefaultSession = 43200;
    private static readonly string[] Actions = ["GetCallerIdentity", "GetSessionToken", "AssumeRole"];

    // The log must not have MFA codes, external ids or the parameters of a presigned request.
    private static readonly string[] Logged = ["RoleArn", "RoleSessionName", "DurationSeconds"];

    private readonly RoleSessions _roles = new(authentication.Sessions, time);

    public async Task AnswerAsync(HttpContext http, ServedCall call, string requestId)
    {
        call.Api = "sts";
        try
        {
            if (
                http.Request.Path != "/"
                || !(HttpMethods.IsPost(http.Request.Method) || HttpMethods.IsGet(http.Request.Method))
                || IsForOtherService(http.Request)
            )
            {
                throw new StsException("InvalidAction", StatusCodes.Status400BadRequest, services.Refusal);
            }

            var authenticated = await authentication.RunAsync(http.Request, "sts", mayBePresigned: true);
            call.Identify(authenticated);
            var parameters = Read(http.Request, authenticated.Body);
            var action = parameters.GetValueOrDefault("Action", "");
            call.Operation = Array.Find(Actions, known => known == action) ?? ServedCall.Unknown;
            var result = RunLogged(http, call, authenticated, parameters);
            await StsAnswer.WriteAsync(http, action, result, requestId);
        }
        catch (StsException refusal)
        {
            call.Refuse(refusal.Code, refusal);
            await StsAnswer.WriteErrorAsync(http, requestId, refusal.Status, refusal.Code, refusal.Message);
        }
        catch (SignatureException refusal)
        {
            var (code, status) = ErrorOf(refusal.Problem);
            call.Refuse(code, refusal);
            await StsAnswer.WriteErrorAsync(http, requestId, status, code, refusal.Message);
        }
        catch (AwsException refusal)
        {
            call.Refuse(refusal.Code, refusal);
            await StsAnswer.WriteErrorAsync(http, requestId, JsonProtocol.StatusOf(null, refusal.Code), refusal.Code, refusal.Message);
        }
    }

    /// <summary>Runs an operation whose input another protocol has parsed.</summary>
    /// <exception cref="StsException">The request is refused.</exception>
    public JsonObject Run(HttpContext http, ServedCall call, Authentication.Authenticated authenticated, string operation, JsonObject input)
    {
        var parameters = input.SelectMany(member => Flatten(member.Key, member.Value!)).ToDictionary(StringComparer.Ordinal);
        (parameters["Action"], parameters["Version"]) = (operation, Version);
        return RunLogged(http, call, authenticated, parameters);
    }

    public static (string Code, int Status) ErrorOf(SignatureProblem problem) =>
        (CodeOf(problem), problem == SignatureProblem.Incomplete ? StatusCodes.Status400BadRequest : StatusCodes.Status403Forbidden);

    // Returns the parameters that the query protocol has for a value, such as Tags.member.1.Key.
    private static IEnumerable<(string Name, string Value)> Flatten(string name, JsonNode value) =>
        value switch
        {
            JsonObject members => members.SelectMany(member => Flatten($"{name}.{member.Key}", member.Value!)),
            JsonArray items => items.SelectMany((item, index) => Flatten(string.Create(CultureInfo.InvariantCulture, $"{name}.member.{index + 1}"), item!)),
            _ => [(name, value.ToString())],
        };

    // A session is a new credential, so its event is kept as long as changes are.
    private JsonObject RunLogged(HttpContext http, ServedCall call, Authentication.Authenticated authenticated, Dictionary<string, string> parameters)
    {
        call.Parameters = new(
            Logged
                .Where(parameters.ContainsKey)
                .Select(name =>
                    KeyValuePair.Create($"{char.ToLowerInvariant(name[0])}{name[1..]}", (JsonNode?)string.Concat(parameters[name].EnumerateRunes().Take(600)))
                )
        );
        if (call.Operation is "GetSessionToken" or "AssumeRole")
        {
            call.BeginChange();
        }

        var result = Run(http, authenticated, parameters);
        call.Response = result["Credentials"] is { } issued
            ? new()
            {
                ["credentials"] = new JsonObject { ["accessKeyId"] = issued["AccessKeyId"]!.DeepClone(), ["expiration"] = issued["Expiration"]!.DeepClone() },
            }
            : null;
        return result;
    }

    private JsonObject Run(HttpContext http, Authentication.Authenticated authenticated, Dictionary<string, string> parameters) =>
        (parameters.GetValueOrDefault("Action", ""), parameters.GetValueOrDefault("Version")) switch
        {
            ("GetCallerIdentity", Version) => Identity(authenticated),
            ("GetSessionToken", Version) => Session(authenticated, parameters),
            ("AssumeRole", Version) => AssumeRole(http, authenticated, parameters),
            var (action, version) => throw new StsException(
                "InvalidAction",
                StatusCodes.Status400BadRequest,
                $"Could not find operation {action} for version {version ?? "NO_VERSION_SPECIFIED"}"
            ),
        };

    // The credential contains the service: keyid/date/region/service/aws4_request.
    private static bool IsForOtherService(HttpRequest request) =>
        request.Headers.Authorization.ToString().Split("Credential=") is [_, var credential] && credential.Split('/') is [_, _, _, not "sts", ..];

    // Every caller may request its own identity. AWS also needs no permission for this.
    private static JsonObject Identity(Authentication.Authenticated who) =>
        new()
        {
            ["Arn"] = Partitions.Shown(who.Caller.Arn, who.Region),
            ["UserId"] = who.Caller.UserId,
            ["Account"] = who.Caller.AccountId,
        };

    private JsonObject Session(Authentication.Authenticated authenticated, Dictionary<string, string> parameters)
    {
        if (authenticated.IsSession)
        {
            throw new StsException("AccessDenied", StatusCodes.Status403Forbidden, "Cannot call GetSessionToken with session credentials");
        }

        if (parameters.ContainsKey("SerialNumber") || parameters.ContainsKey("TokenCode"))
        {
            throw new StsException("AccessDenied", StatusCodes.Status403Forbidden, "MultiFactorAuthentication failed: this user has no MFA device.");
        }

        var seconds = DefaultSession;
        if (
            parameters.TryGetValue("DurationSeconds", out var asked)
            && (!int.TryParse(asked, NumberStyles.None, CultureInfo.InvariantCulture, out seconds) || seconds is < MinSession or > MaxSession)
        )
        {
            throw new StsException(
                "ValidationError",
                StatusCodes.Status400BadRequest,
                $"1 validation error detected: Value '{asked}' at 'durationSeconds' failed to satisfy constraint: Member must have value from {MinSession} to {MaxSession}"
            );
        }

        var (session, token) = authentication.Sessions.Issue(authenticated.AccessKeyId, time.GetUtcNow(), TimeSpan.FromSeconds(seconds));
        return new JsonObject { ["Credentials"] = Credentials(session, token) };
    }

    private JsonObject AssumeRole(HttpContext http, Authentication.Authenticated authenticated, Dictionary<string, string> parameters)
    {
        var rights = new CallerRights(authenticated.Identities, authenticated.Caller, CallOrigin.Of(http, authenticated.Region), time.GetUtcNow(), "sts");
        var (session, token, role) = _roles.Begin(authenticated, parameters, rights);
        return new JsonObject
        {
            ["Credentials"] = Credentials(session, token),
            ["AssumedRoleUser"] = new JsonObject { ["AssumedRoleId"] = role.UserId, ["Arn"] = Partitions.Shown(role.Arn, authenticated.Region) },
        };
    }

    public static JsonObject Credentials(SessionTokens.Session session, string token) =>
        new()
        {
            ["AccessKeyId"] = session.KeyId,
            ["SecretAccessKey"] = session.Secret,
            ["SessionToken"] = token,
            ["Expiration"] = session.Expires.ToUnixTimeSeconds(),
        };

    private static Dictionary<string, string> Read(HttpRequest request, byte[] body)
    {
        try
        {
            return QueryParameters
                .Parse(HttpMethods.IsGet(request.Method) || body.Length == 0 ? SignedRequest.Of(request).Query : Encoding.UTF8.GetString(body))
                .GroupBy(pair => pair.Key)
                .ToDictionary(same => same.Key, same => same.First().Value, StringComparer.Ordinal);
        }
        catch (FormatException error)
        {
            throw new StsException("MalformedQueryString", StatusCodes.Status400BadRequest, error.Message);
        }
    }

    private static string CodeOf(SignatureProblem problem) =>
        problem switch
        {
            SignatureProblem.Missing => "MissingAuthenticationToken",
            SignatureProblem.Incomplete => "IncompleteSignature",
            SignatureProblem.UnknownKey => "InvalidClientTokenId",
            SignatureProblem.ExpiredToken => "ExpiredToken",
            _ => "SignatureDoesNotMatch",
        };
}
