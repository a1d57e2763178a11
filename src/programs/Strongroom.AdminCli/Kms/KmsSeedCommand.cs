using System.CommandLine;
using Strongroom.AdminCli.Terminal;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Files;
using Strongroom.Kms.Seeds;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms seed</c> creates keys with known ids and known key material, for test environments.</summary>
internal static class KmsSeedCommand
{
    private static readonly Option<string> Seed = new("--file")
    {
        Description = "the keys, JSON; docs/use/kms.md has an example",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(60);

    public static Command Create() =>
        CommandLineOptions.Command(
            "seed",
            "Create keys with predefined ids and key material, for tests. Works only if the HSMs have the development root of trust.",
            "strongroom kms seed --file keys.json",
            RunAsync,
            CommandLineOptions.Directory,
            Seed
        );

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

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var files = new KmsFiles(layout);
        var made = files.Read() ?? throw new RefusalException($"{layout.Root} has no KMS.", OwnCommand.In(layout, "kms create"));
        if (!IsForTests(layout, made))
        {
            throw new RefusalException(
                $"{made.Cluster} is not for tests: its HSMs have a passphrase. Anyone who reads a seed file has its keys.",
                "Import key material by aws kms import-key-material."
            );
        }

        var text = await SavedText.ReadFileAsync(parsed.GetValue(Seed)!, cancel);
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
            throw new RefusalException($"{parsed.GetValue(Seed)}: {wrong.Message}");
        }

        File.Delete(SeedPlan.ResultOf(files.SeedFile));
        PrivateFile.Write(files.SeedFile, text);
        await new SupervisorControl(layout).StartAsync(cancel);
        for (var poll = new PollTimer(Within); !File.Exists(SeedPlan.ResultOf(files.SeedFile)); await poll.PauseAsync(cancel))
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

        Screen.Done($"the KMS has all keys of {parsed.GetValue(Seed)}: {count}");
        return 0;
    }

    private static bool IsForTests(Layout layout, KmsRecord kms)
    {
        var clusters = new ClusterControl(layout);
        return clusters.RootOfTrust(clusters.Find(kms.Cluster)) == "file";
    }
}
