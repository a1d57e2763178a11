using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Crypto;
using Strongroom.CloudHsmCli.Importing;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// key export: exports a key for use elsewhere, encrypted with a key of the cluster or with the recipient's public RSA key. Private keys
/// are exported as PKCS#8, secret keys as their bytes. With RSA, the key is wrapped by CKM_RSA_AES_KEY_WRAP (PKCS#11 3.2, 6.1.22: an
/// AES-256 key encrypted with OAEP, then RFC 5649), which cloud providers accept for imports. With AES, it is wrapped by RFC 5649. The HSM
/// applies the same rules as for `key wrap`.
/// </summary>
internal static class ExportKeyCommand
{
    private static readonly Option<string[]> Filter = CommonOptions.Filter();
    private static readonly Option<string[]> Wrapping = CommonOptions.Filter("--wrapping-filter", required: false);
    private static readonly Option<string?> Recipient = new("--recipient") { Description = "the recipient's RSA public key, PEM", HelpName = "PATH" };
    private static readonly Option<string> Path = CommonOptions.Path("the file for the wrapped key");
    private static readonly Option<string?> WrappingApproval = ApprovalFile.CreateOption("--wrapping-approval", "the wrapping key");
    private static readonly Option<string> Hash = new Option<string>("--hash-function")
    {
        Description = "the hash of OAEP and its mask",
        HelpName = "HASH",
        DefaultValueFactory = _ => "sha256",
    }.AcceptOnlyFromAmong([.. HashFunction.All.Select(hash => hash.Name)]);

    public static Command Create(CommandShell shell) =>
        shell.Define(
            "export",
            "Export a key, wrapped for a recipient. Example: key export --filter attr.label=data --recipient their-public.pem --path data.wrapped",
            RunAsync,
            Filter,
            Wrapping,
            Recipient,
            Path,
            Hash,
            ApprovalFile.Option,
            WrappingApproval
        );

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var filter = KeyFilter.Parse(call.Need(Filter));
        var wrappingTerms = call.Get(Wrapping) is { Length: > 0 } terms ? terms : null;
        var recipient = call.Get(Recipient);
        if ((wrappingTerms is null) == (recipient is null))
        {
            throw new CommandRefusedException($"Give either {Recipient.Name} or {Wrapping.Name}");
        }

        var recipientKey = recipient is null ? null : SecretFile.ReadPublicKey(recipient, [Ckk.Rsa]);
        var session = await call.SessionAsync();
        var key = await filter.FindOneAsync(session, call.Cancel);
        var storedKey = recipientKey is null
            ? await KeyFilter.Parse(wrappingTerms!).FindOneAsync(session, call.Cancel)
            : await FindTrustedAsync(session, recipientKey, call.Cancel);
        var wrappingKey = storedKey ?? await session.CreateObjectAsync(SessionKeyTemplate(recipientKey!), call.Cancel);
        try
        {
            var (name, mechanism) = await ChooseMechanismAsync(call, session, wrappingKey);
            await ApprovalFile.SendIfGivenAsync(call, WrappingApproval);
            await ApprovalFile.SendIfGivenAsync(call);
            var reply = await session.WrapKeyAsync(mechanism, wrappingKey, key, call.Cancel);
            DurableFile.WriteOutput(call.Need(Path), reply.Wrapped.Span); // The user may delete the key next, so the file must be safely on disk.
            return new JsonObject
            {
                ["key-reference"] = KeyReference.Format(key),
                ["method"] = name,
                ["path"] = call.Need(Path),
                ["message"] = "Key exported successfully",
            };
        }
        catch (HsmRefusedException refused) when (storedKey is null && refused.Rv == Ckr.KeyNotWrappable)
        {
            var import = $"cloudhsm-cli key import pem --path {recipient} --key-type-class rsa-public --label recipient --attributes wrap=true";
            throw new CommandRefusedException(
                $"{RefusalText.Of(refused)}. Admins can trust only a stored key, so if it is not stored yet, first run: {import}",
                refused
            );
        }
        finally
        {
            if (storedKey is null)
            {
                await session.DestroyObjectAsync(wrappingKey, CancellationToken.None); // Created only for this export.
            }
        }
    }

    // Returns the recipient's key if it is stored, and admins trust it. A session key can't be trusted.
    private static async Task<ulong?> FindTrustedAsync(HsmSession session, WireAttribute[] components, CancellationToken cancel)
    {
        var template = new AttributeList().Set(Cka.Class, KeyClass.Public.Number).Set(Cka.Trusted, true).Set(Cka.Wrap, true).Set(components);
        return await session.FindAsync(template.ToArray(), cancel) is [var trusted, ..] ? trusted : null;
    }

    private static async Task<(string Name, WireMechanism Mechanism)> ChooseMechanismAsync(Call call, HsmSession session, ulong wrappingKey)
    {
        var hash = HashFunction.Named(call.Need(Hash));
        var attributes = await session.GetAttributesAsync(wrappingKey, [Cka.KeyType], call.Cancel);
        return AttributeValue.ReadNumber((attributes[0].Value ?? default).Span) switch
        {
            Ckk.Rsa => ("rsa-aes", Mechanisms.RsaAes(hash.Mechanism, hash.Mgf)),
            Ckk.Aes => ("aes-zero-pad", Mechanisms.Plain(Ckm.AesKeyWrapKwp)),
            _ => throw new CommandRefusedException("The wrapping key is neither AES nor RSA"),
        };
    }

    private static WireAttribute[] SessionKeyTemplate(WireAttribute[] components) =>
        new AttributeList().Set(Cka.Class, KeyClass.Public.Number).Set(Cka.Token, false).Set(Cka.Wrap, true).Set(components).ToArray();
}
