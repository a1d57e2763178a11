using System.Text.Json.Nodes;

namespace Strongroom.Aws.Policies;

/// <summary>The policy of a key that is created without one. It leaves access to the policies of the account's users.</summary>
public static class DefaultKeyPolicy
{
    public static string Create(string account, string region) =>
        new JsonObject
        {
            ["Version"] = "2012-10-17",
            ["Id"] = "key-default-1",
            ["Statement"] = new JsonArray(
                new JsonObject
                {
                    ["Sid"] = "Enable IAM User Permissions",
                    ["Effect"] = "Allow",
                    ["Principal"] = new JsonObject { ["AWS"] = Partitions.ToShown($"arn:aws:iam::{account}:root", region) },
                    ["Action"] = "kms:*",
                    ["Resource"] = "*",
                }
            ),
        }.ToJsonString(new System.Text.Json.JsonSerializerOptions { WriteIndented = true });
}
