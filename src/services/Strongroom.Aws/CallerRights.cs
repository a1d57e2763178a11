using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;

namespace Strongroom.Aws;

/// <summary>What a caller's own policies allow.</summary>
public sealed class CallerRights
{
    private readonly KnownIdentities? _identities;
    private readonly Caller? _caller;
    private readonly Policy[] _policies;
    private readonly Policy[]? _sessionPolicies;
    private readonly DateTimeOffset _now;
    private readonly string? _service;

    // Created at its first use, because most calls are decided without it.
    private Dictionary<string, string[]>? _context;

    internal CallerRights(KnownIdentities? identities, Caller? caller, Dictionary<string, string[]>? context)
    {
        _identities = identities;
        _caller = caller;
        _context = context;
        _policies = identities?.PoliciesOf(caller!) ?? [];
        _sessionPolicies = identities?.SessionPoliciesOf(caller!);
    }

    internal CallerRights(KnownIdentities identities, Caller caller, CallOrigin origin, DateTimeOffset now, string service)
        : this(identities, caller, context: null)
    {
        Origin = origin;
        _now = now;
        _service = service;
    }

    public static CallerRights None => new(identities: null, caller: null, []);

    /// <summary>The request's values of condition keys. An API adds its own values before it decides.</summary>
    public Dictionary<string, string[]> Context => _context ??= CreateContext();

    public CallOrigin? Origin { get; }

    /// <summary>Whether a decision by the caller's own policies can depend on <see cref="Context"/>.</summary>
    public bool NeedsValues => _sessionPolicies is not null || Array.Exists(_policies, static policy => policy.NeedsValues);

    /// <summary>
    /// Adds a value to a condition key such as aws:RequestTag/NAME, where the client chooses NAME.
    /// Condition keys ignore case, so the tags Team and team give one key with two values.
    /// </summary>
    public void AddConditionValue(string key, string value)
    {
        var others = Context.GetValueOrDefault(key) ?? [];
        Context[key] = others.Contains(value) ? others : [.. others, value];
    }

    /// <summary>The deployment's first account. It is used if a request names no account.</summary>
    public string? FirstAccount => _identities?.Record.Accounts[0];

    /// <summary>Decides by the caller's own policies and session policies, not by the resource's policy.</summary>
    public Decision Decide(string action, string resource)
    {
        if (DecideBySession(action, resource) != Decision.Allowed)
        {
            return Decision.Denied; // An explicit denial, so that no key policy or grant can exceed the session.
        }

        var request = NeedsValues ? new PolicyRequest(action, resource, Context) : PolicyRequest.WithoutValues(action, resource);
        return Policy.Decide(_policies, request);
    }

    /// <summary>Returns the best decision that a call could get, whatever its unknown values are. This does not authorise a call.</summary>
    public Decision Forecast(string action, string resource, Known known) => Forecast(action, resource, new Outlook(known));

    /// <summary>Predicts the decision of a call. This does not authorise the call.</summary>
    /// <param name="outlook">Says which facts of the call are already known.</param>
    public Decision Forecast(string action, string resource, Outlook outlook) =>
        !NeedsValues && outlook.Known.HasFlag(Known.Arn)
            ? Decide(action, resource)
            : Policy.Decide([Policy.RewriteForForecast(_policies, outlook)], new PolicyRequest(action, resource, Context));

    /// <inheritdoc cref="Forecast(string, string, Outlook)"/>
    /// <param name="request">If <see cref="NeedsValues"/> is true, it must contain <see cref="Context"/>.</param>
    public Decision Forecast(PolicyRequest request, Outlook outlook) =>
        NeedsValues ? Policy.Decide([Policy.RewriteForForecast(_policies, outlook)], request) : Forecast(request.Action, request.Resource, outlook);

    /// <summary>Returns a function that predicts the decisions of many requests. It does not authorise calls.</summary>
    public Func<PolicyRequest, Decision> PrepareForecasts(Outlook outlook)
    {
        var rewritten = Array.ConvertAll(_policies, policy => policy.RewriteForForecast(outlook));
        return request => Policy.Decide(rewritten, request);
    }

    /// <summary>Describes the conditions of the caller's own policies that a forecast can't decide.</summary>
    public IEnumerable<string> DescribeUndecided(Outlook outlook, PolicyRequest request) => Policy.DescribeUndecided(_policies, outlook, request);

    /// <summary>Returns another caller's rights at the same time and place, for forecasts.</summary>
    public CallerRights ForCaller(Caller other) => new(_identities!, other, Origin ?? default, _now, _service!);

    /// <summary>Returns an account's users, a placeholder session for each role, and the named sessions.</summary>
    /// <param name="named">ARNs. Those that don't name a session of one of the account's roles are ignored.</param>
    public IEnumerable<(Caller Caller, bool IsAnySession)> CallersOf(string account, IEnumerable<string> named)
    {
        var roles = _identities!.Record.AllRoles().Where(role => role.Account == account).ToDictionary(role => role.Name);
        var namedSessions =
            from arn in named.Select(Partitions.ToStored).Distinct()
            let parts = SplitStsResource(arn) // A session has assumed-role/ROLE/SESSION.
            where parts is ["assumed-role", var roleName, _] && roles.ContainsKey(roleName)
            select (Sts.RoleSessions.CallerOf(roles[parts[1]], session: parts[2]), IsAnySession: false);
        var users = _identities.Record.Users.Where(user => user.Account == account);
        var anySessions = roles.Values.Select(role => (Sts.RoleSessions.CallerOf(role, session: ""), IsAnySession: true));
        return users.Select(user => (user.ToCaller(), IsAnySession: false)).Concat(anySessions).Concat(namedSessions);

        string[] SplitStsResource(string arn) =>
            arn.Split(':', 6) is ["arn", _, "sts", "", var owner, var resource] && owner == account ? resource.Split('/') : [];
    }

    /// <summary>Throws if the call is certain to be refused. Passing this check does not authorise it.</summary>
    /// <param name="resource">An ARN or *. Null if it is not known yet.</param>
    public void RequirePossible(string action, string? resource)
    {
        var known = resource switch
        {
            null => Known.Origin | Known.Session,
            "*" => Known.Origin | Known.Session | Known.Arn,
            _ => Known.All,
        };
        Require(action, resource ?? "*", Forecast(action, resource ?? "*", known));
    }

    /// <summary>Copies these rights for another resource. Condition values that an API added are dropped.</summary>
    public CallerRights ForOtherResource() => Origin is { } origin ? new(_identities!, _caller!, origin, _now, _service!) : this;

    /// <summary>Returns the unique id of a user, role or session. Null if it does not exist or is an account.</summary>
    /// <remarks>A later user with the same name has another id.</remarks>
    public string? IdOf(string arn) => _identities?.Record.IdOf(arn);

    /// <summary>Whether the calling user, or the role of the calling session, already existed at a time.</summary>
    public bool CallerExistedAt(DateTimeOffset time)
    {
        var users = _identities?.Record.Users ?? [];
        var roles = _identities?.Record.AllRoles() ?? [];
        return Array.Exists(users, user => user.Id == _caller!.PrincipalId && user.Created <= time)
            || Array.Exists(roles, role => role.Id == _caller!.PrincipalId && role.Created <= time);
    }

    public User? FindUser(string account, string name) =>
        Array.Find(_identities?.Record.Users ?? [], user => user.Account == account && user.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <inheritdoc cref="PrincipalBinding.Bind"/>
    public Dictionary<string, string> Bind(IEnumerable<string> principals) => _identities!.Record.Bind(principals);

    /// <inheritdoc cref="PrincipalBinding.FindDeleted"/>
    public IEnumerable<(string Written, string Id)> FindDeleted(ResourcePolicy stored, IReadOnlyDictionary<string, string>? ids) =>
        _identities?.Record.FindDeleted(stored, ids) ?? [];

    /// <summary>Returns a principal as clients in a region see it. A deleted user or role is shown by its unique id.</summary>
    public string ShowPrincipal(string arn, string? boundId, string region) => _identities?.Record.IdIfDeleted(arn, boundId) ?? Partitions.ToShown(arn, region);

    /// <summary>Returns a resource's policy as clients see it. Deleted users and roles are shown by their unique id.</summary>
    /// <param name="ids">The result of <see cref="Bind"/> when the policy was stored.</param>
    public string Show(string policy, IReadOnlyDictionary<string, string>? ids) => _identities?.Record.Show(policy, ids, Origin?.Region ?? "") ?? policy;

    /// <exception cref="AwsException">AccessDeniedException: a policy denies the action, or no policy allows it.</exception>
    public void Require(string action, string resource) => Require(action, resource, Decide(action, resource));

    /// <summary>Requires an Allow that lists this exact action. An old wildcard must not allow a new action.</summary>
    public void RequireByName(string action, string resource)
    {
        Require(action, resource);
        var exactPolicies = _policies.Select(policy => policy.FilterByExactAction(action));
        if (Policy.Decide(exactPolicies, new PolicyRequest(action, resource, Context)) != Decision.Allowed)
        {
            throw Denied(action, resource, "because no identity-based policy allows this action without a wildcard");
        }
    }

    /// <summary>Returns the end of AWS's message for <see cref="Decision.Denied"/>.</summary>
    public string ExplainDenial(string action, string resource) =>
        DecideBySession(action, resource) switch
        {
            Decision.Allowed => "with an explicit deny in an identity-based policy",
            Decision.Denied => "with an explicit deny in a session policy",
            _ => $"because no session policy allows the {action} action",
        };

    private Decision DecideBySession(string action, string resource) =>
        _sessionPolicies is null ? Decision.Allowed : Policy.Decide(_sessionPolicies, new PolicyRequest(action, resource, Context));

    private Dictionary<string, string[]> CreateContext()
    {
        var context = ConditionKeys.CreateContext(_caller!, Origin!.Value, _now, _service);
        context.SetTags("aws:PrincipalTag", _identities!.TagsOf(_caller!));
        if (_caller!.Scope is { } scope)
        {
            context.SetTags("aws:PrincipalTag", scope.Tags);
            foreach (var (key, values) in scope.Claims ?? [])
            {
                context[key] = values;
            }
        }

        return context;
    }

    private void Require(string action, string resource, Decision decision)
    {
        if (decision != Decision.Allowed)
        {
            var reason = decision == Decision.Denied ? ExplainDenial(action, resource) : $"because no identity-based policy allows the {action} action";
            throw Denied(action, resource, reason);
        }
    }

    /// <summary>Returns an AccessDeniedException with AWS's message, which ends with the reason.</summary>
    public AwsException Denied(string action, string resource, string reason) =>
        new(
            "AccessDeniedException",
            $"User: {Partitions.ToShown(_caller?.Arn ?? "", Origin?.Region ?? "")} is not authorized to perform: {action} on resource: {resource} {reason}"
        );
}
