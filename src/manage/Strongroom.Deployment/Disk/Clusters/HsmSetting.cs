using System.Text.Json.Nodes;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Metrics;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>
/// A member of hsm.json that is the same for all HSMs of a cluster. Only an HSM can check it, and an invalid value would keep all HSMs from starting. So an
/// edit is shared only after its HSM uses it.
/// </summary>
internal sealed class HsmSetting(Layout layout, HsmRecord hsm, string member) : SharedSetting($"hsm/{member}", layout.HsmSettings(hsm.Id))
{
    // The HSM creates this socket just after it has read and checked its settings.
    private readonly string _socket = layout.ControlSocket(hsm.Id);

    /// <summary>Asks the running HSM which settings it uses. Returns null if the HSM does not say.</summary>
    public Func<SettingsReport?> AskHsm { get; init; } = () => null;

    public override string Title => $"\"{member}\" in {FileName}";

    public override bool IsLeftOutOfTrials => true;

    public override string? PendingCheck => IsInEffect(File.GetLastWriteTimeUtc(FileName)) ? null : RestartCommand;

    private string RestartCommand => OwnCommand.In(layout, "hsm restart", "--cluster", hsm.Cluster, hsm.Hsm);

    /// <summary>Lists the shared settings of each HSM that has joined the cluster.</summary>
    /// <remarks>An HSM that joins later gets them as <see cref="InheritedSettings"/>.</remarks>
    public static IEnumerable<SharedSetting> All(Layout layout, string cluster, Func<HsmRecord, SettingsReport?> ask) =>
        from hsm in DeploymentFile.Read(layout).Hsms
        where hsm.Cluster == cluster && layout.HasJoined(hsm.Id)
        from member in InheritedSettings.Members
        select new HsmSetting(layout, hsm, member) { AskHsm = () => ask(hsm) };

    public override string? FindRestartCommand(DateTime written) => File.Exists(_socket) && !IsInEffect(written) ? RestartCommand : null;

    /// <summary>Reads the setting from hsm.json.</summary>
    /// <remarks>For the audit settings, leaves out the defaults and replaces each CA's path by its PEM text.</remarks>
    public override JsonNode? Read()
    {
        var value = SavedJson.ReadNode(FileName)?[member];
        if (value is not JsonObject audit)
        {
            return value;
        }

        ReplaceAuthorities(audit, SettingFile.ReadAuthorities);
        var customized = audit.Where(InheritedSettings.IsCustomized);
        var copy = new JsonObject(customized.Select(setting => KeyValuePair.Create(setting.Key, setting.Value?.DeepClone())));
        return copy.Count > 0 ? copy : null;
    }

    /// <summary>In the audit settings, stores each CA's PEM text in a file, and writes that file's path.</summary>
    public override void Write(JsonNode? value)
    {
        if (member == InheritedSettings.Audit)
        {
            string[] localFiles = [.. InheritedSettings.AuthorityFiles(SavedJson.ReadNode(FileName))];
            value ??= new JsonObject();
            ReplaceAuthorities(value, pem => SettingFile.WriteAuthorities(pem, localFiles, Path.GetDirectoryName(FileName)!));
        }

        SettingFile.WriteMember(FileName, member, value);
    }

    // A value is in effect if the HSM has started after it was written, or if the HSM reports that it uses the value.
    private bool IsInEffect(DateTime written)
    {
        var hsmStarted = File.GetLastWriteTimeUtc(_socket); // the HSM creates its socket when it starts
        if (hsmStarted >= written)
        {
            return true;
        }

        // The report counts only if it is about the current version of the file.
        var modified = File.GetLastWriteTimeUtc(FileName);
        return AskHsm() is { } report && report.Written == modified && report.InEffect.Contains(member);
    }

    private static void ReplaceAuthorities(JsonNode audit, Func<string, string> replace)
    {
        foreach (var receiver in (audit["forward"] as JsonArray ?? []).OfType<JsonObject>())
        {
            if ((string?)receiver["ca"] is { } authority)
            {
                receiver["ca"] = replace(authority);
            }
            else
            {
                receiver.Remove("ca");
            }
        }
    }
}
