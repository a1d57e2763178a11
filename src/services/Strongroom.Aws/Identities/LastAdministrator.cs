using Strongroom.Aws.Policies;
using Strongroom.Aws.Records;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.Identities;

/// <summary>The only place that decides whether a change would lock everybody out of an account.</summary>
/// <remarks>
/// An administrator is a user or role that may change its own policies, and so can get every other permission. The rule applies to the console and the
/// IAM API. It does not apply to the operator's commands: they must be able to withdraw a stolen key, and they can repair any account.
/// </remarks>
public sealed class LastAdministrator
{
    // The address is unknown, so a condition on it counts as met.
    private static readonly CallOrigin Anywhere = new(Address: "", IsSecure: true, Region: "");

    private readonly RecordSet _records;
    private readonly KnownIdentities _identities;
    private readonly DateTimeOffset _now;

    private LastAdministrator(RecordSet records, DateTimeOffset now)
    {
        _records = records;
        _identities = new KnownIdentities(records.Identities()!);
        _now = now;
    }

    // From worst to best.
    private enum Access
    {
        Nobody,

        /// <summary>An administrator can log in only with an address from <c>strongroom console login</c>.</summary>
        WithOperator,

        WithOwnCredentials,
    }

    /// <summary>Returns the changed records if the account keeps its access. Call this inside the change's transaction.</summary>
    /// <exception cref="IdentityException">The change would leave the account without an administrator who can log in.</exception>
    public static RecordSet Keep(RecordSet before, RecordSet after, string account, DateTimeOffset now)
    {
        var left = new LastAdministrator(after, now).AccessTo(account);
        if (left != Access.WithOwnCredentials && left < new LastAdministrator(before, now).AccessTo(account))
        {
            throw IdentityException.Invalid(
                $"Nothing was changed: the account {account} would have no administrator who can log in. "
                    + "First give another user all IAM permissions, and an access key or a console password. "
                    + "To withdraw access anyway, use `strongroom iam` on the deployment's machine."
            );
        }

        return after;
    }

    private Access AccessTo(string account)
    {
        var users = _identities.Record.Users.Where(user => user.Account == account && MayChangeOwnPolicies(user));
        var roles = _identities.Record.AllRoles().Where(role => role.Account == account && MayChangeOwnPolicies(role));
        if (users.Any(user => HasActiveKey(user) || HasPassword(user)) || roles.Any(CanBeAssumed))
        {
            return Access.WithOwnCredentials;
        }

        return users.Any() ? Access.WithOperator : Access.Nobody;
    }

    private static bool HasActiveKey(User user) => user.Keys.Any(key => !key.IsDisabled);

    // The console names a password's record USER_ID/MACHINE.
    private bool HasPassword(User user) => _records.NamesIn("console-logins").Any(name => name.StartsWith($"{user.Id}/", StringComparison.Ordinal));

    private bool MayChangeOwnPolicies(User user) => _identities.MayAllow(user, "iam:PutUserPolicy", user.Arn, Anywhere.Region, _now);

    private bool MayChangeOwnPolicies(Role role)
    {
        var rights = new CallerRights(_identities, RoleSessions.CallerOf(role, session: ""), Anywhere, _now, "iam");
        return rights.Forecast("iam:PutRolePolicy", role.Arn, Known.Arn) == Decision.Allowed;
    }

    private bool CanBeAssumed(Role role)
    {
        var trust = role.ReadTrust();
        var ofSingleSignOn = RightsGain.ConsoleProviderIn(_records)?["roles"]?.AsArray() ?? [];
        return ofSingleSignOn.Any(mapping => (string?)mapping?["role_id"] == role.Id)
            || _identities.Record.AllProviders().Any(provider => trust.Providers.Contains(provider.Arn))
            || _identities.Record.Users.Where(HasActiveKey).Any(MayAssume);

        bool MayAssume(User user)
        {
            const string Action = "sts:AssumeRole";
            var outlook = new Outlook(Known.Arn | Known.Session);
            var rights = new CallerRights(_identities, user.ToCaller(), Anywhere, _now, "sts");
            var byTrust = trust.RewriteForForecast(outlook).Decide(user.ToCaller(), new PolicyRequest(Action, role.Arn, rights.Context));
            return byTrust.Allows(rights.Forecast(Action, role.Arn, outlook), isSameAccount: user.Account == role.Account);
        }
    }
}
