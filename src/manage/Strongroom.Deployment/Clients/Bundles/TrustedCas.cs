using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Deployment.Clients.Bundles;

/// <summary>Compares and merges lists of CA certificates in PEM.</summary>
internal static class TrustedCas
{
    /// <summary>A three-way merge of lists of CAs in PEM. It keeps the operator's edits to the file.</summary>
    /// <param name="isRepair">Whether to also add the CAs that the operator has removed.</param>
    public static string Merge(string? file, string? before, string now, bool isRepair)
    {
        var inFile = Parse(file);
        var former = Parse(before);
        var current = Parse(now);
        if (inFile is [] || former is [])
        {
            return now;
        }

        // Retired CAs are matched by key, because a stolen CA may also have a renewed certificate in the file.
        var retiredKeys = FindRetiredKeys(before, now);
        var removed = former.Except(current);
        var added = isRepair ? current : current.Except(former);
        var kept = inFile.Except(removed).Where(ca => !retiredKeys.Contains(ca.Key));
        Authority[] merged = [.. added.Union(kept)];
        var mergedSet = merged.ToHashSet();
        if (mergedSet.SetEquals(inFile))
        {
            return file!;
        }

        var hasNoEdits = merged is [] || mergedSet.SetEquals(current);
        return hasNoEdits ? now : string.Concat(merged.Select(ca => ca.Pem + "\n"));
    }

    /// <summary>Whether <paramref name="pem"/> has a CA that was trusted before, and is not trusted now.</summary>
    public static bool HasRetired(string? pem, string before, string? now) => FindRetiredKeys(before, now).Overlaps(Parse(pem).Select(ca => ca.Key));

    /// <summary>The subjects of the CAs that only <paramref name="file"/> has.</summary>
    public static string[] FindAdded(string? file, string? bundle)
    {
        var keysInBundle = Parse(bundle).Select(ca => ca.Key);
        return [.. Parse(file).ExceptBy(keysInBundle, ca => ca.Key).Select(ca => ca.Subject)];
    }

    private static HashSet<string> FindRetiredKeys(string? before, string? now) =>
        [.. Parse(before).Select(ca => ca.Key).Except(Parse(now).Select(ca => ca.Key))];

    // A damaged file counts as empty, so that `connect` repairs it.
    private static Authority[] Parse(string? pem)
    {
        var all = new X509Certificate2Collection();
        try
        {
            all.ImportFromPem(pem);
            return [.. all.Select(ca => new Authority(ca.ExportCertificatePem(), ca.GetPublicKeyString(), ca.Subject))];
        }
        catch (CryptographicException)
        {
            return [];
        }
        finally
        {
            foreach (var certificate in all)
            {
                certificate.Dispose();
            }
        }
    }

    private sealed record Authority(string Pem, string Key, string Subject);
}
