using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;

namespace Strongroom.WebConsole;

/// <summary>Applies the cluster's setting approve-rights to the console's file, which the KMS does not see.</summary>
internal static class ConsoleRights
{
    /// <summary>Requires the admins' approval for new proxies. Call this before a command writes the file.</summary>
    /// <param name="present">Null if the console is off.</param>
    /// <exception cref="IdentityException">Admins have not approved a new proxy.</exception>
    public static void RequireApprovedProxies(DeploymentRecords records, ConsoleSettings? present, ConsoleSettings wanted)
    {
        var added = string.Join(',', wanted.Proxies.Except(present?.Proxies ?? []));
        if (added.Length == 0)
        {
            return;
        }

        // Writing this setting makes the KMS check and log the approval.
        // The setting is then removed, so that the approval works only once.
        records.Change(all => Setting.Write(all, Setting.NewConsoleProxies, $"{added}. {Describe(wanted)}"));
        records.Change(all => Setting.Write(all, Setting.NewConsoleProxies, null));
    }

    /// <summary>Refuses a new identity provider that lacks a required approval.</summary>
    /// <remarks>Normally the KMS checks this. But just after a restore, commands bypass the KMS.</remarks>
    public static void RequireApprovedProvider(RecordSet records, ConsoleSettings? present, ConsoleSettings wanted)
    {
        var provider = ProviderOf(wanted);
        var isKnown = JsonNode.DeepEquals(provider, ProviderOf(present)) || JsonNode.DeepEquals(provider, RightsGain.ConsoleProviderIn(records));
        if (provider is not null && !isKnown && RightsGain.NeedsApproval(records))
        {
            throw new RefusalException(
                "Nothing was changed: admins must approve single sign-on, and the KMS can't ask them yet.",
                "Finish the restore, wait until `strongroom ready` succeeds, and repeat the command."
            );
        }
    }

    // Describes the settings for the approval of new proxies. The command that adds proxies can change them too.
    private static string Describe(ConsoleSettings settings)
    {
        var tls = settings is { Certificate: { } certificate, Key: { } key }
            ? $"the certificate {RightsText.Quote(certificate)} with the key {RightsText.Quote(key)}"
            : "no certificate of its own";
        return $"That console listens at {RightsText.Quote(settings.Listen)}, has the URL {RightsText.Quote(settings.PublicAddress.AbsoluteUri)}, "
            + $"the proxies {string.Join(',', settings.Proxies)} and {tls}, and ends sessions after {settings.IdleMinutes} idle minutes";
    }

    private static JsonNode? ProviderOf(ConsoleSettings? settings) => settings is null ? null : SharedConsole.ValueOf(settings)["provider"];
}
