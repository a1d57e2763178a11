using Strongroom.CloudHsmCli.Attributes;
using Strongroom.Files;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// The defaults of CloudHSM for keys that the CLI creates, and the options that change them. These defaults differ from those of PKCS#11:
/// the keys are token keys, and every permitted use is stated.
/// </summary>
internal static class NewKey
{
    public static Option<string> LabelOption(string name = "--label") => CommonOptions.Required<string>(name, "the key's label", "LABEL");

    public static Option<bool> SessionOption { get; } =
        new("--session") { Description = "create a session key, which exists on one HSM and ends with this login" };

    public static Option<string[]> ShareWith { get; } =
        CommonOptions.Several("--share-crypto-users", "crypto users who may use the new key", "USERNAME", required: false);

    private static readonly Option<ulong> ManageQuorum = QuorumOption("--manage-key-quorum-value", "managing the key");
    private static readonly Option<ulong> UseQuorum = QuorumOption("--use-key-quorum-value", "using the key");
    private static readonly Option<ulong> ManagePrivateQuorum = QuorumOption("--manage-private-key-quorum-value", "managing the private key");
    private static readonly Option<ulong> UsePrivateQuorum = QuorumOption("--use-private-key-quorum-value", "using the private key");

    /// <summary>Returns the options that share a new key and set its quorums.</summary>
    /// <param name="ofPair">Selects the options for the private key of a key pair.</param>
    public static Option[] TermsOptions(bool ofPair = false) =>
        ofPair ? [ShareWith, ManagePrivateQuorum, UsePrivateQuorum] : [ShareWith, ManageQuorum, UseQuorum];

    /// <summary>Returns the users who share the new key, and how many approvals its use and management need.</summary>
    public static KeyTerms ReadTerms(Call call, bool ofPair = false) =>
        new(
            [.. (call.Get(ShareWith) ?? []).Select(name => name.ToLowerInvariant())],
            call.Get(ofPair ? ManagePrivateQuorum : ManageQuorum),
            call.Get(ofPair ? UsePrivateQuorum : UseQuorum)
        );

    private static Option<ulong> QuorumOption(string name, string what) =>
        new(name) { Description = $"approvals needed for {what}: 0, or 2 to 8 and at most the number of the key's users", HelpName = "N" };

    /// <summary>Returns the template of a secret key. By default it can sign and verify.</summary>
    public static AttributeList SecretKeyDefaults(string label, bool session) =>
        CommonDefaults(label, session)
            .Set(Cka.Private, true)
            .Set(Cka.Sensitive, true)
            .Set(Cka.Extractable, true)
            .Set(Cka.Encrypt, false)
            .Set(Cka.Decrypt, false)
            .Set(Cka.Wrap, false)
            .Set(Cka.Unwrap, false)
            .Set(Cka.Sign, true)
            .Set(Cka.Verify, true);

    /// <summary>Returns the template of a private key. By default it can't be used for anything.</summary>
    public static AttributeList PrivateKeyDefaults(string label, bool session) =>
        CommonDefaults(label, session)
            .Set(Cka.Private, true)
            .Set(Cka.Sensitive, true)
            .Set(Cka.Extractable, true)
            .Set(Cka.Decrypt, false)
            .Set(Cka.Unwrap, false)
            .Set(Cka.Sign, false);

    /// <summary>Returns the template of a pair's public key. A token key is visible without a login, because OpenSSH lists keys before it logs in.</summary>
    public static AttributeList PublicHalfDefaults(string label, bool session) => PublicKeyDefaults(label, session).Set(Cka.Private, session);

    /// <summary>Returns the first id that the user gave, or an id that the HSM replaces with the one from the public key.</summary>
    public static WireAttribute PairId(params IEnumerable<WireAttribute> given) =>
        given.FirstOrDefault(attribute => attribute.Type == Cka.Id, AttributeValue.Bytes(Cka.Id, KeyPairId.CreateProvisional()));

    /// <summary>Gives half of a pair the id from its public key if an HSM of 0.11.0 has kept the provisional id. The other half needs the same id.</summary>
    public static async Task ReplaceProvisionalIdAsync(HsmSession session, ulong key, CancellationToken cancel)
    {
        if (await session.GetAttributesAsync(key, [Cka.Id], cancel) is [{ Value: { } id }] && KeyPairId.IsProvisional(id.Span))
        {
            var publicKey = (await session.GetAttributesAsync(key, [Cka.PublicKeyInfo], cancel))[0].Value.GetValueOrDefault();
            var change = session.SetAttributesAsync(key, [AttributeValue.Bytes(Cka.Id, KeyPairId.Of(publicKey.Span))], cancel);
            await change.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // An unmodifiable key keeps its unique id.
        }
    }

    /// <summary>Returns the template of a public key. By default it can't be used for anything.</summary>
    public static AttributeList PublicKeyDefaults(string label, bool session) =>
        CommonDefaults(label, session).Set(Cka.Encrypt, false).Set(Cka.Wrap, false).Set(Cka.Verify, false);

    private static AttributeList CommonDefaults(string label, bool session) =>
        new AttributeList().Set(Cka.Token, !session).Set(Cka.Label, label).Set(Cka.Derive, false);
}
