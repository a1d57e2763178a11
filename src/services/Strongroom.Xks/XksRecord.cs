using System.Text.Json.Serialization;
using Strongroom.Aws.Records;

namespace Strongroom.Xks;

/// <summary>The settings of this machine's external key store proxy. They are encrypted in their file. Key stores belong to all machines.</summary>
/// <param name="Listens">IP address and port</param>
/// <param name="Certificate">PEM file of the server's certificate and the intermediate certificates</param>
/// <param name="CertificateKey">PEM file of its private key</param>
/// <param name="User">the crypto-user whose keys can be used</param>
public sealed record XksRecord(int Format, string Cluster, string Listens, string Certificate, string CertificateKey, string User, string Password)
{
    /// <summary>The format that this version writes. Newer formats are refused.</summary>
    public const int CurrentFormat = 1;

    /// <summary>PEM file of the CA for client certificates; null if clients need none.</summary>
    public string? ClientAuthority { get; init; }

    /// <summary>The name (CN) that a client certificate must have; null for any name.</summary>
    public string? ClientName { get; init; }

    /// <summary>When an admin last enabled the proxy. A new time lets it retry a password that was refused.</summary>
    public DateTimeOffset? Said { get; init; }

    // By default, a record prints all its members, but the password must not be in a log.
    public override string ToString() => $"{Listens} for {Cluster}";
}

/// <summary>One key store, with the keys that it can use.</summary>
/// <param name="Path">the path in requests of AWS: [/PREFIX]/kms/xks/v1</param>
/// <param name="Credentials">all of them are valid, so that they can be replaced without an interruption</param>
/// <param name="Keys">labels of AES-256 keys</param>
/// <param name="Principals">ARNs of callers of AWS KMS that may use the keys; * at the end matches any rest; empty: all callers</param>
/// <param name="Machine">the machine at which it was added. In release 0.1, several machines could have different key stores at one path</param>
public sealed record XksStore(string Path, XksCredential[] Credentials, string[] Keys, string[] Principals, string Machine = "")
{
    public static RecordKind<XksStore> Kind { get; } = new("xks-stores", XksJson.Default.XksStore, store => store.Machine + store.Path);
}

/// <summary>The credentials with which requests are signed.</summary>
/// <param name="AccessKeyId">20 characters</param>
/// <param name="Secret">43 characters</param>
public sealed record XksCredential(string AccessKeyId, string Secret, DateTimeOffset Created)
{
    public override string ToString() => AccessKeyId;
}

[JsonSerializable(typeof(XksRecord))]
[JsonSerializable(typeof(XksStore))]
internal sealed partial class XksJson : JsonSerializerContext;
