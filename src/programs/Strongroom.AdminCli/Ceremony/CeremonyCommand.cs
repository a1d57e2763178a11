using System.Security.Cryptography;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.AdminCli.Ceremony;

/// <summary><c>strongroom ceremony</c> creates the two roots and certifies HSMs. For AWS CloudHSM, the factory does this.</summary>
internal static class CeremonyCommand
{
    private static readonly Option<string> Out = new("--out")
    {
        Description = "folder for the two identity CAs",
        HelpName = "FOLDER",
        Required = true,
    };
    private static readonly Option<string> Organisation = new("--organisation")
    {
        Description = "O= of the identity CAs' names",
        HelpName = "NAME",
        DefaultValueFactory = _ => "Strongroom",
    };
    private static readonly Option<bool> NoPassphrase = new("--no-passphrase") { Description = "leave the identity CAs' keys unencrypted (development)" };
    private static readonly Option<string?> PassphraseFile = new("--passphrase-file")
    {
        Description = "file whose first line is the passphrase of the identity CAs (default: ask, or read standard input)",
        HelpName = "FILE",
    };
    private static readonly Option<string> Folder = new("--ceremony")
    {
        Description = "folder of the two identity CAs",
        HelpName = "FOLDER",
        Required = true,
    };
    private static readonly Option<string?> Hsm = new("--hsm") { Description = "state directory of the running HSM to certify", HelpName = "STATE" };
    private static readonly Option<string?> Request = new("--request")
    {
        Description = "instead of --hsm: a file with the HSM's identity request (PEM)",
        HelpName = "FILE",
    };
    private static readonly Option<string?> IdentityOut = new("--out")
    {
        Description = "with --request: folder for owner.crt and manufacturer.crt",
        HelpName = "FOLDER",
    };

    private static readonly Option<string?> CustomerCa = new("--ca")
    {
        Description = "folder of your own CA, if `init` has created it with the same passphrase",
        HelpName = "FOLDER",
    };
    private static readonly Option<string?> NewPassphraseFile = new("--new-passphrase-file")
    {
        Description = "file whose first line is the new passphrase (default: ask, or read the next line of standard input)",
        HelpName = "FILE",
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("ceremony", "Make the two identity CAs, certify HSMs under them, and create key shares.")
            {
                MakeRoots,
                Certify,
                ChangePassphrase,
                SharesCommand.Create(),
            },
            "strongroom ceremony create --out /media/vault/roots"
        );

    private static Command MakeRoots =>
        CommandLineOptions.Command(
            "create",
            "Create the two identity CAs: the owner's and the manufacturer's. Keep their keys on an offline medium.",
            "strongroom ceremony create --out /media/vault/roots --organisation 'Example Ltd'",
            MakeRootsAsync,
            Out,
            Organisation,
            NoPassphrase,
            PassphraseFile
        );

    private static Command Certify =>
        CommandLineOptions.Command(
            "certify",
            "Certify an HSM's identity key under both identity CAs.",
            "strongroom ceremony certify --ceremony /media/vault/roots --hsm .strongroom/hsms/hsm-abcdefghijk",
            CertifyAsync,
            Folder,
            Hsm,
            Request,
            IdentityOut,
            PassphraseFile
        );

    private static Command ChangePassphrase =>
        CommandLineOptions.Command(
            "change-passphrase",
            "Change the passphrase of the identity CAs and of your CA. After an interruption, repeat the command with the same two passphrases.",
            "strongroom ceremony change-passphrase --ceremony /media/vault/roots --ca /media/vault/ca",
            ChangePassphraseAsync,
            Folder,
            CustomerCa,
            PassphraseFile,
            NewPassphraseFile
        );

    private static Task<int> MakeRootsAsync(ParseResult parsed, CancellationToken cancel)
    {
        var folder = Path.GetFullPath(parsed.GetValue(Out)!);
        var passphrase = parsed.GetValue(NoPassphrase)
            ? []
            : SecretInput.Read(parsed.GetValue(PassphraseFile), "Passphrase for the identity CAs", confirm: true);
        new CeremonyRoots(folder).Create(parsed.GetValue(Organisation)!, passphrase, TimeProvider.System.GetUtcNow());
        CryptographicOperations.ZeroMemory(passphrase);
        Screen.Done($"created the two identity CAs in {folder}");
        Screen.Line("Next, create a cluster whose HSM is certified under them:");
        Screen.Command(OwnCommand.Of("cluster create", "--root-of-trust", "passphrase", "--ceremony", folder));
        return Task.FromResult(0);
    }

    private static async Task<int> CertifyAsync(ParseResult parsed, CancellationToken cancel)
    {
        var folder = Path.GetFullPath(parsed.GetValue(Folder)!);
        var roots = new CeremonyRoots(folder);
        var passphrase = roots.AreEncrypted ? roots.Choose(SecretInput.ReadExisting(parsed.GetValue(PassphraseFile), "Passphrase of the identity CAs")) : [];
        switch (parsed.GetValue(Hsm), parsed.GetValue(Request), parsed.GetValue(IdentityOut))
        {
            case ({ } state, null, null):
                var fresh = await HsmCertification.RunAsync(
                    Path.Combine(Path.GetFullPath(state), "control.sock"),
                    roots,
                    passphrase,
                    TimeProvider.System,
                    cancel
                );
                Screen.Done(fresh ? "the HSM has its two hardware certificates" : "the HSM already had its hardware certificates");
                return 0;
            case (null, { } request, { } target):
                var issued = roots.Certify(await SavedText.ReadPemFileAsync(request, cancel), passphrase, TimeProvider.System.GetUtcNow());
                Directory.CreateDirectory(target);
                PrivateFile.Write(Path.Combine(target, "owner.crt"), issued.Owner, PrivateFile.Everyone);
                PrivateFile.Write(Path.Combine(target, "manufacturer.crt"), issued.Manufacturer, PrivateFile.Everyone);
                Screen.Done($"wrote owner.crt and manufacturer.crt to {target}");
                return 0;
            default:
                throw new RefusalException("ceremony certify takes either --hsm STATE, or --request FILE with --out FOLDER.");
        }
    }

    private static Task<int> ChangePassphraseAsync(ParseResult parsed, CancellationToken cancel)
    {
        if (parsed.GetValue(Folder) is "" || parsed.GetValue(CustomerCa) is "")
        {
            throw new RefusalException("The name of a folder is empty.");
        }

        var customer = parsed.GetValue(CustomerCa) is { } ca ? new CustomerAuthority(Path.GetFullPath(ca)) : null;
        var passphrase = new AuthorityPassphrase(Path.GetFullPath(parsed.GetValue(Folder)!), customer);
        passphrase.RequireKeys();
        var present = SecretInput.ReadExisting(parsed.GetValue(PassphraseFile), "Passphrase of the identity CAs");
        byte[] next = [];
        try
        {
            next = SecretInput.Read(parsed.GetValue(NewPassphraseFile), "New passphrase of the identity CAs", confirm: true);
            passphrase.Change(present, next, Screen.Progress);
        }
        finally
        {
            Array.ForEach([next, .. present], secret => CryptographicOperations.ZeroMemory(secret));
        }

        if (customer is null)
        {
            Screen.Note("If `init` has created your own CA, its key has the old passphrase too. Repeat this command with --ca FOLDER.");
        }

        Screen.Note("The old passphrase still opens earlier copies of these files. Replace your own copies.");
        return Task.FromResult(0);
    }
}
