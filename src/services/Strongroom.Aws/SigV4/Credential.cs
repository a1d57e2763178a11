namespace Strongroom.Aws.SigV4;

/// <summary>The secret of an access key or session, and its owner.</summary>
/// <param name="AccessKeyId">The user's access key. For a session, the access key that began it.</param>
internal sealed record Credential(string AccessKeyId, string Secret, Caller Caller, bool IsSession)
{
    // The default implementation would print all members, and the secret must not appear in a log.
    public override string ToString() => Caller.Arn;
}
