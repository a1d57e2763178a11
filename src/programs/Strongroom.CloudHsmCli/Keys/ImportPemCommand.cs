using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Importing;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key import pem: imports a public key from a PEM file.</summary>
internal static class ImportPemCommand
{
    private const string EcPublic = "ec-public";
    private const string RsaPublic = "rsa-public";

    private static readonly Option<string> Path = CommonOptions.Path("the PEM file");
    private static readonly Option<string> Label = NewKey.LabelOption();
    private static readonly Option<string> KeyTypeClass = CommonOptions.OneOf(
        "--key-type-class",
        "the type of the key in the file",
        "CLASS",
        EcPublic,
        RsaPublic
    );

    private static readonly Option<string[]> Attributes = CommonOptions.Attributes();

    public static Command Create(CommandShell shell) =>
        shell.Define("pem", "Import a public key from a PEM file", RunAsync, Path, Label, KeyTypeClass, NewKey.SessionOption, Attributes);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var path = call.Need(Path);
        var template = NewKey.PublicKeyDefaults(call.Need(Label), call.Get(NewKey.SessionOption)).Set(Cka.Class, KeyClass.Public.Number);
        ulong[] wanted = call.Need(KeyTypeClass) == RsaPublic ? [Ckk.Rsa] : [Ckk.Ec, Ckk.EcEdwards, Ckk.EcMontgomery];
        template.Set(SecretFile.ReadPublicKey(path, wanted)).Set(NewKey.PairId()).Set(call.Get(Attributes) ?? []);
        var session = await call.SessionAsync();
        var key = await session.CreateObjectAsync(template.ToArray(), call.Cancel);
        await NewKey.ReplaceProvisionalIdAsync(session, key, call.Cancel);
        return new JsonObject { ["key"] = await KeyView.ReadAsync(session, key, call.Cancel), ["message"] = "Successfully imported key" };
    }
}
