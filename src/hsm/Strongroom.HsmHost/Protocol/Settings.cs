namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for the cluster's settings, which an admin can change.</summary>
internal static class Settings
{
    public static Outcome<GetSettingsReply> Get(Exchange exchange, GetSettingsRequest request)
    {
        var read = exchange.Module.Cluster.GetSettings(exchange.Caller);
        return read.IsOk ? new GetSettingsReply(read.Value.Pkcs1Decryption) : read.Cause;
    }

    public static async ValueTask<Outcome<SetSettingsReply>> SetAsync(Exchange exchange, SetSettingsRequest request, CancellationToken cancel) =>
        (await exchange.Module.Cluster.ChangeSettingsAsync(exchange.Caller, [("pkcs1-decryption", request.Pkcs1Decryption ? "on" : "off")], cancel)).With(
            new SetSettingsReply()
        );

    public static Outcome<ListSettingsReply> List(Exchange exchange, ListSettingsRequest request)
    {
        var settings = exchange.Module.Cluster.ListSettings(exchange.Caller);
        return settings.IsOk ? new ListSettingsReply([.. settings.Value.Select(setting => new WireSetting(setting.Name, setting.Value))]) : settings.Cause;
    }

    public static async ValueTask<Outcome<ChangeSettingsReply>> ChangeAsync(Exchange exchange, ChangeSettingsRequest request, CancellationToken cancel)
    {
        // This comes first, so that it uses up no approval. Only an admin can make this HSM call the others.
        var needsProviders = request.Settings.Contains(new("require-fips-provider", "on")) && exchange.Module.Cluster.MayChangeSettings(exchange.Caller).IsOk;
        if (needsProviders && await exchange.Peer.Hsm.PeerProviders.RefuseAsync(cancel) is { } obstacle)
        {
            return obstacle;
        }

        return (
            await exchange.Module.Cluster.ChangeSettingsAsync(exchange.Caller, [.. request.Settings.Select(setting => (setting.Name, setting.Value))], cancel)
        ).With(new ChangeSettingsReply());
    }
}
