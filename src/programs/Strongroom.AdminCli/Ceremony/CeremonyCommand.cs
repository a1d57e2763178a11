using Strongroom.AdminCli.Certificates;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;

namespace Strongroom.AdminCli.Ceremony;

/// <summary><c>strongroom ceremony</c> creates the two roots and certifies HSMs. For AWS CloudHSM, the factory does this.</summary>
internal static class CeremonyCommand
{
    private static readonly Option<string> Out = NewOption.Required("--out", "folder for the two identity CAs", "FOLDER");
    private static readonly Option<string> Organisation = NewOption.WithDefault("--organisation", "O= of the identity CAs' names", "NAME", "Strongroom");
    private static readonly Option<bool> NoPassphrase = new("--no-passphrase") { Description = "leave the identity CAs' keys unencrypted (development)" };
    private static readonly Option<string?> PassphraseFile = new("--passphrase-file")
    {
        Description = "file whose first line is the passphrase of the identity CAs (default: ask, or read standard input)",
        HelpName = "FILE",
    };
    private static readonly Option<string> Folder = NewOption.Required("--ceremony", "folder of the two identity CAs", "FOLDER");
    private static readonly Option<string?> Hsm = new("--hsm-dir") { Description = "state directory of the running HSM to certify", HelpName = "STATE" };
    private static readonly Option<string?> Request = new("--csr")
    {
        Description = "instead of --hsm-dir: a file with the HSM's identity request (PEM)",
        HelpName = "FILE",
    };
    private static readonly Option<string?> IdentityOut = new("--out")
    {
        Description = "with --csr: folder for owner.crt and manufacturer.crt",
        HelpName = "FOLDER",
    };

    private static readonly Option<string?> CustomerCa = new("--ca-folder")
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
        ExampleHelp.Group(
            "ceremony",
            "Make the two identity CAs, and certify HSMs under them.",
            "strongroom ceremony create --out /media/vault/roots",
            CommandLineOptions.Command(
                "create",
                "Create the two identity CAs: the owner's and the manufacturer's. Keep their keys on an offline medium.",
                "strongroom ceremony create --out /media/vault/roots --organisation 'Example Ltd'",
                CreateIdentityCas,
                [Out, Organisation, NoPassphrase, PassphraseFile]
            ),
            CommandLineOptions.Command(
                "certify",
                "Certify an HSM's identity key under both identity CAs.",
                "strongroom ceremony certify --ceremony /media/vault/roots --hsm-dir .strongroom/hsms/hsm-abcdefghijk",
                CertifyAsync,
                [Folder, Hsm, Request, IdentityOut, PassphraseFile]
            ),
            CertificateCommand.CreateRootsRenewal(),
            CommandLineOptions.Command(
                "change-passphrase",
                "Change the passphrase of the identity CAs and of your CA. After an interruption, repeat the command with the same two passphrases.",
                "strongroom ceremony change-passphrase --ceremony /media/vault/roots --ca-folder /media/vault/ca",
                ChangePassphrase,
                [Folder, CustomerCa, PassphraseFile, NewPassphraseFile]
            )
        );

    private static void CreateIdentityCas(ParseResult parsed)
    {
        var folder = Path.GetFullPath(parsed.GetValue(Out)!);
        var passphrase = parsed.GetValue(NoPassphrase)
            ? []
            : SecretInput.Read(parsed.GetValue(PassphraseFile), "Passphrase for the identity CAs", confirm: true);
        using (new ClearedBytes(passphrase))
        {
            new CeremonyRoots(folder).Create(parsed.GetValue(Organisation)!, passphrase, TimeProvider.System.GetUtcNow());
        }

        Screen.Done($"created the two identity CAs in {folder}");
        Screen.Line("Next, create a cluster whose HSM is certified under them:");
        Screen.Command(OwnCommand.Of("cluster create", "--root-of-trust", "passphrase", "--ceremony", folder));
    }

    private static async Task CertifyAsync(ParseResult parsed, CancellationToken cancel)
    {
        var roots = new CeremonyRoots(Path.GetFullPath(parsed.GetValue(Folder)!));
        byte[] noPassphrase = [];
        var forms = roots.AreEncrypted ? ReadPassphraseForms(parsed) : [noPassphrase];
        try
        {
            await CertifyWithAsync(parsed, roots, roots.ChoosePassphrase(forms), cancel);
        }
        finally
        {
            TypedText.ClearForms(forms, except: null);
        }
    }

    private static async Task CertifyWithAsync(ParseResult parsed, CeremonyRoots roots, byte[] passphrase, CancellationToken cancel)
    {
        switch (parsed.GetValue(Hsm), parsed.GetValue(Request), parsed.GetValue(IdentityOut))
        {
            case ({ } stateFolder, null, null):
                var socket = Path.Combine(Path.GetFullPath(stateFolder), "control.sock");
                var isNew = await HsmCertification.RunAsync(socket, roots, passphrase, TimeProvider.System, cancel);
                Screen.Done(isNew ? "the HSM has its two hardware certificates" : "the HSM already had its hardware certificates");
                return;
            case (null, { } request, { } target):
                var issued = roots.Certify(await SavedText.ReadPemFileAsync(request, cancel), passphrase, TimeProvider.System.GetUtcNow());
                Directory.CreateDirectory(target);
                PrivateFile.Write(Path.Combine(target, "owner.crt"), issued.Owner, PrivateFile.Everyone);
                PrivateFile.Write(Path.Combine(target, "manufacturer.crt"), issued.Manufacturer, PrivateFile.Everyone);
                Screen.Done($"wrote owner.crt and manufacturer.crt to {target}");
                return;
            default:
                throw new RefusalException("ceremony certify takes either --hsm-dir STATE, or --csr FILE with --out FOLDER.");
        }
    }

    private static byte[][] ReadPassphraseForms(ParseResult parsed) =>
        SecretInput.ReadExisting(parsed.GetValue(PassphraseFile), "Passphrase of the identity CAs");

    private static void ChangePassphrase(ParseResult parsed)
    {
        var customerCa = parsed.GetValue(CustomerCa) is { } ca ? new CustomerAuthority(Path.GetFullPath(ca)) : null;
        var authorities = new AuthorityPassphrase(Path.GetFullPath(parsed.GetValue(Folder)!), customerCa);
        authorities.RequireKeys();
        var oldForms = ReadPassphraseForms(parsed);
        try
        {
            var newPassphrase = SecretInput.Read(parsed.GetValue(NewPassphraseFile), "New passphrase of the identity CAs", confirm: true);
            using var clearedOnExit = new ClearedBytes(newPassphrase);
            authorities.Change(oldForms, newPassphrase, Screen.Progress);
        }
        finally
        {
            TypedText.ClearForms(oldForms, except: null);
        }

        if (customerCa is null)
        {
            Screen.Note("If `init` has created your own CA, its key has the old passphrase too. Repeat this command with --ca-folder FOLDER.");
        }

        Screen.Note("The old passphrase still opens earlier copies of these files. Replace your own copies.");
    }
}
