using Strongroom.Aws.Records;

namespace Strongroom.Xks;

/// <summary>The key stores of one version of the deployment's records, prepared for finding a request's key store. Immutable.</summary>
internal sealed class XksRoutes(RecordSet records)
{
    private readonly XksStore[] _stores = [.. records.All(XksStore.Kind)];

    public RecordSet Records { get; } = records;

    /// <summary>Returns the first key store whose path is a prefix of the request's path.</summary>
    public XksStore? Find(string path)
    {
        foreach (var store in _stores)
        {
            if (path.StartsWith(store.Path, StringComparison.Ordinal) && path.AsSpan(store.Path.Length) is ['/', ..])
            {
                return store;
            }
        }

        return null;
    }

    /// <summary>If several key stores have one path, the credential chooses among them.</summary>
    public (XksStore Store, string Secret)? FindCredential(string storePath, string accessKeyId)
    {
        foreach (var store in _stores)
        {
            foreach (var credential in store.Credentials)
            {
                if (store.Path == storePath && credential.AccessKeyId == accessKeyId)
                {
                    return (store, credential.Secret);
                }
            }
        }

        return null;
    }
}
