using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Strongroom.Audit.Reading;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Deployment.Servers.Trail.Remote;

namespace Strongroom.Evidence.Gathering;

/// <summary>A machine's answer to an auditor's computer.</summary>
/// <param name="Rules">The deployment's own rules for keys, if the auditor has none.</param>
/// <param name="Files">The content of files, by their path in the evidence folder.</param>
/// <param name="Certificates">The certificates of the HSMs whose logs the machine can send.</param>
/// <param name="Gaps">A sentence for each part that the machine has left out.</param>
internal sealed partial record SentEvidence(
    MachineEvidence Machine,
    KeyRuleFile? Rules,
    Dictionary<string, byte[]> Files,
    Dictionary<string, byte[]> Certificates,
    string[] Gaps
)
{
    public const string RestoreTests = "restore-tests";

    /// <summary>Asks a machine, and writes its files into the evidence folder.</summary>
    /// <exception cref="RefusalException">The machine has refused, or its answer is not valid.</exception>
    public static async Task<SentEvidence> FetchAsync(IControlPlane machine, EvidenceQuery query, string folder, CancellationToken cancel)
    {
        SentEvidence sent;
        try
        {
            sent = (await machine.AskAsync(ReaderQuestions.CollectEvidence, query, cancel)).Deserialize(SentJson.Default.SentEvidence)
                ?? throw new JsonException("it is null");
        }
        catch (JsonException malformed)
        {
            throw new RefusalException($"The machine's answer can't be read: {malformed.Message}", inner: malformed);
        }

        // The auditor's computer must be safe from the machines that the auditor checks.
        if (!sent.Files.Keys.All(SentPath().IsMatch) || !sent.Certificates.Keys.All(HsmName().IsMatch))
        {
            throw new RefusalException("The machine has sent a file that does not belong in the evidence.");
        }

        foreach (var (path, content) in sent.Files)
        {
            Directory.CreateDirectory(Path.Combine(folder, Path.GetDirectoryName(path)!));
            await File.WriteAllBytesAsync(Path.Combine(folder, path), content, cancel);
        }

        return sent;
    }

    /// <summary>Lists the audit logs that the machine has or can fetch from the backup repository.</summary>
    public async Task<AuditArchive> ListArchiveAsync(IControlPlane machine, string cluster, CancellationToken cancel)
    {
        var archive = await AuditArchiveRelay.AskAsync(machine, cluster, cancel);
        foreach (var (hsm, pem) in Certificates)
        {
            archive.Certificates.Add(hsm, (to, stop) => to.WriteAsync(pem, stop).AsTask());
        }

        return archive;
    }

    [GeneratedRegex(@"^(trails/[0-9]{1,6}|restore-tests/hsm-[2-7a-zA-Z]{11,16})/[0-9A-Za-z][-0-9A-Za-z_.]{0,99}\z")]
    private static partial Regex SentPath();

    [GeneratedRegex(@"^hsm-[2-7a-zA-Z]{11,16}\z")]
    private static partial Regex HsmName();
}

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(SentEvidence))]
internal sealed partial class SentJson : JsonSerializerContext;
