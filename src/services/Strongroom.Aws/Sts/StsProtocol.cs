using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Serving;
using Strongroom.Aws.SigV4;
using Strongroom.Aws.WebIdentity;

namespace Strongroom.Aws.Sts;

/// <summary>
/// STS with AWS's query protocol: parameters are in a form or in the query string. Requests are signed in a header,
/// or presigned. Vault and Kubernetes forward presigned requests.
/// </summary>
internal sealed class StsProtocol(IdentityStore identities, ServedServices services, Authentication authentication, IssuerKeys issuers, TimeProvider time)
{
    public const string Version = "2011-06-15";
    private const int MinSessionSeconds = 900;
    private const int MaxSessionSeconds = 129600;
    private const int DefaultSessionSeconds = 43200;
    private static readonly string[] Actions = ["GetCallerIdentity", "GetSessionToken", "AssumeRole", WebSessions.Operation];
    private static readonly QueryAnswer Answer = new("sts", Version);

    // The log must not have tokens, MFA codes, external ids or the parameters of a presigned request.
    private static readonly string[] LoggedParameters = ["RoleArn", "RoleSessionName", "DurationSeconds", "Policy"];

    private readonly RoleSessions _roles = new(authentication.Sessions, time);
    private readonly WebSessions _web = new(identities, authentication.Sessions, issuers, time);

    public UnsignedRequests Unsigned { get; } = new(time);

    public async Task AnswerAsync(HttpContext http, ServedCall call, string requestId)
    {
        call.Api = "sts";
        try
        {
            // Requests for other AWS services also arrive here. The signature shows which service a request is for.
            if (!IsQuery(http.Request) || (FindSignedService(http.Request) ?? "sts") != "sts")
            {
                throw RoleRequest.Invalid(services.Refusal, "InvalidAction");
            }

            var (authenticated, parameters) = await ReadRequestAsync(http, call);
            var action = parameters.GetValueOrDefault("Action", "");
            call.Operation = Actions.Contains(action) ? action : ServedCall.Unknown;
            var result = await RunLoggedAsync(http, call, authenticated, parameters);
            await Answer.WriteAsync(http, action, result, requestId);
        }
        catch (Exception refusal) when (refusal is StsException or SignatureException or AwsException)
        {
            var (code, status) = refusal switch
            {
                StsException sts => (sts.Code, sts.Status),
                AwsException aws => (aws.Code, JsonProtocol.StatusOf(model: null, aws.Code)),
                _ => ErrorOf(((SignatureException)refusal).Problem),
            };
            call.RecordRefusal(code, refusal);
            await Answer.WriteErrorAsync(http, requestId, status, code, refusal.Message);
        }
    }

    /// <summary>Runs an operation whose input another protocol has parsed.</summary>
    /// <exception cref="StsException">The request is refused.</exception>
    public Task<JsonObject> RunAsync(HttpContext http, ServedCall call, Authentication.Authenticated? authenticated, string operation, JsonObject input)
    {
        var parameters = input.SelectMany(member => Flatten(member.Key, member.Value!)).ToDictionary(StringComparer.Ordinal);
        parameters["Action"] = operation;
        parameters["Version"] = Version;
        return RunLoggedAsync(http, call, authenticated, parameters);
    }

    public static (string Code, int Status) ErrorOf(SignatureProblem problem) =>
        problem switch
        {
            SignatureProblem.Missing => ("MissingAuthenticationToken", StatusCodes.Status403Forbidden),
            SignatureProblem.Incomplete => ("IncompleteSignature", StatusCodes.Status400BadRequest),
            SignatureProblem.UnknownKey => ("InvalidClientTokenId", StatusCodes.Status403Forbidden),
            SignatureProblem.ExpiredToken => ("ExpiredToken", StatusCodes.Status403Forbidden),
            _ => ("SignatureDoesNotMatch", StatusCodes.Status403Forbidden),
        };

    // Returns the parameters that the query protocol has for a value, such as Tags.member.1.Key.
    private static IEnumerable<(string Name, string Value)> Flatten(string name, JsonNode value) =>
        value switch
        {
            JsonObject members => members.SelectMany(member => Flatten($"{name}.{member.Key}", member.Value!)),
            JsonArray items => items.SelectMany((item, index) => Flatten(string.Create(CultureInfo.InvariantCulture, $"{name}.member.{index + 1}"), item!)),
            _ => [(name, value.ToString())],
        };

    // Runs the operation and fills in its trail event. The trail treats a new session as a change.
    private async Task<JsonObject> RunLoggedAsync(
        HttpContext http,
        ServedCall call,
        Authentication.Authenticated? authenticated,
        Dictionary<string, string> parameters
    )
    {
        call.Parameters = [];
        foreach (var name in LoggedParameters.Where(parameters.ContainsKey))
        {
            const int MaxLoggedLength = 600;
            var camelCaseName = $"{char.ToLowerInvariant(name[0])}{name[1..]}";
            call.Parameters[camelCaseName] = string.Concat(parameters[name].EnumerateRunes().Take(MaxLoggedLength));
        }

        if (call.Operation is "GetSessionToken" or "AssumeRole")
        {
            call.BeginChange();
        }

        var result = IsForWebIdentity(parameters) ? await _web.BeginAsync(http, call, parameters) : RunSignedOperation(http, authenticated!, parameters);
        var session = result["Credentials"] is JsonObject issued ? authentication.Sessions.Open(issued.Text("SessionToken"), issued.Text("AccessKeyId")) : null;
        call.Response = session is null ? null : Describe(session);
        return result;
    }

    // Describes a session for the log, including its tags, because they can give rights.
    private static JsonObject Describe(SessionTokens.Session session)
    {
        var tags = session.Scope?.Tags?.Select(tag => KeyValuePair.Create(tag.Key, (JsonNode?)tag.Value));
        var credentials = new JsonObject { ["accessKeyId"] = session.KeyId, ["expiration"] = session.Expires.ToUnixTimeSeconds() };
        return Members.Compact(new() { ["credentials"] = credentials, ["principalTags"] = tags is null ? null : new JsonObject(tags) });
    }

    private JsonObject RunSignedOperation(HttpContext http, Authentication.Authenticated authenticated, Dictionary<string, string> parameters) =>
        (parameters.GetValueOrDefault("Action", ""), parameters.GetValueOrDefault("Version")) switch
        {
            ("GetCallerIdentity", Version) => GetCallerIdentity(authenticated),
            ("GetSessionToken", Version) => IssueSession(authenticated, parameters),
            ("AssumeRole", Version) => AssumeRole(http, authenticated, parameters),
            var (action, version) => throw RoleRequest.Invalid(
                $"Could not find operation {action} for version {version ?? "NO_VERSION_SPECIFIED"}",
                "InvalidAction"
            ),
        };

    // The credential contains the service: keyid/date/region/service/aws4_request.
    public static string? FindSignedService(HttpRequest request) =>
        request.Headers.Authorization.ToString().Split("Credential=") is [_, var credential] && credential.Split('/') is [_, _, _, var service, ..]
            ? service
            : null;

    public static bool IsQuery(HttpRequest request) => request.Path == "/" && (HttpMethods.IsPost(request.Method) || HttpMethods.IsGet(request.Method));

    // Every caller may request its own identity. AWS also needs no permission for this.
    private static JsonObject GetCallerIdentity(Authentication.Authenticated who) =>
        new()
        {
            ["Arn"] = Partitions.ToShown(who.Caller.Arn, who.Region),
            ["UserId"] = who.Caller.UserId,
            ["Account"] = who.Caller.AccountId,
        };

    private JsonObject IssueSession(Authentication.Authenticated authenticated, Dictionary<string, string> parameters)
    {
        if (authenticated.IsSession)
        {
            throw StsException.Denied("Cannot call GetSessionToken with session credentials");
        }

        if (parameters.ContainsKey("SerialNumber") || parameters.ContainsKey("TokenCode"))
        {
            throw StsException.Denied("MultiFactorAuthentication failed: this user has no MFA device.");
        }

        var seconds = DefaultSessionSeconds;
        var asked = parameters.GetValueOrDefault("DurationSeconds");
        var isValid = asked is null || int.TryParse(asked, NumberStyles.None, CultureInfo.InvariantCulture, out seconds);
        if (!isValid || seconds is < MinSessionSeconds or > MaxSessionSeconds)
        {
            throw RoleRequest.Invalid(
                $"1 validation error detected: Value '{asked}' at 'durationSeconds' failed to satisfy constraint: Member must have value from {MinSessionSeconds} to {MaxSessionSeconds}"
            );
        }

        var (session, token) = authentication.Sessions.Issue(authenticated.AccessKeyId, time.GetUtcNow(), TimeSpan.FromSeconds(seconds));
        return new JsonObject { ["Credentials"] = DescribeCredentials(session, token) };
    }

    private JsonObject AssumeRole(HttpContext http, Authentication.Authenticated authenticated, Dictionary<string, string> parameters)
    {
        var rights = new CallerRights(authenticated.Identities, authenticated.Caller, CallOrigin.Of(http, authenticated.Region), time.GetUtcNow(), "sts");
        return _roles.AssumeRole(authenticated, parameters, rights);
    }

    public static JsonObject DescribeCredentials(SessionTokens.Session session, string token) =>
        new()
        {
            ["AccessKeyId"] = session.KeyId,
            ["SecretAccessKey"] = session.Secret,
            ["SessionToken"] = token,
            ["Expiration"] = session.Expires.ToUnixTimeSeconds(),
        };

    private static bool IsForWebIdentity(Dictionary<string, string> parameters) =>
        (parameters.GetValueOrDefault("Action"), parameters.GetValueOrDefault("Version")) is (WebSessions.Operation, Version);

    // Returns the caller and the parameters. The caller is null for an unsigned AssumeRoleWithWebIdentity.
    private async Task<(Authentication.Authenticated?, Dictionary<string, string>)> ReadRequestAsync(HttpContext http, ServedCall call)
    {
        var request = http.Request;
        if (request.Headers.Authorization.Count == 0 && !request.Query.ContainsKey(Authorization.SignatureParameter))
        {
            var unsigned = QueryInput.Parameters(request, await Unsigned.ReadAsync(http));
            if (IsForWebIdentity(unsigned))
            {
                return (null, unsigned);
            }
        }

        var authenticated = await authentication.AuthenticateAsync(request, "sts", mayBePresigned: true);
        call.SetCaller(authenticated);
        return (authenticated, QueryInput.Parameters(request, authenticated.Body));
    }
}
