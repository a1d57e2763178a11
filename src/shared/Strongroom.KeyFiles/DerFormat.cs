namespace Strongroom.KeyFiles;

internal enum DerFormat
{
    Other,
    Pkcs1,
    Sec1,
    Dsa,
    Pkcs8,
    EncryptedPkcs8,
    Pkcs12,
    Pkcs7,
    Certificate,
    PublicKey,
    Pkcs1PublicKey,
}
