using System.Security.Cryptography;
using System.Text.Json.Serialization.Metadata;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Setup.Pods;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>
/// The part of the ceremony's folder that the chart's script has copied into a pod's memory. After a step, the script fetches the files that the step has
/// written. .run lasts for one run of the script, and each step gets all of .run/notes.
/// </summary>
public sealed class CeremonyFolder(string root)
{
    public const string Roots = "vault/roots";
    public const string BackupKey = "vault/backups.key";
    public const string Plan = ".run/plan";

    internal const string Authority = "vault/ca";
    internal const string Shares = "vault/shares";
    internal const string Passphrase = "passphrase";
    internal const string Cluster = "cluster-id";
    internal const string Clients = "clients";
    internal const string EtcdAuthority = "etcd-ca.crt";
    internal const string EtcdAuthorityKey = "etcd-ca.key";

    /// <summary>Marks a folder whose CAs are unused as long as it has no <see cref="Cluster"/>. Older charts don't guarantee that.</summary>
    internal const string Prepared = "vault/prepared";

    /// <summary>Lists lost KMS servers until the keys that they knew are replaced. The cluster forgets them earlier, when they are withdrawn.</summary>
    internal const string LostServers = "vault/lost-kms-servers";

    internal const string Notes = ".run/notes/";
    internal const string Secrets = ".run/secrets";

    /// <summary>These files never leave the pod.</summary>
    internal const string Local = ".run/local/";

    private Dictionary<string, string> _hashesAtStart = [];

    /// <summary>The options that follow the action.</summary>
    public string[] Options => ReadLines(Notes + "arguments")[1..];

    public static ChartSettings ReadChart(string file) => SentFile.Parse(File.ReadAllBytes(file), file, PodJson.Default.ChartSettings);

    public string PathOf(string name) => Path.Combine(root, name);

    public bool Has(string name) => Path.Exists(PathOf(name));

    /// <summary>Begins a step. Returns the key for <see cref="TypedSecrets"/>, and deletes its file.</summary>
    public byte[] BeginStep()
    {
        if (!Has(".run/key"))
        {
            throw new RefusalException($"{root} has no files of a ceremony.", "Run the chart's script `ceremony`: docs/operate/helm.md");
        }

        var key = File.ReadAllBytes(PathOf(".run/key"));
        PrivateFile.Shred(PathOf(".run/key"));
        Write(".run/pid", $"{Environment.ProcessId}\n");
        File.Delete(PathOf(Secrets));
        _hashesAtStart = HashFiles();
        return key;
    }

    /// <summary>Writes the list of the files that this step has created or changed.</summary>
    public void WriteResults()
    {
        var changed = HashFiles().Except(_hashesAtStart).Select(file => file.Key);

        // Always list .run/pid, because an empty list means that the step has failed.
        Write(".run/results", string.Join('\n', changed.Append(".run/pid")) + "\n");
    }

    public CeremonyFacts ReadFacts()
    {
        var chart = ReadChart(PathOf(Notes + "ceremony.json"));
        var podReports = Enumerable.Range(0, chart.Replicas).Select(pod => Parse($"{Notes}pod-{pod}", PodJson.Default.PodReport));
        return new(
            ReadLines(Notes + "arguments")[0],
            [.. ReadLines(Notes + "admins").Distinct()],
            chart,
            InitAnswers.Read(PathOf(Notes + "answers.json")),
            [.. podReports],
            ReadLines(Notes + "files"),
            Read(Notes + Cluster)?.Trim()
        );
    }

    public void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!, PrivateFile.OwnerOnlyDirectory);
        PrivateFile.Write(PathOf(name), text);
    }

    internal static string KeyOf(string admin) => $"vault/admins/{admin}.key";

    internal static string ApplicationOf(int pod) => $"{Notes}application-{pod}";

    internal static string AdmissionOf(string hsm) => $"{Notes}admission-{hsm}";

    internal static bool IsShare(string name) =>
        name.StartsWith(Shares + "/share-", StringComparison.Ordinal) && name.EndsWith(".txt", StringComparison.Ordinal);

    internal string? Read(string name) => Has(name) ? File.ReadAllText(PathOf(name)) : null;

    internal string[] ReadLines(string name) => Has(name) ? File.ReadAllLines(PathOf(name)) : [];

    internal T Parse<T>(string name, JsonTypeInfo<T> type)
        where T : class => SentFile.Parse(File.ReadAllBytes(PathOf(name)), name, type);

    /// <summary>Returns a value that one of the chart's secrets has in Kubernetes. Empty if the secret does not exist.</summary>
    internal byte[] ReadStored(string secret) => Convert.FromBase64String(Read($"{Notes}secret-{secret}") ?? "");

    internal byte[] ReadBytes(string name) => Has(name) ? File.ReadAllBytes(PathOf(name)) : [];

    /// <summary>Queues a Kubernetes Secret. The set-up script applies it after it has saved this step's files.</summary>
    internal void AddSecret(string manifest) => Write(Secrets, $"{Read(Secrets)}---\n{manifest}");

    /// <summary>Writes the passphrase and shares with which <c>strongroom-hsm</c> unseals into one file.</summary>
    /// <returns>The file's path. Null if a secret is missing from the folder, so that people must type them.</returns>
    internal string? WriteUnsealInput(bool withPassphrase, int threshold)
    {
        var shares = ListFiles().Where(IsShare).Order(StringComparer.Ordinal).Take(threshold).ToArray();
        if (shares.Length < threshold || (withPassphrase && !Has(Passphrase)))
        {
            return null;
        }

        var passphraseLine = ReadLines(Passphrase).Take(withPassphrase ? 1 : 0);
        var lines = passphraseLine.Concat(shares.SelectMany(ReadLines));
        Write(Local + "unseal", string.Join('\n', lines) + "\n");
        return PathOf(Local + "unseal");
    }

    /// <summary>Copies the CA certificates and the applications' credentials from DIR.</summary>
    /// <remarks>Only the export lines of an application's file are copied. The others name paths in the pod.</remarks>
    internal void CopyClientFiles(Layout layout, string[] applications)
    {
        foreach (var authority in Directory.GetFiles(layout.Client, "*.crt"))
        {
            Write($"{Clients}/{Path.GetFileName(authority)}", File.ReadAllText(authority));
        }

        foreach (var file in applications.Select(new Applications(layout).EnvironmentFileOf).Where(File.Exists))
        {
            var exports = File.ReadLines(file).Where(line => line.StartsWith("export ", StringComparison.Ordinal));
            Write($"{Clients}/{Path.GetFileName(file)}", string.Join('\n', exports) + "\n");
        }
    }

    private IEnumerable<string> ListFiles() => Directory.GetFiles(root, "*", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(root, file));

    // Hashes the files that may leave the pod. The admins' bundle is left out, because the pods' addresses change.
    private Dictionary<string, string> HashFiles() =>
        ListFiles()
            .Where(name => !name.StartsWith(Local, StringComparison.Ordinal) && Path.GetFileName(name) != Bundle.AdminsFileName)
            .ToDictionary(name => name, name => Convert.ToHexString(SHA256.HashData(ReadBytes(name))));
}
