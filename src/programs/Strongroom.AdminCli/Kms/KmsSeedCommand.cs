using Strongroom.Deployment.Disk.Setup;
using Strongroom.Migration.Seeds;

namespace Strongroom.AdminCli.Kms;

/// <summary><c>strongroom kms seed</c> creates keys with known ids and known key material, for test environments.</summary>
internal static class KmsSeedCommand
{
    private static readonly Argument<string> SeedFile = new("FILE") { Description = "a seed file of Strongroom or local-kms; see docs/reference/seeds.md" };

    public static Command Create() =>
        DeploymentCommand.Create(
            "seed",
            "Create keys with predefined ids and key material, for tests. Works only if the HSMs have the development root of trust.",
            "strongroom kms seed keys.json",
            RunAsync,
            SeedFile
        );

    private static async Task RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var path = parsed.GetValue(SeedFile)!;
        var seed = await Seed.ReadAsync(path, cancel);
        foreach (var note in seed.Notes)
        {
            await Console.Error.WriteLineAsync(note, cancel);
        }

        await seed.ApplyAsync(layout, () => ReadCredentials(layout), cancel);
        Screen.Done($"the KMS has all keys of {path}: {seed.KmsKeyCount}");
        if (seed.HasHsmSection)
        {
            Screen.Done($"the HSM has all users and keys of {path}");
        }

        Screen.Note(Seed.KeepsExisting);
    }

    private static (byte[] AdminPassword, string Pin) ReadCredentials(Layout layout)
    {
        var pin = Environment.GetEnvironmentVariable("STRONGROOM_PIN");
        if (pin is null || !pin.Contains(':', StringComparison.Ordinal))
        {
            throw new RefusalException("The section hsm needs STRONGROOM_PIN.", "Source DIR/env, or set STRONGROOM_PIN to user:password of a crypto user.");
        }

        var customer = new CustomerFolder(layout);
        var passwordFile = customer.HasPassword(InitAnswers.FirstAdmin) ? customer.PasswordFile(InitAnswers.FirstAdmin) : null;
        return (SecretInput.Read(passwordFile, "Password of admin", confirm: false), pin);
    }
}
