using Strongroom.Aws.Identities;

namespace Strongroom.Deployment.Clients.Credentials;

/// <summary>The IAM user of an application. It may use the KMS keys alias/NAME and alias/NAME/*.</summary>
internal static class ApplicationPolicy
{
    public const string Name = "own-keys";

    private const string KemActions = ", \"kms:Encapsulate\", \"kms:Decapsulate\"";

    public static User? FindUser(IdentityRecord record, string name) =>
        Array.Find(record.Users, user => user.Account == record.Accounts[0] && user.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    public static IdentityRecord WithUser(IdentityRecord record, string name, DateTimeOffset now)
    {
        record = record.WithUser(record.Accounts[0], name, now);
        return record.WithPolicy(FindUser(record, name)!, new UserPolicy(Name, BuildPolicy(name)));
    }

    /// <summary>Replaces the policy that releases up to 0.10 wrote, which lacks the operations of ML-KEM keys. An edited policy stays.</summary>
    public static IdentityRecord WithPresentPolicy(IdentityRecord record, User user)
    {
        var present = BuildPolicy(user.Name);
        var former = new UserPolicy(Name, present.Replace(KemActions, "", StringComparison.Ordinal));
        return user.Policies.Contains(former) ? record.WithPolicy(user, new UserPolicy(Name, present)) : record;
    }

    // The application can't change aliases, so it can't extend its own access.
    // The name needs no escaping, because it has no character that is special in JSON or StringLike.
    private static string BuildPolicy(string name) =>
        $$"""
            {
              "Version": "2012-10-17",
              "Statement": [{
                "Effect": "Allow",
                "Action": ["kms:DescribeKey", "kms:GetPublicKey", "kms:Encrypt", "kms:Decrypt", "kms:ReEncrypt*", "kms:GenerateDataKey*",
                  "kms:Sign", "kms:Verify", "kms:GenerateMac", "kms:VerifyMac", "kms:DeriveSharedSecret"{{KemActions}}],
                "Resource": "*",
                "Condition": { "ForAnyValue:StringLike": { "kms:ResourceAliases": ["alias/{{name}}", "alias/{{name}}/*"] } }
              }]
            }
            """;
}
