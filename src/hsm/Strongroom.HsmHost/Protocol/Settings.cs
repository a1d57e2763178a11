namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for the cluster's settings, which an admin can change.</summary>
internal static class Settings
{
    public static Outcome<GetSettingsReply> Get(Exchange exchange, GetSettingsRequest request) =>
        exchange.Module.Cluster.GetSettings(exchange.Caller).Map(read => new GetSettingsReply(read.Pkcs1Decryption));

    public static ValueTask<Outcome> SetAsync(Exchange exchange, SetSettingsRequest request, CancellationToken cancel) =>
        exchange.Module.Cluster.ChangeSettingsAsync(exchange.Caller, [("pkcs1-decryption", request.Pkcs1Decryption ? "on" : "off")], cancel);

    public static Outcome<ListSettingsReply> List(Exchange exchange, ListSettingsRequest request)
    {
        var settings = exchange.Module.Cluster.ListSettings(exchange.Caller);
        return settings.IsOk ? new ListSettingsReply([.. settings.Value.Select(setting => new WireSetting(setting.Name, setting.Value))]) : settings.Cause;
    }

    public static async ValueTask<Outcome> ChangeAsync(Exchange exchange, ChangeSettingsRequest request, CancellationToken cancel)
    {
        // Before require-fips-provider is turned on, ask whether the other HSMs have one. Ask first, so that a
        // refusal uses up no approval. Ask only for an admin, so that other users can't make this HSM call its peers.
        var needsProviders = request.Settings.Contains(new("require-fips-provider", "on")) && exchange.Module.Cluster.MayChangeSettings(exchange.Caller).IsOk;
        if (needsProviders && await exchange.Peer.Hsm.PeerProviders.FindRefusalAsync(cancel) is { } obstacle)
        {
            return obstacle;
        }

        var settings = request.Settings.Select(setting => (setting.Name, setting.Value));
        return await exchange.Module.Cluster.ChangeSettingsAsync(exchange.Caller, [.. settings], cancel);
    }
}
