using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Sts;

/// <summary>The operation AssumeRole. The role's trust policy and the caller's own policies decide whether the caller may assume the role.</summary>
internal sealed partial class RoleSessions(SessionTokens sessions, TimeProvider time)
{
    private const string Action = "sts:AssumeRole";
    private const int MinSeconds = 900,
        DefaultSeconds = 3600,
        MaxChainedSeconds = 3600;

    // These parameters would change the session, but this server does not support them. So it must refuse them instead of ignoring them.
    private static readonly string[] Unknown =
    [
        "Policy",
        "PolicyArns.member.1.arn",
        "SerialNumber",
        "TokenCode",
        "Tags.member.1.Key",
        "TransitiveTagKeys.member.1",
        "SourceIdentity",
        "ProvidedContexts.member.1.ProviderArn",
    ];

    /// <param name="rights">What the caller's own policies allow, with the request's condition keys.</param>
    /// <returns>The session, its token, and the role as a caller.</returns>
    /// <exception cref="StsException">The caller is not authorised, or the request is not valid.</exception>
    public (SessionTokens.Session Session, string Token, Caller Role) Begin(
        Authentication.Authenticated caller,
        Dictionary<string, string> parameters,
        CallerRights rights
    )
    {
        var (arn, name) = (Required(parameters, "RoleArn"), Required(parameters, "RoleSessionName"));
        if (!SessionName().IsMatch(name))
        {
            throw Invalid(
                $"1 validation error detected: Value '{name}' at 'roleSessionName' failed to satisfy constraint: Member must satisfy regular expression pattern: [\\w+=,.@-]*"
            );
        }

        if (Array.Find(Unknown, parameters.ContainsKey) is { } unknown)
        {
            throw Invalid($"{unknown.Split('.')[0]} is not supported by this server.");
        }

        var role = Array.Find(caller.Identities.Record.AllRoles(), role => role.Arn == Partitions.Stored(arn));
        rights.Context["aws:ResourceAccount"] = role is null ? [] : [role.Account];
        rights.Context["sts:RoleSessionName"] = [name];
        if (parameters.TryGetValue("ExternalId", out var external))
        {
            rights.Context["sts:ExternalId"] = [external];
        }

        if (
            role is null
            || !role.ReadTrust()
                .Decide(caller.Caller, new PolicyRequest(Action, arn, rights.Context))
                .Allows(rights.Decide(Action, Partitions.Shown(role.Arn, caller.Region)), role.Account == caller.Caller.AccountId)
        )
        {
            throw new StsException(
                "AccessDenied",
                StatusCodes.Status403Forbidden,
                $"User: {Partitions.Shown(caller.Caller.Arn, caller.Region)} is not authorized to perform: {Action} on resource: {arn}"
            );
        }

        if (caller.AccessKeyId == ConsoleCredentials.Parent)
        {
            throw new StsException("AccessDenied", StatusCodes.Status403Forbidden, "Credentials from the console can't assume a role.");
        }

        // Sessions from an earlier release do not contain the access key that began them. So new sessions would continue after that key is
        // deleted.
        if (caller.AccessKeyId.StartsWith(SessionTokens.KeyPrefix, StringComparison.Ordinal))
        {
            throw new StsException(
                "ExpiredToken",
                StatusCodes.Status403Forbidden,
                "This session was created by an earlier release of this server. Create a new one with the access key."
            );
        }

        var (session, token) = sessions.Issue(
            caller.AccessKeyId,
            time.GetUtcNow(),
            TimeSpan.FromSeconds(Duration(parameters, role, isChained: caller.Caller.RoleArn is not null)),
            role.Id,
            name,
            caller.Caller.TakenOnBy ?? caller.Caller.Arn
        );
        return (session, token, CallerOf(role, name));
    }

    /// <summary>Returns the caller that a role's session represents.</summary>
    public static Caller CallerOf(Role role, string session) =>
        new(role.Account, $"arn:aws:sts::{role.Account}:assumed-role/{role.Name}/{session}", $"{role.Id}:{session}") { RoleArn = role.Arn };

    private static int Duration(Dictionary<string, string> parameters, Role role, bool isChained)
    {
        if (!parameters.TryGetValue("DurationSeconds", out var asked))
        {
            return DefaultSeconds;
        }

        return !int.TryParse(asked, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) || seconds < MinSeconds
                ? throw Invalid(
                    $"1 validation error detected: Value '{asked}' at 'durationSeconds' failed to satisfy constraint: Member must have value greater than or equal to {MinSeconds}"
                )
            : seconds > role.LongestSession ? throw Invalid("The requested DurationSeconds exceeds the MaxSessionDuration set for this role.")
            : isChained && seconds > MaxChainedSeconds
                ? throw Invalid("The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.")
            : seconds;
    }

    private static string Required(Dictionary<string, string> parameters, string name) =>
        parameters.TryGetValue(name, out var value) && value.Length > 0
            ? value
            : throw Invalid(
                $"1 validation error detected: Value null at '{char.ToLowerInvariant(name[0])}{name[1..]}' failed to satisfy constraint: Member must not be null"
            );

    private static StsException Invalid(string message) => new("ValidationError", StatusCodes.Status400BadRequest, message);

    [GeneratedRegex(@"\A[A-Za-z0-9_+=,.@-]{2,64}\z")]
    private static partial Regex SessionName();
}
