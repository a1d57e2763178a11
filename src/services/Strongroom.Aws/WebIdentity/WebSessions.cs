using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Sts;

namespace Strongroom.Aws.WebIdentity;

/// <summary>The operation AssumeRoleWithWebIdentity. Only the token and the role's trust policy decide.</summary>
internal sealed class WebSessions(IdentityStore identities, SessionTokens sessions, IssuerKeys issuers, TimeProvider time)
{
    public const string Operation = "AssumeRoleWithWebIdentity";

    public async Task<JsonObject> BeginAsync(HttpContext http, ServedCall call, Dictionary<string, string> parameters)
    {
        if (QueryInput.Read(parameters, ServiceModel.Sts.Operations[Operation].Input).ContainsKey("ProviderId"))
        {
            throw RoleRequest.Invalid("ProviderId is not supported by this server. Leave it out for OpenID Connect tokens.");
        }

        var request = new RoleRequest(parameters);
        var token = WebToken.Parse(RoleRequest.Required(parameters, "WebIdentityToken"));
        call.Parameters!["issuer"] = token.Issuer;
        call.Parameters["subject"] = token.Subject;
        if (request.Arn.Split(':', 6) is not ["arn", var partition, "iam", "", var account, _] || !IdentityChanges.IsAccount(account))
        {
            throw RoleRequest.Invalid("RoleArn must have the form arn:aws:iam::ACCOUNT:role/NAME.");
        }

        var (record, provider) = await ValidateAsync(token, account, http.RequestAborted);
        var audience = token.RegisteredAudiences(provider)[0];
        call.WebIdentity = new(account, provider.Arn, audience, token.Subject);
        request.SetTags(token.Tags, token.TransitiveKeys, parent: null);
        var role = Authorize(request, request.FindRole(record), token, provider, CallOrigin.Of(http, region: ""));

        var scope = request.BuildScope(record, role, token.SessionConditionKeys(provider));
        var lifetime = request.ReadLifetime(role, isChained: false);
        call.BeginChange();
        var issued = sessions.Issue(provider.Id, time.GetUtcNow(), lifetime, role.Id, request.Name, $"{provider.Arn}:{token.Subject}", scope);
        var answer = RoleSessions.ToResponse(issued, role, partition);
        answer["SubjectFromWebIdentityToken"] = token.Subject;
        answer["Audience"] = audience;
        answer["Provider"] = provider.Url;
        return answer;
    }

    private static StsException Denied(string action, string cause) =>
        StsException.WithHiddenCause("AccessDenied", StatusCodes.Status403Forbidden, $"Not authorized to perform {action}", cause);

    private async Task<(IdentityRecord, OidcProvider)> ValidateAsync(WebToken token, string account, CancellationToken cancel)
    {
        var (_, before) = await ReadCurrentProviderAsync();
        var keys = await issuers.FindAsync(before, token.KeyId, cancel);

        // An admin may have changed the provider during the fetch. If its key source changed, no key is trusted.
        var (record, provider) = await ReadCurrentProviderAsync();
        await token.ValidateAsync(provider, provider.KeySource == before.KeySource ? keys : [], time.GetUtcNow());
        return (record, provider);

        async Task<(IdentityRecord, OidcProvider)> ReadCurrentProviderAsync()
        {
            await identities.Records.FollowAsync(needsKms: false, cancel);
            var all = identities.Read().Record;
            var found = all.ProviderOf(account, token.Issuer);
            return (all, found ?? throw WebToken.Invalid($"No OpenIDConnect provider found in your account for {token.Issuer}"));
        }
    }

    private Role Authorize(RoleRequest request, Role? role, WebToken token, OidcProvider provider, CallOrigin origin)
    {
        if (role is not { HasCurrentTrust: true })
        {
            throw Denied(WebTrust.Action, role is null ? "the role does not exist" : Role.OutdatedTrustMessage);
        }

        var context = ConditionKeys.CreateContext(origin, time.GetUtcNow());
        var trust = role.ReadTrust();
        request.AddConditionKeys(context, role);
        token.AddConditionKeys(context, provider);
        foreach (var action in request.RequiredActions(WebTrust.Action))
        {
            if (WebTrust.FindRefusalReason(trust, provider.Arn, new(action, role.Arn, context)) is { } cause)
            {
                throw Denied(action, cause);
            }
        }

        return role;
    }
}
