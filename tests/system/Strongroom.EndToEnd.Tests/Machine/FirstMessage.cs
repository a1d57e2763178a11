namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>The message that quickstart encrypts under a KMS key.</summary>
internal static class FirstMessage
{
    private const string Script = """
        . "$DIR/env"
        no_proxy=${AWS_ENDPOINT_URL#https://}; export https_proxy=http://127.0.0.1:1 no_proxy=${no_proxy%:*} AWS_EC2_METADATA_DISABLED=true
        aws kms decrypt --ciphertext-blob "fileb://$MADE/message.encrypted" --query Plaintext --output text | base64 -d | cmp - "$MADE/message.txt"
        """;

    /// <summary>Requires that a deployment's KMS decrypts the message.</summary>
    /// <param name="dir">the deployment whose env the shell sources</param>
    /// <param name="madeIn">the deployment whose quickstart encrypted the message</param>
    public static void MustOpen(string dir, string madeIn) =>
        Programs
            .Run(
                "bash",
                ["-e", "-o", "pipefail", "-c", Script],
                new Dictionary<string, string>
                {
                    ["DIR"] = dir,
                    ["MADE"] = Path.Combine(madeIn, "customer", "first-encryption"),
                    ["PATH"] = "/usr/bin:/bin",
                }
            )
            .MustSucceed();
}
