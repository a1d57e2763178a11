using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Reporting;
using Strongroom.Kms.Seeds;

namespace Strongroom.Deployment.Kms;

/// <summary>Gives the KMS of a test deployment keys with known ids and known key material.</summary>
public static class KmsSeeding
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(3);

    /// <summary>
    /// Returns where the test keys come from. Returns null if the deployment has no endpoint. Call this only if the KMS is for tests.
    /// </summary>
    public static SeedPlan? Plan(Layout layout)
    {
        var endpoint = new EndpointFiles(layout);
        if (endpoint.Read() is not { } served)
        {
            return null;
        }

        try
        {
            return new SeedPlan(new KmsFiles(layout).SeedFile, endpoint.Identities.Read().Record.Accounts[0], served.Region);
        }
        catch (IdentityException)
        {
            // The KMS must start, because it repairs the copy of the users.
            return null;
        }
    }

    /// <summary>Returns the cluster of the KMS. Refuses if it is not for tests.</summary>
    public static DeployedCluster RequireTestCluster(Layout layout)
    {
        var made = new KmsFiles(layout).Require();
        if (!IsForTests(layout, made))
        {
            throw new RefusalException(
                $"{made.Cluster} is not for tests: its HSMs have a passphrase. Anyone who reads a seed file has its keys.",
                "Import key material by aws kms import-key-material."
            );
        }

        return new ClusterControl(layout).Find(made.Cluster);
    }

    /// <summary>Creates the missing accounts of the keys, and writes the file that the KMS reads.</summary>
    public static void Place(Layout layout, SeedFile seed)
    {
        if (seed.Keys.Select(key => key.Account).OfType<string>().ToArray() is [_, ..] accounts)
        {
            var identities = new EndpointFiles(layout).Identities;
            identities.Change(record => accounts.Except(record.Accounts).Aggregate(record, (changed, account) => changed.WithAccount(account)));
        }

        var files = new KmsFiles(layout);
        Directory.CreateDirectory(files.Folder, PrivateFile.OwnerOnlyDirectory);
        File.Delete(SeedPlan.ResultOf(files.SeedFile));
        PrivateFile.Write(files.SeedFile, seed.ToJson());
    }

    /// <summary>Waits until the KMS has the keys from <see cref="Place"/>.</summary>
    /// <param name="source">The name of the user's file, for errors.</param>
    public static async Task WaitAsync(Layout layout, string source, CancellationToken cancel)
    {
        var file = SeedPlan.ResultOf(new KmsFiles(layout).SeedFile);
        for (var poll = new PollTimer(Within); !File.Exists(file); await Task.Delay(Pause, cancel))
        {
            if (poll.IsOver)
            {
                throw new RefusalException($"The KMS has not created the keys of {source} within a minute.", OwnCommand.In(layout, "status"));
            }
        }

        if (await File.ReadAllTextAsync(file, cancel) is not SeedPlan.Done and var cause)
        {
            throw new RefusalException($"{source}: {cause}");
        }
    }

    internal static bool IsForTests(Layout layout, KmsRecord kms)
    {
        var clusters = new ClusterControl(layout);
        return clusters.RootOfTrust(clusters.Find(kms.Cluster)) == "file";
    }
}
