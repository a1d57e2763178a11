namespace Strongroom.Aws.Policies;

/// <summary>Decides whether a condition admits only the tokens of a certain owner, such as an organisation, a repository or a group.</summary>
internal static class TokenOwners
{
    // Anybody can get a token from these, and can choose most of its claims.
    private static readonly string[] PublicIssuers =
    [
        "token.actions.githubusercontent.com",
        "gitlab.com",
        "app.terraform.io",
        "app.eu.terraform.io",
        "agent.buildkite.com",
        "api.pulumi.com/oidc",
        "scalr.io",
        "oidc.vercel.com",
        "oidc.codefresh.io",
        "accounts.google.com",
        "cognito-identity.amazonaws.com",
    ];

    // These are public too, but Labels does not describe their subjects. So any fixed beginning of a subject is accepted.
    private static readonly string[] OtherPublicIssuers =
    [
        "vstoken.actions.githubusercontent.com",
        "oidc-configuration.audit-log.githubusercontent.com",
        "studio.datachain.ai/api",
        "sandboxes.cloud",
        "tokens.cloud.shisho.dev",
        "proidc.upbound.io",
        "login.app.env0.com",
        "identity.depot.dev",
        "issuer.enforce.dev",
        "oidc.modal.com",
    ];

    private static readonly string[] OwnerClaims =
    [
        "repository",
        "repository_id",
        "repository_owner",
        "repository_owner_id",
        "enterprise_id",
        "job_workflow_ref",
        "workflow_ref",
        "project_id",
        "project_path",
        "job_project_id",
        "job_project_path",
        "source_project_id",
        "source_project_path",
        "source_namespace_id",
        "source_namespace_path",
        "namespace_id",
        "namespace_path",
        "organization_id",
        "organization_slug",
        "terraform_organization_id",
        "terraform_organization_name",
        "terraform_workspace_id",
        "hd",
    ];

    // These say nothing about the owner, even at a private issuer.
    private static readonly string[] CommonClaims =
    [
        "aud",
        "oaud",
        "azp",
        "iss",
        "typ",
        "acr",
        "amr",
        "email_verified",
        "ref",
        "ref_type",
        "ref_protected",
        "environment",
    ];

    // In a subject, the owner's name follows one of these.
    private static readonly string[] Labels =
    [
        "repo:",
        "repository:",
        "repository_id:",
        "repository_owner:",
        "repository_owner_id:",
        "job_workflow_ref:",
        "project_id:",
        "project_path:",
        "job_project_id:",
        "job_project_path:",
        "source_project_id:",
        "source_project_path:",
        "organization:",
        "account:",
        "owner:",
        "pulumi:deploy:org:",
        "pulumi:environments:org:",
    ];

    /// <summary>Whether a condition admits only tokens of one owner, judged by the text before any wildcard.</summary>
    /// <param name="issuer">Its URL without https://.</param>
    public static bool AdmitsOnlyOneOwner(Condition condition, string issuer)
    {
        if (!condition.Key.StartsWith($"{issuer}:", StringComparison.OrdinalIgnoreCase) || condition.RequiredPatterns is [])
        {
            return false;
        }

        var claim = condition.Key[(issuer.Length + 1)..];
        var isMainPublicIssuer = PublicIssuers.Contains(issuer.TrimEnd('/'), StringComparer.OrdinalIgnoreCase);

        // A pattern without wildcards and variables admits only one value, so it needs no check.
        var splitAtWildcards = condition.RequiredPatterns.Select(pattern => pattern.Split('*', '?', '$'));
        var beginnings = splitAtWildcards.Where(parts => parts.Length > 1).Select(parts => parts[0]);
        if (claim.Equals("sub", StringComparison.OrdinalIgnoreCase))
        {
            return beginnings.All(beginning => HasOwner(beginning, isMainPublicIssuer));
        }

        // Every token has a subject, but the other claims can be missing.
        if (!condition.NeedsValue || CommonClaims.Contains(claim, StringComparer.OrdinalIgnoreCase))
        {
            return false;
        }

        var isPrivate = !isMainPublicIssuer && !OtherPublicIssuers.Contains(issuer.TrimEnd('/'), StringComparer.OrdinalIgnoreCase);
        return OwnerClaims.Contains(claim, StringComparer.OrdinalIgnoreCase)
            ? beginnings.All(HasWholeName)
            : isPrivate && beginnings.All(beginning => beginning is not "");
    }

    // Whether a subject pattern's text before its first wildcard names one owner, as "repo:acme/" does.
    // At a public issuer, that text must begin with a label such as "repo:".
    private static bool HasOwner(string beginning, bool isPublicIssuer)
    {
        if (Array.Find(Labels, label => beginning.StartsWith(label, StringComparison.Ordinal)) is { } ownerLabel)
        {
            return HasWholeName(beginning[ownerLabel.Length..]);
        }

        // A part of a label, as in rep*, would admit all owners.
        return !isPublicIssuer && !Labels.Any(label => label.StartsWith(beginning, StringComparison.Ordinal));
    }

    // Whether a separator follows the owner's name. Without one, acme* admits acme-2, which anybody can register.
    private static bool HasWholeName(string beginning) => beginning.AsSpan().IndexOfAny("/@:") > 0;
}
