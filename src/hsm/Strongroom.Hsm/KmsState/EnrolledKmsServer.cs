namespace Strongroom.Hsm.KmsState;

/// <summary>A KMS server that an admin has enrolled. It may use key tokens in this cluster, and nothing else.</summary>
/// <param name="Name">The name that the admin has chosen.</param>
/// <param name="Key">The instance key that the server must prove on each connection.</param>
public sealed record EnrolledKmsServer(string Name, InstanceKey Key)
{
    /// <summary>The key that will replace <see cref="Key"/>. Both are valid until the server confirms this one.</summary>
    public InstanceKey? NextKey { get; init; }

    /// <summary>When the last rotation of its identity began; null if there was none.</summary>
    public DateTimeOffset? Rotated { get; init; }
}
