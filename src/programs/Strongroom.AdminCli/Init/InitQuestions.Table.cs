using System.Net;
using System.Text.RegularExpressions;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Init;

/// <summary>All questions of <c>strongroom init</c>, in the order in which they are asked.</summary>
internal static partial class InitQuestions
{
    public static IReadOnlyList<InitQuestion> All { get; } =
    [
        new(
            "organisation",
            "The certificates of the identity CAs and of your CA name your organisation.",
            "Name of your organisation",
            answers => answers.Organisation,
            (answers, text) => answers with { Organisation = text }
        )
        {
            FindFault = text => text.Length <= 60 ? null : "A name has at most 60 characters.",
        },
        new(
            "ceremony",
            "Two identity CAs certify every HSM. Keep them on a removable medium: anyone who has them can certify an HSM as one of yours.",
            "Folder for the identity CAs",
            answers => answers.Ceremony,
            (answers, text) => answers with { Ceremony = text }
        )
        {
            Default = _ => "/media/vault/roots",
        },
        new(
            "ca",
            "Your CA signs the cluster's certificate, by which applications recognise the cluster. You can create the CA here, or have a CA on another machine sign a request.",
            "Folder for the CA, or 'elsewhere'",
            answers => answers.Ca,
            (answers, text) => answers with { Ca = text }
        )
        {
            Default = answers => Beside(answers, "ca"),
        },
        new(
            "mode",
            "FIPS allows only approved algorithms. You can't change a cluster's mode later.",
            "Mode",
            answers => answers.Mode,
            (answers, text) => answers with { Mode = text }
        )
        {
            Default = _ => "NON_FIPS",
            Choices = ["NON_FIPS", "FIPS"],
        },
        new(
            "fips_module",
            "With OpenSSL's FIPS provider, that module computes the algorithms, and the cluster refuses HSMs that have none. docs/security/fips.md says how to install it.",
            "Path of fips.so, or 'none'",
            answers => answers.FipsModule,
            (answers, text) => answers with { FipsModule = text }
        )
        {
            Applies = answers => answers.Mode == "FIPS",
            IsOptional = true,
            Default = _ => InitAnswers.None,
            FindFault = text => text == InitAnswers.None ? null : FileFault(text),
            InputFile = text => text == InitAnswers.None ? null : text,
        },
        new(
            "fips_config",
            "`openssl fipsinstall` writes the module's checksum into a file.",
            "Path of that file",
            answers => answers.FipsConfig,
            (answers, text) => answers with { FipsConfig = text }
        )
        {
            Applies = answers => answers.FipsModule is not (null or InitAnswers.None),
            FindFault = FileFault,
            InputFile = text => text,
        },
        new(
            "root_of_trust",
            "An HSM is sealed after each start. With a passphrase a person unseals it, with shares several people, with tpm2 the TPM of this machine, with pkcs11 a device, with kms another KMS. A copy of the disk is then useless, unless its thief can reach that device or KMS. With a file it unseals itself, and anyone who copies the disk has the keys.",
            "What unseals the HSMs",
            answers => answers.RootOfTrust,
            (answers, text) => answers with { RootOfTrust = text }
        )
        {
            Default = _ => "passphrase",
            Choices = [.. RootsOfTrust.All.OrderBy(name => name == RootsOfTrust.InFile)],
        },
        new(
            "external_key",
            "The key must already exist in the device or in the other KMS: docs/operate/external-keys.md.",
            "PKCS#11 URI or ARN of the key",
            answers => answers.ExternalKey,
            (answers, text) => answers with { ExternalKey = text }
        )
        {
            Applies = answers => RootsOfTrust.IsExternal(answers.RootOfTrust),
            FindFault = RootOfTrustOptions.FindPinError,
        },
        new(
            "external_key_env",
            "A file with lines NAME=VALUE contains the variables of the device's module, or the KMS's endpoint and access key.",
            $"File with the key's variables, or '{InitAnswers.None}'",
            answers => answers.ExternalKeyEnv,
            (answers, text) => answers with { ExternalKeyEnv = text }
        )
        {
            Applies = answers => RootsOfTrust.IsExternal(answers.RootOfTrust),
            FindFault = text => text == InitAnswers.None ? null : FileFault(text),
            InputFile = text => text == InitAnswers.None ? null : text,
        },
        new(
            "share_set",
            "The shares unseal the HSMs, or replace a TPM or external key that has failed. They also open the backups. Create them first with `strongroom shares create`.",
            "Folder with share-set.json",
            answers => answers.ShareSet,
            (answers, text) => answers with { ShareSet = text }
        )
        {
            Applies = answers => answers.RootOfTrust is not ("passphrase" or "file"),
            InputFile = RootOfTrustFiles.ResolveSetFile,
        },
        new(
            "hsms",
            "Each HSM serves on an address of this machine. An address that is 'local' can be reached from this machine only. With two HSMs, applications keep working while one is upgraded or has failed.",
            "An address for each HSM, separated by spaces",
            answers => Words(answers.Hsms),
            (answers, text) => answers with { Hsms = [text] }
        )
        {
            Default = answers => answers.Machine is null ? $"{InitAnswers.Local} {InitAnswers.Local}" : null,
            FindFault = HsmsFault,
        },
        new(
            "admins",
            "With three admins, two can approve a change while one is away, and no single admin can make a change. The first admin is called 'admin'.",
            "All admins, separated by spaces",
            answers => Words(answers.Admins),
            (answers, text) => answers with { Admins = [text] }
        )
        {
            Default = _ => $"{InitAnswers.FirstAdmin} alice bob",
            FindFault = text => NameFault(text) ?? AdminsFault(text),
        },
        new(
            "admin_keys",
            "Admins sign their approvals, each with a key of their own. Existing keys in the folder (NAME.key) are used, and missing ones are generated.",
            "Folder for the admins' keys",
            answers => answers.AdminKeys,
            (answers, text) => answers with { AdminKeys = text }
        )
        {
            Default = answers => Beside(answers, "admins"),
        },
        new(
            "applications",
            "Each application gets a user of its own, so that it sees only its own keys and can be locked out separately.",
            "Applications, separated by spaces, or 'none'",
            answers => answers.Applications is { Length: 0 } ? InitAnswers.None : Words(answers.Applications),
            (answers, text) => answers with { Applications = [text] }
        )
        {
            Default = _ => "app",
            FindFault = text => text == InitAnswers.None ? null : NameFault(text),
        },
        new(
            "kms",
            "The KMS serves AWS's clients, such as the AWS CLI and SDKs, with keys that are made in this cluster.",
            "Address of the KMS, 'local', or 'none' for no KMS",
            answers => answers.Kms,
            (answers, text) => answers with { Kms = text }
        )
        {
            Default = answers => answers is { Machine: not null, Hsms: [var address, ..] } ? address : InitAnswers.Local,
            FindFault = text => text == InitAnswers.None || IsAddress(text) ? null : $"{text} is neither an IP address nor 'local' or 'none'.",
        },
        new(
            "backups",
            "The cluster is backed up every 24 hours. Backups on this machine are lost if the machine is lost, so name a folder on another disk or machine, or a bucket in S3 (s3://BUCKET/PREFIX).",
            "Folder or S3 bucket for the backups, or 'none'",
            answers => answers.Backups,
            (answers, text) => answers with { Backups = text }
        )
        {
            FindFault = text =>
                text == InitAnswers.None || text.StartsWith("s3://", StringComparison.Ordinal) || Directory.Exists(text) ? null : $"There is no folder {text}.",
        },
        new(
            "s3_credentials",
            "The S3 server needs an access key, in a file in the format of ~/.aws/credentials.",
            "File with the access key for S3",
            answers => answers.S3Credentials,
            (answers, text) => answers with { S3Credentials = text }
        )
        {
            Applies = IsS3,
            FindFault = text => File.Exists(text) ? null : $"There is no file {text}.",
            InputFile = text => text,
        },
        new(
            "s3_endpoint",
            "An S3 server that is not Amazon's has a URL of its own.",
            "URL of the S3 server, or 'amazon'",
            answers => answers.S3Endpoint,
            (answers, text) => answers with { S3Endpoint = text }
        )
        {
            Applies = IsS3,
            Default = _ => InitAnswers.AmazonS3,
        },
        Offer(
            "wrap_with_trusted",
            "An attacker in an application can export its keys. With yes, the HSMs refuse to wrap a sensitive key, unless admins trust the wrapping key. Admins can change this later.",
            "Let only trusted keys wrap sensitive keys",
            answers => answers.WrapWithTrusted,
            (answers, on) => answers with { WrapWithTrusted = on }
        ),
        Offer(
            "approve_rights",
            "The operator of a machine can create an access key for any user of the KMS. With yes, new access keys, tokens and IAM rights are refused until admins approve them. Admins can change this later.",
            "Require approvals for new credentials and rights",
            answers => answers.ApproveRights,
            (answers, on) => answers with { ApproveRights = on }
        ) with
        {
            Applies = answers => answers.Kms != InitAnswers.None,
        },
        Offer(
            "named_approvals",
            "CloudHSM's quorum tokens don't say which change they permit. With yes, the HSMs refuse the admins' tokens of cloudhsm-cli, and refuse to delete a key that has a quorum without approvals. Admins can change this later.",
            "Accept only approvals that name their act",
            answers => answers.NamedApprovals,
            (answers, on) => answers with { NamedApprovals = on }
        ),
    ];

    private static InitQuestion Offer(string member, string why, string prompt, Func<InitAnswers, bool?> read, Func<InitAnswers, bool, InitAnswers> write) =>
        new(
            member,
            why,
            prompt,
            answers =>
                read(answers) switch
                {
                    true => "yes",
                    false => "no",
                    null => null,
                },
            (answers, text) => write(answers, text == "yes")
        )
        {
            IsOptional = true,
            Choices = ["yes", "no"],
            Default = _ => "yes",
        };

    private static bool IsS3(InitAnswers answers) => answers.Backups?.StartsWith("s3://", StringComparison.Ordinal) == true;

    private static bool IsAddress(string text) => text == InitAnswers.Local || IPAddress.TryParse(text, out _);

    private static string? FileFault(string text) => File.Exists(text) ? null : $"{text} is not a file.";

    private static string Beside(InitAnswers answers, string name) => Path.Combine(Path.GetDirectoryName(answers.Ceremony) ?? "/", name);

    private static string? Words(string[]? words) => words is null ? null : string.Join(' ', words);

    private static string[] Split(string text) => text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    public static string? NameFault(string text)
    {
        if (Split(text) is not { Length: > 0 } names)
        {
            return "Type at least one name.";
        }

        if (names.FirstOrDefault(name => !UserName().IsMatch(name)) is { } invalidName)
        {
            return $"{invalidName} can't be a user's name: it has up to 31 lower-case letters, digits and underscores.";
        }

        return names.Distinct().Count() < names.Length ? "Each name can be used once." : null;
    }

    [GeneratedRegex(@"\A[a-z0-9_]{1,31}\z")]
    private static partial Regex UserName();

    private static string? HsmsFault(string text)
    {
        if (Split(text) is not { Length: >= 1 and <= ClusterLimits.MaxHsms } addresses)
        {
            return $"A cluster has 1 to {ClusterLimits.MaxHsms} HSMs.";
        }

        var invalid = addresses.FirstOrDefault(address => !IsAddress(address));
        return invalid is null ? null : $"{invalid} is neither an IP address nor '{InitAnswers.Local}'.";
    }

    private static string? AdminsFault(string text)
    {
        if (!Split(text).Contains(InitAnswers.FirstAdmin))
        {
            return "One of them is 'admin', whom every new cluster has.";
        }

        return Split(text).Length < 3 ? "There must be at least three, so that two can approve while one is away." : null;
    }
}
