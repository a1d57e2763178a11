using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Keys;
using Strongroom.CloudHsmCli.Logins;
using Strongroom.KeyFiles;
using Strongroom.KeyFiles.Importing;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>key import pkcs8, pkcs12, jwk and raw: import private and secret keys from files. AWS's tool imports only public keys.</summary>
internal static class ImportKeyCommands
{
    private static readonly Dictionary<string, KeyKind> SecretClasses = new()
    {
        ["aes"] = KeyKind.Aes,
        ["des3"] = KeyKind.Des3,
        ["generic-secret"] = KeyKind.GenericSecret,
    };

    private static readonly Option<string> Path = CommonOptions.Path("the file");
    private static readonly Option<string> Label = NewKey.LabelOption();
    private static readonly Option<string?> PublicLabel = new("--public-label")
    {
        Description = "also store the public key, with this label",
        HelpName = "LABEL",
    };
    private static readonly Option<string?> Passphrase = new("--passphrase")
    {
        Description = "password of an encrypted file (default: ask)",
        HelpName = "PASSPHRASE",
    };
    private static readonly Option<bool> KeepText = new(RawKeyFile.KeepText)
    {
        Description = "use the file's text as the key, even if it looks like Base64 or hexadecimal digits",
    };
    private static readonly Option<string[]> Attributes = CommonOptions.Attributes();
    private static readonly Option<string[]> PublicAttributes = CommonOptions.Attributes("--public-attributes");
    private static readonly Option<string> SecretClass = CommonOptions.OneOf(
        "--key-type-class",
        "the type of the key in the file",
        "CLASS",
        [.. SecretClasses.Keys]
    );

    private static readonly Option<string> OctClass = new Option<string>("--key-type-class")
    {
        Description = "the key type, for a JWK of kty oct",
        HelpName = "CLASS",
        DefaultValueFactory = _ => "generic-secret",
    }.AcceptOnlyFromAmong([.. SecretClasses.Keys]);

    public static IEnumerable<Command> CreateAll(CommandShell shell)
    {
        Option[] common = [Path, Label, PublicLabel, NewKey.SessionOption, Attributes, PublicAttributes];
        yield return Define(
            shell,
            "pkcs8",
            "Import a private key from PEM, DER, OpenSSH or PuTTY, also encrypted. Example: key import pkcs8 --path key.pem --label web --attributes sign=true",
            ReadPrivateKey,
            [.. common, Passphrase]
        );
        yield return Define(shell, "pkcs12", "Import the private key of a PKCS#12 file or a Java keystore", ReadPrivateKey, [.. common, Passphrase]);
        yield return Define(shell, "jwk", "Import a private or secret JSON Web Key", ReadJwk, [.. common, OctClass]);
        yield return Define(
            shell,
            "raw",
            "Import a secret key from a file of raw bytes. Example: key import raw --path key.bin --label data --key-type-class aes",
            ReadRawKey,
            Path,
            Label,
            NewKey.SessionOption,
            Attributes,
            SecretClass,
            KeepText
        );
    }

    private static Command Define(CommandShell shell, string name, string description, Func<Call, string, byte[], ClearKey> read, params Option[] options) =>
        shell.Define(name, description, call => RunAsync(call, read), options);

    private static ClearKey ReadPrivateKey(Call call, string path, byte[] file) =>
        PrivateKeyChoice.Read(path, file, () => PasswordChoice.ReadExisting(call.Prompt, call.Get(Passphrase)));

    private static ClearKey ReadJwk(Call call, string path, byte[] file) => Jwk.Read(path, file, SecretClasses[call.Need(OctClass)].Number);

    private static ClearKey ReadRawKey(Call call, string path, byte[] file)
    {
        var kind = call.Need(SecretClass);
        var notes = RawKeyFile.Check(path, file, kind, call.Get(KeepText));
        return new ClearKey(Cko.SecretKey, SecretClasses[kind].Number, [.. file]) { Notes = notes };
    }

    private static async Task<JsonNode> RunAsync(Call call, Func<Call, string, byte[], ClearKey> read)
    {
        var path = call.Need(Path);
        using var file = SecretFile.Read(path);
        using var key = read(call, path, file.Bytes);
        var isPrivate = key.Class == Cko.PrivateKey;
        var template = BuildTemplate(call, isPrivate ? NewKey.PrivateKeyDefaults : NewKey.SecretKeyDefaults, call.Need(Label), Attributes);
        var publicTemplate = call.Get(PublicLabel) switch
        {
            null when call.Get(PublicAttributes) is [_, ..] => throw new CommandRefusedException($"{PublicAttributes.Name} needs {PublicLabel.Name}"),
            null => null,
            _ when !isPrivate => throw new CommandRefusedException($"{PublicLabel.Name}: a secret key has no public key"),
            var label => BuildTemplate(call, NewKey.PublicHalfDefaults, label, PublicAttributes),
        };

        var cluster = await call.LoggedInAsync();
        var session = await cluster.SessionAsync(call.Cancel);
        var importer = new KeyImporter(new SessionTarget(session, cluster.Login!.Name, call.Cancel), key);
        var stored = await importer.StoreAsync(template, publicTemplate);
        var answer = new JsonObject { ["key"] = await KeyView.ReadAsync(session, stored.Key, call.Cancel) };
        if (stored.PublicKey is { } publicKey)
        {
            answer["public_key"] = await KeyView.ReadAsync(session, publicKey, call.Cancel);
        }

        string[] duplicateNote = stored.IsNew ? [] : ["the HSM already had this key with this label"];
        string[] notes = [.. duplicateNote, .. key.Notes, .. await importer.DescribeOthersAsync(stored.Key)];
        if (notes is not [])
        {
            answer["notes"] = new JsonArray([.. notes.Select(note => JsonValue.Create(note))]);
        }

        answer["message"] = "Successfully imported key";
        return answer;
    }

    private static ImportTemplate BuildTemplate(Call call, Func<string, bool, AttributeList> defaults, string label, Option<string[]> attributes)
    {
        var requested = new AttributeList().Set(Cka.Label, label).Set(call.Get(attributes) ?? []);
        return new ImportTemplate(requested.ToArray(), defaults(label, call.Get(NewKey.SessionOption)).ToArray());
    }
}
