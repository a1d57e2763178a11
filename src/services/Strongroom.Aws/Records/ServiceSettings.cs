namespace Strongroom.Aws.Records;

/// <summary>Turns a service on at all machines. Each listens on its endpoint's address.</summary>
/// <param name="Service">vault or kmip.</param>
/// <param name="Machine">The machine at which an admin has chosen these settings.</param>
public sealed record ServiceSettings(string Service, string Machine, int Port)
{
    public const string Vault = "vault";
    public const string Kmip = "kmip";

    public static RecordKind<ServiceSettings> Kind { get; } = new("services", SettingJson.Default.ServiceSettings, entry => $"{entry.Service}/{entry.Machine}");

    /// <summary>For Vault's API: the region whose keys it uses.</summary>
    public string? Region { get; init; }

    /// <summary>For KMIP: the KMS key for new scopes.</summary>
    public string? Key { get; init; }

    /// <summary>Returns this machine's own settings, or else those of another machine. Returns null if the service is off.</summary>
    public static ServiceSettings? Find(DeploymentRecords records, string service)
    {
        var all = records.Read().All(Kind).Where(entry => entry.Service == service).ToArray();
        if (all.Length <= 1)
        {
            return all.FirstOrDefault();
        }

        var machine = records.Machine;
        return Array.Find(all, settings => settings.Machine == machine) ?? all[0];
    }
}
