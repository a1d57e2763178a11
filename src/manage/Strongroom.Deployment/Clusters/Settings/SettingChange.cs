using Strongroom.Client;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Settings;

/// <summary>Checks a change of a cluster's setting before admins are asked to approve it.</summary>
public static class SettingChange
{
    private const int MaxValueLength = 16;

    /// <summary>Returns false if the setting already has this value.</summary>
    /// <exception cref="RefusalException">The cluster has no such setting.</exception>
    public static async Task<bool> IsNeededAsync(HsmClient admin, WireSetting wanted, CancellationToken cancel)
    {
        var settings = await admin.ListSettingsAsync(cancel);
        if (!settings.Any(setting => setting.Name == wanted.Name))
        {
            throw new RefusalException(
                $"The cluster has no setting {Printable.Text(wanted.Name)}.",
                $"Its settings are: {string.Join(", ", settings.Select(setting => setting.Name))}"
            );
        }

        if (wanted.Value.Length > MaxValueLength)
        {
            throw new RefusalException($"{wanted.Name} can't have this value.", "Write on, off, or a time such as 12h.");
        }

        return !settings.Contains(wanted);
    }
}
