using System.Globalization;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Store;
using Strongroom.Store.Sqlite;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

/// <summary>Writes one side of a fork into SQLite. Its records have the form of encrypted ones.</summary>
internal static class StoredSide
{
    /// <param name="cluster">Words such as head=5a: a path, the sequence of its commit, and a letter as its content. Empty: there is no store.</param>
    public static async Task<StorePair> WriteAsync(string folder, string cluster, string kms = "")
    {
        var side = StorePair.InFolder(folder);
        await FillAsync(side.Cluster, cluster);
        await FillAsync(side.Kms, kms);
        return side;
    }

    private static async Task FillAsync(string location, string words)
    {
        if (words is "")
        {
            return;
        }

        var cancel = TestContext.Current.CancellationToken;
        var kind = new SqliteStoreKind();
        await kind.CreateAsync(location, cancel);
        await using var store = await kind.OpenAsync(location, cancel);
        IReadOnlyList<StoredRecord> records = [.. words.Split(' ').Select(Parse)];
        await StoreCopy.WriteAsync(store, AsyncEnumerable.Repeat(records, 1), cancel);
    }

    // CBOR: format 1, epoch 2, writer, sequence, nonce and ciphertext.
    private static StoredRecord Parse(string word)
    {
        var sequence = byte.Parse(word.AsSpan(word.Length - 2, 1), CultureInfo.InvariantCulture);
        byte[] value = [0x86, 1, 2, 0x50, .. new byte[16], sequence, 0x4C, .. new byte[12], 0x51, (byte)word[^1], .. new byte[16]];
        return new(word[..^3], value, default);
    }
}
