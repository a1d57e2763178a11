using Strongroom.CloudHsmCli.Crypto;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key generate-symmetric: generates a secret key in the HSM.</summary>
internal static class GenerateSymmetricCommand
{
    private static readonly Option<string> Label = NewKey.LabelOption();
    private static readonly Option<ulong> Length = CommonOptions.Required<ulong>("--key-length-bytes", "length of the key in bytes", "N");
    private static readonly Option<string[]> Attributes = CommonOptions.Attributes();

    public static IEnumerable<Command> CreateAll(CommandShell shell)
    {
        yield return Create(shell, "aes", "Generate an AES key (16, 24 or 32 bytes)", Ckm.AesKeyGen);
        yield return Create(shell, "generic-secret", "Generate a secret of 1 to 800 bytes, for HMAC", Ckm.GenericSecretKeyGen);
    }

    private static Command Create(CommandShell shell, string name, string description, ulong mechanism) =>
        shell.Define(name, description, call => RunAsync(call, mechanism), [Label, Length, NewKey.SessionOption, Attributes, .. NewKey.TermsOptions()]);

    private static async Task<JsonNode> RunAsync(Call call, ulong mechanism)
    {
        var template = NewKey
            .SecretKeyDefaults(call.Need(Label), call.Get(NewKey.SessionOption))
            .Set(Cka.ValueLen, call.Need(Length))
            .Set(call.Get(Attributes) ?? []);
        var session = await call.SessionAsync();
        var key = await session.GenerateKeyAsync(Mechanisms.Plain(mechanism), template.ToArray(), NewKey.ReadTerms(call), call.Cancel);
        return new JsonObject { ["key"] = await KeyView.ReadAsync(session, key, call.Cancel) };
    }
}
