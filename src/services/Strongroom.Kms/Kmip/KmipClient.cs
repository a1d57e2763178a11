namespace Strongroom.Kms.Kmip;

/// <summary>A program that connects with KMIP, as it is stored. Its certificates are credentials of an IAM user.</summary>
/// <param name="UserId">AIDA…, so that a later user with the same name does not get the client.</param>
/// <param name="Scope">The client sees only the objects of this scope.</param>
/// <param name="Key">The id of the KMS key that encrypts new objects. All clients of a scope have the same one, unless they are older than 0.8.0.</param>
public sealed record KmipClient(
    string Account,
    string Region,
    string Name,
    string UserId,
    string UserArn,
    string Scope,
    string Key,
    KmipCertificate[] Certificates
)
{
    public int Format { get; init; } = RecordJson.Format;

    internal string Path => PathOf(Account, Region, Name);

    internal KmipScope FullScope => new(Account, Region, Scope);

    internal string UserName => UserArn[(UserArn.LastIndexOf('/') + 1)..];

    internal static string PathOf(string account, string region, string name) => $"kmip-clients/{account}/{region}/{name}";

    internal bool HasUser(AwsCall call) => call.Rights.FindUser(Account, UserName)?.Id == UserId;

    internal KmipCertificate? Certificate(string fingerprint) => Array.Find(Certificates, one => one.Fingerprint == fingerprint);
}

/// <param name="Fingerprint">SHA-256 of the certificate, in hexadecimal digits.</param>
/// <param name="LastUsed">Up to an hour too early. Null if no use is known.</param>
public sealed record KmipCertificate(string Fingerprint, DateTimeOffset NotAfter, DateTimeOffset? LastUsed = null);
