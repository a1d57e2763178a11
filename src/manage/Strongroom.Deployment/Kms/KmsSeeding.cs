using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Kms.Seeds;

namespace Strongroom.Deployment.Kms;

/// <summary>Gives the KMS of a test deployment keys with known ids and known key material.</summary>
public static class KmsSeeding
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Returns where the test keys come from. Returns null if the deployment has no endpoint, or if its HSMs have a
    /// passphrase, because then it is not for tests.
    /// </summary>
    public static SeedPlan? Plan(Layout layout, KmsRecord kms)
    {
        var endpoint = new EndpointFiles(layout);
        if (endpoint.Read() is not { } served || !IsForTests(layout, kms))
        {
            return null;
        }

        using var identities = new IdentityStore(endpoint.Folder);
        return new SeedPlan(new KmsFiles(layout).SeedFile, identities.Read().Record.Accounts[0], served.Region);
    }

    /// <summary>Passes a seed file to the KMS, and waits until its keys exist. Returns their number.</summary>
    public static async Task<int> CreateKeysAsync(Layout layout, string path, TimeProvider time, CancellationToken cancel)
    {
        var files = new KmsFiles(layout);
        var made = files.Require();
        if (!IsForTests(layout, made))
        {
            throw new RefusalException(
                $"{made.Cluster} is not for tests: its HSMs have a passphrase. Anyone who reads a seed file has its keys.",
                "Import key material by aws kms import-key-material."
            );
        }

        var text = await SavedText.ReadFileAsync(path, cancel);
        int count;
        try
        {
            var keys = SeedFile.Parse(text).Keys;
            using var identities = new IdentityStore(new EndpointFiles(layout).Folder);
            if (
                keys.Select(key => key.Account).FirstOrDefault(account => account is not null && !identities.Read().Record.Accounts.Contains(account)) is
                { } missing
            )
            {
                throw new RefusalException($"There is no account {missing}.", OwnCommand.In(layout, $"iam account create --number {missing}"));
            }

            count = keys.Length;
        }
        catch (FormatException wrong)
        {
            throw new RefusalException($"{path}: {wrong.Message}");
        }

        File.Delete(SeedPlan.ResultOf(files.SeedFile));
        PrivateFile.Write(files.SeedFile, text);
        await new SupervisorControl(layout, time).StartAsync(cancel);
        for (var poll = new PollTimer(Within, time); !File.Exists(SeedPlan.ResultOf(files.SeedFile)); await poll.PauseAsync(cancel))
        {
            if (poll.IsOver)
            {
                throw new RefusalException("The KMS does not serve, so the keys are not made yet.", OwnCommand.In(layout, "status"));
            }
        }

        var result = await File.ReadAllTextAsync(SeedPlan.ResultOf(files.SeedFile), cancel);
        if (result != SeedPlan.Done)
        {
            throw new RefusalException($"Not all keys could be made: {result}");
        }

        return count;
    }

    private static bool IsForTests(Layout layout, KmsRecord kms)
    {
        var clusters = new ClusterControl(layout);
        return clusters.RootOfTrust(clusters.Find(kms.Cluster)) == "file";
    }
}
