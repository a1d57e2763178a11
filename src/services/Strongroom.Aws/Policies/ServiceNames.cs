namespace Strongroom.Aws.Policies;

/// <summary>Finds misspelt names of this server's services. Other names are accepted, because one policy often serves here and in AWS.</summary>
internal static class ServiceNames
{
    private static readonly string[] OwnServices = ["kms", "kmip", "iam", "sts", "cloudhsm", "cloudtrail", "strongroom", "aws"];

    // AWS's services whose names resemble one of those.
    private static readonly string[] SimilarAwsServices = ["aps", "dms", "fms", "oam", "ram", "ses", "sms", "sns", "sqs", "ts", "wam"];

    /// <summary>Describes a misspelt service and names the nearest one. Null if it is not misspelt.</summary>
    /// <param name="name">A service, or an action or condition key that begins with one.</param>
    public static string? FindTypo(string name)
    {
        var service = string.Concat(name.Split(':')[0].Select(char.ToLowerInvariant));
        if (OwnServices.Contains(service) || SimilarAwsServices.Contains(service) || service.AsSpan().ContainsAny("*?$./"))
        {
            return null;
        }

        var meant = service switch
        {
            "hsm" => "cloudhsm",
            "awskms" or "aws-kms" => "kms",
            _ => Files.Spelling.Nearest(service, OwnServices),
        };
        return meant is null ? null : $"there is no service {service}. The nearest service is {meant}";
    }
}
