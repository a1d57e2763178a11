namespace Strongroom.Hsm.Mechanisms;

/// <summary>A mechanism with its parameter, as the caller has sent it. The shape of the parameter decides which fields are present.</summary>
/// <param name="Number">CK_MECHANISM_TYPE.</param>
/// <param name="Shape">The shape in which the caller has encoded the parameter.</param>
/// <param name="Iv">Bytes: the parameter itself; Gcm, Ccm: nonce; Ctr: counter block; Oaep: label; Ecdh: public point; Eddsa: context; Hkdf, Pbkdf2: salt;
/// EncryptData: IV.</param>
/// <param name="Aad">Gcm, Ccm: associated data; Ecdh: shared data; Hkdf: info; EncryptData: the data.</param>
/// <param name="Bits">Gcm: tag bits; Ctr: counter bits; Ccm: tag bytes; Pss: salt bytes; Length: output bytes; RsaAesWrap: AES key bits; Pbkdf2: iterations;
/// Eddsa: 1 for the prehash form.</param>
/// <param name="Hash">Gcm, Ccm: CK_GENERATOR_FUNCTION of a message's IV; Pss, Oaep, RsaAesWrap, Hkdf: hash mechanism; Ecdh: key derivation function; Sp800108,
/// Pbkdf2: pseudo-random function.</param>
/// <param name="Mgf">Gcm, Ccm: number of IV bits that stay fixed when the rest is generated; Pss, Oaep, RsaAesWrap: mask generation
/// function; Hkdf: salt type.</param>
/// <param name="Length">Ccm: length of the data in bytes; Hkdf: handle of the salt key.</param>
/// <param name="Parts">Sp800108: the data parameters in order.</param>
/// <param name="OtherKey">Hkdf: the salt key, after the HSM has opened it.</param>
public readonly record struct MechanismCall(
    ulong Number,
    ParameterShape Shape = ParameterShape.None,
    ReadOnlyMemory<byte>? Iv = null,
    ReadOnlyMemory<byte>? Aad = null,
    ulong? Bits = null,
    ulong? Hash = null,
    ulong? Mgf = null,
    ulong? Length = null,
    DerivationPart[]? Parts = null,
    Keys.KeyMaterial? OtherKey = null
);
