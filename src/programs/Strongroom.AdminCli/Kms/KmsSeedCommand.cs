using Strongroom.Deployment.Disk.Setup;
using Strongroom.Migration.Seeds;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms seed</c> creates keys with known ids and known key material, for test environments.</summary>
internal static class KmsSeedCommand
{
    private static readonly Option<string> SeedFile = new("--file")
    {
        Description = "a seed file of Strongroom or local-kms; see docs/reference/seeds.md",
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
            SeedFile
        );

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var path = parsed.GetValue(SeedFile)!;
        var seed = await Seed.ReadAsync(path, cancel);
        foreach (var warning in seed.Warnings)
        {
            await Console.Error.WriteLineAsync(warning);
        }

        await seed.ApplyAsync(layout, () => Credentials(layout), cancel);
        Screen.Done($"the KMS has all keys of {path}: {seed.KmsKeyCount}");
        if (seed.HasHsmSection)
        {
            Screen.Done($"the HSM has all users and keys of {path}");
        }

        Screen.Note(Seed.KeepsExisting);
        return 0;
    }

    private static (byte[] AdminPassword, string Pin) Credentials(Layout layout)
    {
        var pin =
            Environment.GetEnvironmentVariable("STRONGROOM_PIN") is { } given && given.Contains(':', StringComparison.Ordinal)
                ? given
                : throw new RefusalException(
                    "The section hsm needs STRONGROOM_PIN.",
                    "Source DIR/env, or set STRONGROOM_PIN to user:password of a crypto user."
                );
        var customer = new CustomerFolder(layout);
        var stored = customer.HasPassword(InitAnswers.FirstAdmin) ? customer.PasswordFile(InitAnswers.FirstAdmin) : null;
        return (SecretInput.Read(stored, "Password of admin", confirm: false), pin);
    }
}
