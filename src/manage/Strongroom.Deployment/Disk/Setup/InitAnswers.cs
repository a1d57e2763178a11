using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>
/// The answers to the questions of <c>strongroom init</c>, typed on a terminal or read from a file. DIR/init.json stores them, so that an interrupted run can
/// be continued. The answers contain the names of files with secrets, but no secrets.
/// </summary>
public sealed record InitAnswers
{
    /// <summary>The answer for an address that only this machine can reach.</summary>
    public const string Local = "local";

    /// <summary>The answer for a part that is not wanted, such as the KMS.</summary>
    public const string None = "none";

    /// <summary>The answer if a CA on another machine signs the cluster's certificate.</summary>
    public const string Elsewhere = "elsewhere";

    /// <summary>The answer for Amazon's own S3 server.</summary>
    public const string AmazonS3 = "amazon";

    /// <summary>The name of the first admin of every new cluster.</summary>
    public const string FirstAdmin = "admin";

    public string? Organisation { get; init; }

    /// <summary>The folder of the two identity CAs. They are created if they do not exist.</summary>
    public string? Ceremony { get; init; }

    /// <summary>A file with the passphrase of the identity CAs and the cluster's CA. Null: the user is asked for it.</summary>
    public string? CeremonyPassphraseFile { get; init; }

    /// <summary>The folder of the customer's CA, or <see cref="Elsewhere"/>.</summary>
    public string? Ca { get; init; }

    public string? Mode { get; init; }

    /// <summary>The fips.so of this machine, or <see cref="None"/>. With a module, the cluster requires a FIPS provider.</summary>
    public string? FipsModule { get; init; }

    /// <summary>The file that <c>openssl fipsinstall</c> wrote for <see cref="FipsModule"/>.</summary>
    public string? FipsConfig { get; init; }

    public string? RootOfTrust { get; init; }

    /// <summary>The TPM, if it is not device:/dev/tpmrm0.</summary>
    public string? Tpm { get; init; }

    /// <summary>The PKCS#11 URI or the ARN, if the root of trust is an external key.</summary>
    public string? ExternalKey { get; init; }

    /// <summary>The file with the variables of <see cref="ExternalKey"/>, or <see cref="None"/>.</summary>
    public string? ExternalKeyEnv { get; init; }

    /// <summary>The folder with share-set.json, if the root of trust has shares.</summary>
    public string? ShareSet { get; init; }

    /// <summary>A file with the passphrase of the HSMs, or with enough shares. Null: the HSM's program asks for it.</summary>
    public string? HsmPassphraseFile { get; init; }

    /// <summary>The IP address of each HSM, or <see cref="Local"/>.</summary>
    public string[]? Hsms { get; init; }

    /// <summary>The names of all admins, including <see cref="FirstAdmin"/>.</summary>
    public string[]? Admins { get; init; }

    /// <summary>The folder of the keys with which the admins sign approvals. Missing keys (NAME.key) are created.</summary>
    public string? AdminKeys { get; init; }

    /// <summary>Files with the admins' passwords in their first line, by the admin's name. Admins without a file are asked for their password.</summary>
    public Dictionary<string, string> PasswordFiles { get; set; } = [];

    /// <summary>How many admins must approve changes of users or of the cluster.</summary>
    public int Approvals { get; set; } = 2;

    /// <summary>The cluster's setting approve-rights. Null: on, unless the root of trust is a file.</summary>
    public bool? ApproveRights { get; init; }

    /// <summary>The cluster's setting wrap-with-trusted. Null: on, unless the root of trust is a file.</summary>
    public bool? WrapWithTrusted { get; init; }

    /// <summary>The cluster's setting named-approvals. Null: on, unless the root of trust is a file.</summary>
    public bool? NamedApprovals { get; init; }

    /// <summary>The names of applications. Each application gets a crypto user. Empty: none.</summary>
    public string[]? Applications { get; init; }

    /// <summary>Where AWS clients reach the KMS: an IP address, <see cref="Local"/> or <see cref="None"/>.</summary>
    public string? Kms { get; init; }

    /// <summary>Where copies of the daily backups are stored: a folder, s3://BUCKET/PREFIX, or <see cref="None"/>.</summary>
    public string? Backups { get; init; }

    public string? S3Credentials { get; init; }

    public string? S3Endpoint { get; init; }

    /// <summary>A file with the CAs of the S3 server. Null: those of this machine.</summary>
    public string? S3Ca { get; init; }

    public string S3Region { get; set; } = "us-east-1";

    /// <summary>The etcd for the cluster's records. Null: the records are stored in DIR.</summary>
    public EtcdAccess? Etcd { get; init; }

    /// <summary>The name of this machine, if Strongroom runs a member of etcd on each machine. Otherwise null.</summary>
    public string? Machine { get; init; }

    /// <summary>The DNS name or IP address of a load balancer for the KMS. Null if there is none.</summary>
    public string? Name { get; init; }

    /// <summary>Reads a file of answers. Its paths are relative to its folder.</summary>
    /// <exception cref="RefusalException">The file is not valid. The message says where.</exception>
    public static InitAnswers Read(string path)
    {
        try
        {
            var answers = SavedJson.Read(path, InitJson.Default.InitAnswers) ?? throw new RefusalException($"{path} has no answers.");
            return AnswerReader.Read(answers, Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
        catch (JsonException error)
        {
            throw new RefusalException($"{path}, {error.Message}.", "docs/start/production.md has an example.");
        }
    }

    /// <summary>Checks the KMS's host name. Call this before storing the answers, because later runs reuse it.</summary>
    public void RequireValidName()
    {
        if (Name is not null && (Kms == None || Uri.CheckHostName(Name) == UriHostNameType.Unknown))
        {
            throw new RefusalException($"'{Name}' can't be the name of the KMS: it must be a DNS name or an IP address, and there must be a KMS.");
        }
    }

    public static string FileOf(Layout layout) => Path.Combine(layout.Root, "init.json");

    public static bool AreStored(Layout layout) => File.Exists(FileOf(layout));

    public static InitAnswers ReadStored(Layout layout) => AreStored(layout) ? Read(FileOf(layout)) : new();

    /// <summary>Returns the names of the users that a finished run has created. Call it before the stored answers are replaced.</summary>
    public static string[] FindCreatedUsers(Layout layout)
    {
        if (!File.Exists(layout.EnvironmentFile) || new Journal(layout).Find("init", cluster: "") is not null)
        {
            return [];
        }

        var earlier = ReadStored(layout);
        return [.. earlier.Admins ?? [], .. earlier.Applications ?? []];
    }

    public void Write(string path) => PrivateFile.WriteJson(path, this, InitJson.Default.InitAnswers);
}

/// <summary>Reads the file strictly: a misspelt name is an error. Otherwise the default value would be used without notice.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    WriteIndented = true
)]
[JsonSerializable(typeof(InitAnswers))]
internal sealed partial class InitJson : JsonSerializerContext;
