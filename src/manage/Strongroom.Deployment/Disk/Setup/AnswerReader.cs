using Strongroom.Deployment.Machines.Etcd.Configuration;
using static Strongroom.Deployment.Disk.Setup.InitAnswers;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>Decides what the answers of <c>strongroom init</c> mean, whether they were typed or come from a file.</summary>
public static class AnswerReader
{
    private const string S3Scheme = "s3://";

    private static readonly string[] Keywords = [None, Local, Elsewhere];

    /// <summary>Returns the answers with absolute paths, keywords in their usual case, and one name in each entry of a list.</summary>
    /// <param name="folder">Relative paths start here.</param>
    /// <exception cref="RefusalException">An answer is empty, or would become a file or a name that the user has not meant.</exception>
    public static InitAnswers Read(InitAnswers given, string folder)
    {
        var isBackupUrl = given.Backups?.Contains("://", StringComparison.Ordinal) == true;
        return given with
        {
            Organisation = ReadText("organisation", given.Organisation),
            Ceremony = Resolve("ceremony", given.Ceremony),
            CeremonyPassphraseFile = Resolve("ceremony_passphrase_file", given.CeremonyPassphraseFile),
            Ca = Resolve("ca", given.Ca, Elsewhere),
            Mode = ReadText("mode", given.Mode, "NON_FIPS", "FIPS"),
            FipsModule = Resolve("fips_module", given.FipsModule, None),
            FipsConfig = Resolve("fips_config", given.FipsConfig),
            RootOfTrust = ReadText("root_of_trust", given.RootOfTrust)?.ToLowerInvariant(),
            Tpm = ReadText("tpm", given.Tpm, None),
            ExternalKey = ReadText("external_key", given.ExternalKey, None),
            ExternalKeyEnv = Resolve("external_key_env", given.ExternalKeyEnv, None),
            ShareSet = Resolve("share_set", given.ShareSet),
            HsmPassphraseFile = Resolve("hsm_passphrase_file", given.HsmPassphraseFile),
            Hsms = ReadList("hsms", given.Hsms, Local),
            Admins = ReadList("admins", given.Admins),
            AdminKeys = Resolve("admin_keys", given.AdminKeys),
            PasswordFiles = given.PasswordFiles.ToDictionary(file => file.Key, file => Resolve($"password_files.{file.Key}", file.Value ?? "")!),
            Applications = ReadApplications(given.Applications),
            Kms = ReadText("kms", given.Kms, Local, None),
            Backups = isBackupUrl ? ReadUrl(given.Backups!.Trim()) : Resolve("backups", given.Backups, None),
            S3Credentials = Resolve("s3_credentials", given.S3Credentials),
            S3Endpoint = ReadText("s3_endpoint", given.S3Endpoint, AmazonS3),
            S3Ca = Resolve("s3_ca", given.S3Ca),
            S3Region = ReadText("s3_region", given.S3Region)!,
            Etcd = given.Etcd is null ? null : ResolveEtcd(given.Etcd),
            Machine = ReadText("machine", given.Machine),
            Name = ReadText("name", given.Name),
        };

        string? Resolve(string member, string? answer, params string[] keywords) => ReadPath(member, answer, keywords, folder);

        EtcdAccess ResolveEtcd(EtcdAccess etcd) =>
            EtcdAccess.Check(etcd.Endpoints, Resolve("etcd.ca", etcd.Ca)!, Resolve("etcd.certificate", etcd.Certificate)!, Resolve("etcd.key", etcd.Key)!);
    }

    // An empty answer usually comes from a template with an unset variable.
    private static string? ReadText(string member, string? answer, params string[] keywords)
    {
        var text = answer?.Trim();
        if (text is "")
        {
            throw new RefusalException($"The answer \"{member}\" is empty. Give it a value.");
        }

        return Array.Find(keywords, keyword => keyword.Equals(text, StringComparison.OrdinalIgnoreCase)) ?? text;
    }

    private static string? ReadPath(string member, string? answer, string[] keywords, string folder)
    {
        var text = ReadText(member, answer, Keywords);
        if (text is null || keywords.Contains(text))
        {
            return text;
        }

        if (Keywords.Contains(text))
        {
            throw new RefusalException($"The answer \"{member}\" can't be '{text}'. It must be a path. For a file or folder of that name, write ./{text}.");
        }

        // `init` can run as the service's user, whose home folder and variables are not those of the person who answers.
        if (text[0] is '~' or '$')
        {
            throw new RefusalException($"The answer \"{member}\" begins with {text[0]}, which only a shell replaces. Write the full path.");
        }

        return Path.GetFullPath(text, folder);
    }

    private static string ReadUrl(string url) => url.StartsWith(S3Scheme, StringComparison.OrdinalIgnoreCase) ? S3Scheme + url[S3Scheme.Length..] : url;

    private static string[]? ReadList(string member, string[]? entries, params string[] keywords)
    {
        return entries?.SelectMany(Split).Select(word => ReadText(member, word, keywords)!).ToArray();

        // An entry without a word stays in the list, so that it is refused as empty.
        static string[] Split(string? entry) => entry?.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries) is [_, ..] words ? words : [""];
    }

    private static string[]? ReadApplications(string[]? entries)
    {
        var names = ReadList("applications", entries, None);
        if (names is [_, _, ..] && names.Contains(None))
        {
            throw new RefusalException($"The answer \"applications\" has both '{None}' and names. Remove one of them.");
        }

        return names is [None] ? [] : names;
    }
}
