using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Selects calls from the logs. A call must match every member that is set.</summary>
public sealed record CallFilter
{
    /// <summary>The result of a call that was not refused.</summary>
    public const string Success = "ok";

    /// <summary>Tables on narrow terminals show this many characters of a key's id, and <see cref="Key"/> accepts them.</summary>
    public const int ShortId = TrailTerms.Length;

    /// <summary>The name or ARN of a user or role. A user's calls include those in the roles that the user assumed.</summary>
    public string? User { get; init; }

    public KeySelection? Key { get; init; }

    public string? Operation { get; init; }

    /// <summary><see cref="Success"/>, or an error's code with or without the ending "Exception".</summary>
    public string? Result { get; init; }

    public string? Request { get; init; }

    public bool OnlyFailures { get; init; }

    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    public DateTimeOffset Until { get; init; } = DateTimeOffset.MaxValue;

    public bool Matches(LoggedCall call) =>
        call.Time >= Since
        && call.Time < Until
        && (User is null || MatchesUser(call))
        && (Key is null || Key.Matches(call))
        && (Operation is null || EqualsIgnoringCase(call.Operation, Operation))
        && (Result is null || HasResult(call, Result))
        && (Request is null || EqualsIgnoringCase(call.Request, Request))
        && (!OnlyFailures || call.Error.Length > 0);

    /// <summary>An empty filter matches a line without parsing it, so that --json prints damaged lines too.</summary>
    public bool Matches(string line) => this == new CallFilter() || Matches(LoggedCall.Parse(line));

    public TrailSearch ToSearch()
    {
        string?[] names = [User, Operation, Request];
        List<ulong[]> terms = [.. names.OfType<string>().Select(name => new[] { TrailTerms.Of(name) })];
        if (Key is not null)
        {
            terms.Add(Key.Terms);
        }

        if (OnlyFailures || (Result is not null && !EqualsIgnoringCase(Result, Success)))
        {
            terms.Add([TrailTerms.Failure]);
        }

        return new(Matches)
        {
            Terms = [.. terms],
            Since = Since,
            Until = Until,
        };
    }

    private static bool EqualsIgnoringCase(string one, string? other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static bool HasResult(LoggedCall call, string result) =>
        call.Error.Length == 0
            ? EqualsIgnoringCase(result, Success)
            : EqualsIgnoringCase(result, call.Error) || EqualsIgnoringCase(result + "Exception", call.Error);

    // A session is ROLE/SESSION. Its short name is the role, because the caller can choose any session name.
    private bool MatchesUser(LoggedCall call)
    {
        var segments = call.User.Split('/');
        var shortName = call.IsSession ? segments[0] : segments[^1];
        string[] names = [call.Caller, call.User, shortName, call.AssumedBy, LoggedCall.NameIn(call.AssumedBy), call.AssumedBy.Split('/')[^1]];
        return names.Any(name => name.Length > 0 && EqualsIgnoringCase(name, User))
            || (User!.Split(':') is ["arn", var partition, "iam", "", var account, var role] && IsSessionOf(call, partition, account, role));
    }

    // The role is "role/PATH/NAME". Its sessions are "assumed-role/NAME/SESSION", without the path.
    private static bool IsSessionOf(LoggedCall call, string partition, string account, string role)
    {
        var segments = role.Split('/');
        var sessionPrefix = $"arn:{partition}:sts::{account}:assumed-{segments[0]}/{segments[^1]}/";
        return call.Caller.StartsWith(sessionPrefix, StringComparison.Ordinal);
    }
}
