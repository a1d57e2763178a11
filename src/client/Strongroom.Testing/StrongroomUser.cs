namespace Strongroom.Testing;

/// <summary>An IAM user with its access key.</summary>
public sealed class StrongroomUser
{
    internal StrongroomUser(string arn, string accessKeyId, string secretAccessKey)
    {
        Arn = arn;
        AccessKeyId = accessKeyId;
        SecretAccessKey = secretAccessKey;
    }

    /// <summary>The principal for key policies and grants.</summary>
    public string Arn { get; }

    public string AccessKeyId { get; }

    public string SecretAccessKey { get; }
}
