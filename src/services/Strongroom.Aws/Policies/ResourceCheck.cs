namespace Strongroom.Aws.Policies;

/// <summary>Checks the form of one resource in a new policy. Each method returns the fault, or null.</summary>
internal static class ResourceCheck
{
    public const string UseKeyIdHint = "Write the ARN with the key's id, or use a condition on kms:ResourceAliases";

    private const string Form = "arn:PARTITION:SERVICE:REGION:ACCOUNT:RESOURCE";

    private static readonly string[] KeyForms = ["key/%%%%%%%%-%%%%-%%%%-%%%%-%%%%%%%%%%%%", "key/mrk-" + new string('%', 32)];

    private static readonly string[] IamTypes =
    [
        "user/",
        "role/",
        "group/",
        "policy/",
        "oidc-provider/",
        "root",
        "access-report/",
        "assumed-role/",
        "delegation-request/",
        "federated-user/",
        "instance-profile/",
        "mfa/",
        "report/",
        "saml-provider/",
        "server-certificate/",
        "sms-mfa/",
        "u2f/",
    ];

    public static bool IsNotArn(string resource) => resource != "*" && !resource.StartsWith("arn:", StringComparison.Ordinal);

    /// <summary>Returns why AWS would refuse this resource of a policy, or null if it is well-formed.</summary>
    public static string? FindMalformed(string resource)
    {
        if (IsNotArn(resource))
        {
            return $"Resource {resource} must be in ARN format or \"*\"";
        }

        var parts = Wildcards.ArnParts(resource); // arn:partition:service:region:account:path
        if (parts.Take(5).Any(Wildcards.HasVariables))
        {
            return $"Resource {resource} can have variables only after its fifth colon. To compare accounts, use a condition on aws:ResourceAccount";
        }

        if (parts is [_, var partition, ..] && !CanBeginWith(partition, "aws"))
        {
            return $"Partition \"{partition}\" is not valid for resource {resource}. Write {Form}";
        }

        if (parts is [_, _, "iam" or "sts", var region, ..] && LiteralPrefix(region) is not "")
        {
            return $"IAM resource {resource} cannot contain region information. Write two colons before the account";
        }

        var lacksService = parts is [_, _, "", ..];
        var hasTooFewParts = parts.Length < 6 && !CanSpanColons(resource);
        if (lacksService || hasTooFewParts)
        {
            return $"Resource {resource} lacks a part. Write {Form}";
        }

        if (parts is [_, _, "iam", _, _, var path] && !IamTypes.Any(type => CanBeginWith(path, type)))
        {
            return $"IAM resource {resource} has an unknown type. Begin its last part with user/, role/, group/, policy/ or oidc-provider/";
        }

        return null;
    }

    /// <summary>Finds an ARN that is meant for this server, but that none of its resources can have.</summary>
    public static string? FindUnmatchable(string resource) =>
        Wildcards.ArnParts(resource) switch
        {
            [_, _, "kms" or "cloudhsm", "", ..] => $"{resource} matches nothing, because it has no region. Write * for all regions",
            [_, _, "kms" or "cloudhsm" or "iam", _, var account, _] when !CanBeAccount(account) =>
                $"{resource} matches nothing, because an account has 12 digits. Write * for all accounts",
            [_, _, var service, ..] when service.Any(char.IsUpper) => $"{resource} matches nothing. Write its service in lower case",
            [_, _, var service, ..] => ServiceNames.FindTypo(service),
            _ => null,
        };

    public static string? FindWrongKeyId(string resource)
    {
        if (Wildcards.ArnParts(resource) is not [_, _, "kms", _, _, var name] || !name.StartsWith("key/", StringComparison.Ordinal))
        {
            return null;
        }

        var canBeKeyId = Array.Exists(KeyForms, form => ValueForm.CanMatch(form, name, hasWildcards: true));
        return canBeKeyId ? null : $"{resource} matches nothing, because no key can have this id. {UseKeyIdHint}";
    }

    // Returns the text before the first wildcard or variable.
    private static string LiteralPrefix(string pattern) => pattern.Split('*', '?', '$')[0];

    // Whether the pattern can match a text that begins like this. Both "user/a" and "us*" can begin with "user/".
    private static bool CanBeginWith(string pattern, string beginning)
    {
        var prefix = LiteralPrefix(pattern);
        var hasWildcard = prefix != pattern;
        return pattern.StartsWith(beginning, StringComparison.Ordinal) || (hasWildcard && beginning.StartsWith(prefix, StringComparison.Ordinal));
    }

    // A * can stand for the missing colons only if it comes before the resource's type.
    private static bool CanSpanColons(string pattern) => pattern.Split('/')[0].Contains('*', StringComparison.Ordinal);

    private static bool CanBeAccount(string pattern) =>
        pattern == "aws"
        || pattern.Contains('*', StringComparison.Ordinal)
        || (pattern.Length == 12 && pattern.All(letter => char.IsAsciiDigit(letter) || letter == '?'));
}
