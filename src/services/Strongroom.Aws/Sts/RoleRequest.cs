using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Requests;

namespace Strongroom.Aws.Sts;

/// <summary>The parameters that AssumeRole and AssumeRoleWithWebIdentity have in common. Each refusal is an <see cref="StsException"/>.</summary>
internal sealed partial class RoleRequest
{
    public const string TagSession = "sts:TagSession";

    private const int MinSeconds = 900;
    private const int DefaultSeconds = 3600;
    private const int MaxChainedSeconds = 3600;
    private const int MaxPolicyLength = 2048;
    private const int MaxPolicyArns = 10;

    // The session's token is sent in a header, and proxies often limit a header to 8 KiB.
    private const int MaxScopeBytes = 5000;

    private readonly Dictionary<string, string> _parameters;
    private Dictionary<string, string>? _tags;
    private string[]? _transitive;

    public RoleRequest(Dictionary<string, string> parameters)
    {
        _parameters = parameters;
        Arn = Required(parameters, "RoleArn");
        Name = Required(parameters, "RoleSessionName");
        if (!SessionName().IsMatch(Name))
        {
            throw Invalid(
                $"1 validation error detected: Value '{string.Concat(Name.EnumerateRunes().Take(65))}' at 'roleSessionName' failed to satisfy constraint: Member must satisfy regular expression pattern: [\\w+=,.@-]*"
            );
        }

        var lists = parameters.Where(pair => pair.Key.Split('.')[0] is "PolicyArns" or "Tags" or "TransitiveTagKeys");
        ListParameters = QueryInput.Read(lists, ServiceModel.Sts.Operations["AssumeRole"].Input);
    }

    public string Arn { get; }

    public string Name { get; }

    public JsonObject ListParameters { get; }

    public static string Required(Dictionary<string, string> parameters, string name) =>
        parameters.TryGetValue(name, out var value) && value.Length > 0
            ? value
            : throw Invalid(
                $"1 validation error detected: Value null at '{char.ToLowerInvariant(name[0])}{name[1..]}' failed to satisfy constraint: Member must not be null"
            );

    public static StsException Invalid(string message, string code = "ValidationError") => new(code, StatusCodes.Status400BadRequest, message);

    /// <summary>Returns the size of a session's policies and tags, in percent of the allowed size.</summary>
    public static int PackedSize(SessionScope scope)
    {
        var size = JsonSerializer.SerializeToUtf8Bytes(scope, IdentityJson.Default.SessionScope).Length;
        return (int)Math.Ceiling(100.0 * size / MaxScopeBytes);
    }

    public Role? FindRole(IdentityRecord record) => Array.Find(record.AllRoles(), role => role.Arn == Partitions.ToStored(Arn));

    /// <summary>Sets the new session's tags: the requested ones, and the transitive tags of its parent.</summary>
    /// <param name="parent">The caller's own session. Its transitive tags can't be replaced.</param>
    public void SetTags(IEnumerable<(string Key, string Value)> tags, string[] transitive, SessionScope? parent)
    {
        var inherited = parent?.TransitiveKeys ?? [];
        try
        {
            _tags = TagSet.Add(tags: null, tags.Concat(inherited.Select(key => (key, parent!.Tags![key]))));
        }
        catch (IdentityException refusal)
        {
            var hint = inherited is [] ? "" : $" The session also inherits the tags {string.Join(", ", inherited)}.";
            throw Invalid(refusal.Message + hint);
        }

        _transitive = transitive.Select(SpelledAsInTags).Union(inherited).ToArrayOrNull();

        string SpelledAsInTags(string key) =>
            _tags?.Keys.FirstOrDefault(tagKey => tagKey.Equals(key, StringComparison.OrdinalIgnoreCase))
            ?? throw Invalid("Each transitive tag key must be the key of a session tag.");
    }

    public string[] RequiredActions(string action) => _tags is null ? [action] : [action, TagSession];

    public void AddConditionKeys(Dictionary<string, string[]> context, Role? role)
    {
        context["aws:ResourceAccount"] = role is null ? [] : [role.Account];
        context["sts:RoleSessionName"] = [Name];
        context["sts:TransitiveTagKeys"] = _transitive ?? [];
        context.SetTags(role, _tags);
    }

    /// <summary>Reads the session's policies and tags. Authorise first: the errors show which policies exist.</summary>
    /// <returns>Null if the scope is empty.</returns>
    public SessionScope? BuildScope(IdentityRecord record, Role role, Dictionary<string, string[]>? claims)
    {
        var policy = _parameters.GetValueOrDefault("Policy");
        var arns = ListParameters["PolicyArns"]?.AsArray() ?? [];
        if (policy?.Length > MaxPolicyLength || arns.Count > MaxPolicyArns)
        {
            throw Invalid($"A session can have a Policy of up to {MaxPolicyLength} characters, and up to {MaxPolicyArns} PolicyArns.");
        }

        try
        {
            if (policy is not null)
            {
                Policy.Parse(policy).RequireValidAsNew();
            }

            var ids = arns.Select(item => record.FindManagedPolicy(role.Account, (string)item!["arn"]!).Id).ToArrayOrNull();
            var scope = new SessionScope
            {
                Policy = policy,
                PolicyIds = ids,
                Tags = _tags,
                TransitiveKeys = _transitive,
                Claims = claims,
            };
            if (scope == new SessionScope())
            {
                return null;
            }

            var percent = PackedSize(scope);
            if (percent > 100)
            {
                throw Invalid($"The session's policies and tags take {percent}% of the allowed size. Shorten them, or use PolicyArns.", "PackedPolicyTooLarge");
            }

            return scope;
        }
        catch (Exception refusal) when (refusal is PolicyException or IdentityException)
        {
            throw Invalid($"A session policy is not valid: {refusal.Message}", "MalformedPolicyDocument");
        }
    }

    public TimeSpan ReadLifetime(Role role, bool isChained)
    {
        if (!_parameters.TryGetValue("DurationSeconds", out var asked))
        {
            return TimeSpan.FromSeconds(DefaultSeconds);
        }

        if (!int.TryParse(asked, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) || seconds < MinSeconds)
        {
            throw Invalid(
                $"1 validation error detected: Value '{asked}' at 'durationSeconds' failed to satisfy constraint: Member must have value greater than or equal to {MinSeconds}"
            );
        }

        if (seconds > role.LongestSession)
        {
            throw Invalid("The requested DurationSeconds exceeds the MaxSessionDuration set for this role.");
        }

        if (isChained && seconds > MaxChainedSeconds)
        {
            throw Invalid("The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.");
        }

        return TimeSpan.FromSeconds(seconds);
    }

    [GeneratedRegex(@"\A[A-Za-z0-9_+=,.@-]{2,64}\z")]
    private static partial Regex SessionName();
}
