namespace Strongroom.Audit.Exports;

/// <summary>The type of a log entry in AWS's format. It decides which additional fields the entry has.</summary>
public enum AwsLogType
{
    Minimal = 0,
    Key = 1,
    User = 2,

    /// <summary>Our addition: the use of a key, which AWS does not log.</summary>
    Use = 0x80,
}

/// <summary>AWS's name and number for an operation in its audit log.</summary>
/// <param name="Name">CN_… if AWS has the operation, SR_… if it is our own.</param>
/// <param name="Number">AWS's number if it is published. Otherwise our own: 0x8000 plus the number of the
/// <see cref="AuditOperation"/>.</param>
/// <param name="IsCertificate">Whether the command type is CN_CERT_AUTH_CMD (0x9) instead of CN_MGMT_CMD (0x0).</param>
public readonly record struct AwsOpcode(string Name, int Number, AwsLogType LogType, bool IsCertificate = false);
