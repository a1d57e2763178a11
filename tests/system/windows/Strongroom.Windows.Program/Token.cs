using Net.Pkcs11Interop.Common;
using Net.Pkcs11Interop.HighLevelAPI;
using Net.Pkcs11Interop.HighLevelAPI.Factories;
using Net.Pkcs11Interop.HighLevelAPI.MechanismParams;
using static Strongroom.Windows.Program;

namespace Strongroom.Windows;

/// <summary>Uses the PKCS#11 DLL through Pkcs11Interop, which has its own declarations of Windows's packed structures.</summary>
internal sealed class Token : IDisposable
{
    private static readonly ObjectAttributeFactory Attributes = new();
    private static readonly MechanismFactory Mechanisms = new();
    private static readonly MechanismParamsFactory Parameters = new();

    private readonly IPkcs11Library _library;
    private readonly ISlot _slot;
    private readonly ISession _session;

    public Token()
    {
        var factories = new Pkcs11InteropFactories();
        _library = factories.Pkcs11LibraryFactory.LoadPkcs11Library(factories, "cloudhsm_pkcs11.dll", AppType.MultiThreaded);
        _slot = _library.GetSlotList(SlotsType.WithTokenPresent).Single();
        _session = _slot.OpenSession(SessionType.ReadWrite);
        _session.Login(CKU.CKU_USER, Environment.GetEnvironmentVariable("CLOUDHSM_PIN"));
    }

    public void Token_info_is_readable()
    {
        ITokenInfo info = _slot.GetTokenInfo();
        Require(info.Label == Environment.GetEnvironmentVariable("STRONGROOM_TOKEN_LABEL") && info.TokenFlags.LoginRequired && info.SessionCount == 1);
        Require(_session.GetSessionInfo().SlotId == _slot.SlotId);
        Require(_slot.GetMechanismList().Contains(CKM.CKM_AES_GCM) && _slot.GetMechanismInfo(CKM.CKM_AES_GCM).MaxKeySize == 32);
    }

    public void Templates_keep_numbers_and_mechanism_lists()
    {
        List<CKM> allowed = [CKM.CKM_AES_GCM, CKM.CKM_AES_CMAC, (CKM)0x80001087];
        List<IObjectAttribute> template = [Attributes.Create(CKA.CKA_VALUE_LEN, 24UL), Attributes.Create(CKA.CKA_ALLOWED_MECHANISMS, allowed)];
        IObjectHandle key = _session.GenerateKey(Mechanisms.Create(CKM.CKM_AES_KEY_GEN), template);
        Require(Read(key, CKA.CKA_VALUE_LEN).GetValueAsUlong() == 24 && Read(key, CKA.CKA_KEY_TYPE).GetValueAsUlong() == (ulong)CKK.CKK_AES);
        Require(Read(key, CKA.CKA_ALLOWED_MECHANISMS).GetValueAsCkmList().ToHashSet().SetEquals(allowed));
        Require(Read(key, CKA.CKA_VALUE).CannotBeRead);
        Require(_session.FindAllObjects(template).Single().ObjectId == key.ObjectId);
    }

    public void Rsa_signs_with_pss_and_decrypts_with_oaep()
    {
        const ulong Hash = (ulong)CKM.CKM_SHA256,
            Mgf = (ulong)CKG.CKG_MGF1_SHA256;
        using IMechanismParams pss = Parameters.CreateCkRsaPkcsPssParams(Hash, Mgf, 32);
        using IMechanismParams oaep = Parameters.CreateCkRsaPkcsOaepParams(Hash, Mgf, (ulong)CKZ.CKZ_DATA_SPECIFIED, [0xAB]);
        IObjectHandle key = Find("cli");
        File.WriteAllBytes("cli.SHA256.Pss", _session.Sign(Mechanisms.Create(CKM.CKM_SHA256_RSA_PKCS_PSS, pss), key, Message));
        Require(_session.Decrypt(Mechanisms.Create(CKM.CKM_RSA_PKCS_OAEP, oaep), key, File.ReadAllBytes("cli.labelled")).SequenceEqual(Message));
    }

    // The expected value was computed with OpenSSL.
    public void Gcm_encrypts_a_known_vector()
    {
        IObjectHandle key = _session.CreateObject([
            .. Secret(CKK.CKK_AES),
            Attributes.Create(CKA.CKA_VALUE, "sixteen byte key"),
            Attributes.Create(CKA.CKA_ENCRYPT, true),
            Attributes.Create(CKA.CKA_DECRYPT, true),
        ]);
        using IMechanism gcm = Mechanisms.Create(CKM.CKM_AES_GCM, Parameters.CreateCkGcmParams([.. "twelve bytes"u8], 96, [.. "header"u8], 128));
        byte[] ciphertext = _session.Encrypt(gcm, key, [.. "text"u8]);
        Require(Convert.ToHexStringLower(ciphertext) == "7c3416cf0ecc138eb58a5a3a84af4c55a70e8175");
        Require("text"u8.SequenceEqual(_session.Decrypt(gcm, key, ciphertext)));
    }

    public void Ecdh_derives_a_key()
    {
        using IMechanismParams ecdh = Parameters.CreateCkEcdh1DeriveParams((ulong)CKD.CKD_NULL, null, File.ReadAllBytes("peer256.der")[^65..]);
        List<IObjectAttribute> template =
        [
            .. Secret(CKK.CKK_GENERIC_SECRET),
            Attributes.Create(CKA.CKA_VALUE_LEN, 32UL),
            Attributes.Create(CKA.CKA_SENSITIVE, false),
        ];
        IObjectHandle key = _session.DeriveKey(Mechanisms.Create(CKM.CKM_ECDH1_DERIVE, ecdh), Find("cli-ec"), template);
        File.WriteAllBytes("cli-ec.secret", Read(key, CKA.CKA_VALUE).GetValueAsByteArray());
    }

    /// <summary>Returns a function that signs the message with ECDSA and SHA-256, in its own session.</summary>
    public Func<byte[]> Signer(string label)
    {
        ISession session = _slot.OpenSession(SessionType.ReadOnly);
        IObjectHandle key = Find(label);
        IMechanism mechanism = Mechanisms.Create(CKM.CKM_ECDSA_SHA256);
        return () => session.Sign(mechanism, key, Message);
    }

    public void Dispose() => _library.Dispose();

    private static IObjectAttribute[] Secret(CKK type) => [Attributes.Create(CKA.CKA_CLASS, CKO.CKO_SECRET_KEY), Attributes.Create(CKA.CKA_KEY_TYPE, type)];

    private IObjectAttribute Read(IObjectHandle key, CKA type) => _session.GetAttributeValue(key, new List<CKA> { type })[0];

    private IObjectHandle Find(string label) =>
        _session.FindAllObjects([Attributes.Create(CKA.CKA_CLASS, CKO.CKO_PRIVATE_KEY), Attributes.Create(CKA.CKA_LABEL, label)]).Single();
}
