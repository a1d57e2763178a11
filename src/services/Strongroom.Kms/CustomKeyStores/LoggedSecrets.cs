namespace Strongroom.Kms.CustomKeyStores;

/// <summary>Proxy credentials that an earlier release wrote to the immutable trail. They must be replaced.</summary>
internal static class LoggedSecrets
{
    /// <summary>Returns advice for the operator; null if there is nothing to do.</summary>
    public static string? Advise(IEnumerable<KeyStoreRecord> stores)
    {
        var logged = stores.Where(store => store.Proxy is { IsUnlogged: false });
        string[] names = [.. logged.Select(store => $"{store.Id} ({store.Region})").Order(StringComparer.Ordinal)];
        return names.Length == 0
            ? null
            : $"replace the proxy credential of {string.Join(", ", names)}, at the proxy and with `aws kms update-custom-key-store`: an earlier release wrote it into the trail";
    }
}
