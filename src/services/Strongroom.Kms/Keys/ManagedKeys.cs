namespace Strongroom.Kms.Keys;

/// <summary>The keys of AWS's services, which do not exist here. Clients can find them, but not use them.</summary>
internal static class ManagedKeys
{
    public const string Prefix = "alias/aws/";

    /// <summary>The services, as named at the end of their aliases.</summary>
    public static IReadOnlyList<string> Services { get; } =
    [
        "acm",
        "backup",
        "codecommit",
        "dms",
        "dynamodb",
        "ebs",
        "elasticfilesystem",
        "es",
        "fsx",
        "glue",
        "kafka",
        "kinesis",
        "lambda",
        "lightsail",
        "rds",
        "redshift",
        "s3",
        "secretsmanager",
        "sns",
        "sqs",
        "ssm",
        "workspaces",
        "xray",
    ];

    public static void RequireCustomerKey(KeyRecord key)
    {
        if (key.Service is not null)
        {
            throw KmsErrors.ManagedByService(key.Arn);
        }
    }

    public static string AliasOf(string service) => Prefix + service;

    public static string Describe(string service) => $"Default key that protects my {service} data when no other key is defined";

    /// <summary>Returns the policy of a service's key. Keys from earlier releases keep the default policy, so their ciphertexts still open.</summary>
    public static string PolicyOf(string service, string account, string region) =>
        $$"""
            {
              "Version": "2012-10-17",
              "Id": "auto-{{service}}-1",
              "Statement": [
                {
                  "Sid": "Allow access through {{service}} for all principals in the account that are authorized to use {{service}}",
                  "Effect": "Allow",
                  "Principal": { "AWS": "*" },
                  "Action": ["kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*", "kms:CreateGrant", "kms:DescribeKey"],
                  "Resource": "*",
                  "Condition": { "StringEquals": { "kms:CallerAccount": "{{account}}", "kms:ViaService": "{{service}}.{{region}}.amazonaws.com" } }
                },
                {
                  "Sid": "Allow direct access to key metadata to the account",
                  "Effect": "Allow",
                  "Principal": { "AWS": "arn:{{Partitions.Of(region)}}:iam::{{account}}:root" },
                  "Action": ["kms:Describe*", "kms:Get*", "kms:List*", "kms:RevokeGrant"],
                  "Resource": "*"
                }
              ]
            }
            """;

    /// <summary>Returns the service whose alias a request names; null if it does not name such an alias.</summary>
    public static string? ServiceOf(string name)
    {
        var at = name.LastIndexOf(Prefix, StringComparison.Ordinal);
        var service = at >= 0 ? name[(at + Prefix.Length)..] : "";
        return Services.Contains(service) ? service : null;
    }
}
