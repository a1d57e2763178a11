using Strongroom.Deployment.Kms;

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

    public static Command Create() =>
        CommandLineOptions.Command(
            "seed",
            "Create keys with predefined ids and key material, for tests. Works only if the HSMs have the development root of trust.",
            "strongroom kms seed --file keys.json",
            RunAsync,
            CommandLineOptions.Directory,
            Seed
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var count = await KmsSeeding.CreateKeysAsync(parsed.Layout(), parsed.GetValue(Seed)!, TimeProvider.System, cancel);
        Screen.Done($"the KMS has all keys of {parsed.GetValue(Seed)}: {count}");
        return 0;
    }
}
