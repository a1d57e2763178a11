namespace Strongroom.Hsm.Authorization;

/// <summary>Operations that do not concern a particular key. They are the rows of <see cref="Permissions"/>.</summary>
internal enum Permission
{
    ReadClusterInfo,
    ListUsers,
    Digest,
    DrawRandom,
    SeedRandom,
    UseLocalSocket,

    /// <summary>C_FindObjects, C_GetAttributeValue and C_GetObjectSize, for objects that the caller can see.</summary>
    SeeObjects,

    UseKeys,

    /// <summary>C_CreateObject, C_CopyObject, C_GenerateKey, C_GenerateKeyPair, C_UnwrapKey, C_DeriveKey.</summary>
    MakeObjects,

    DestroyObjects,
    SetAttributes,

    /// <summary>Share the caller's own keys, and end sharing them.</summary>
    ShareKeys,

    /// <summary>See the owner and users of a key that the caller can see, and how many approvals it needs.</summary>
    SeeKeyInfo,

    /// <summary>CKA_TRUSTED.</summary>
    SetTrusted,

    /// <summary>Find objects of other users, and read the attributes that identify them.</summary>
    ListAllObjects,

    /// <summary>For crypto-users, appliance users and auditors. For admins, every change of a password is <see cref="ChangePasswords"/>.</summary>
    ChangeOwnPassword,
    ChangePasswords,
    CreateUsers,
    DeleteUsers,

    /// <summary>The settings of the cluster.</summary>
    ReadSettings,
    ChangeSettings,

    /// <summary>Register the user's own public key for approvals.</summary>
    RegisterQuorumKey,

    /// <summary>For crypto-users. For admins, every change of a second factor is <see cref="ChangeMfa"/>.</summary>
    ChangeOwnMfa,
    ChangeMfa,
    ReadTrustAnchors,
    ChangeTrustAnchors,
    ReadMtlsEnforcement,
    SetMtlsEnforcement,
    GenerateAdminTokens,
    GenerateKeyTokens,
    ListTokens,
    DeleteTokens,
    ReadQuorumSettings,
    SetQuorumValues,
    SetQuorumTimeouts,

    ReadAudit,

    /// <summary>Get a request for a certificate of the cluster's present or next key. Clients notice nothing until the certificate is installed.</summary>
    RequestCertificate,

    /// <summary>Install another certificate for the cluster's present or next key.</summary>
    RenewCertificate,

    /// <summary>Check the certificate of the HSM's TPM. This can occupy the TPM for many seconds.</summary>
    CheckTpm,

    /// <summary>Destroy the root key of the HSM that gets the request.</summary>
    ZeroizeHsm,

    /// <summary>Replace the cluster key, or change the schedule for this.</summary>
    RotateClusterKey,

    /// <summary>Enrol and withdraw KMS servers, and the clusters with which KMS keys can be exchanged.</summary>
    ManageKmsServers,
    ListKmsServers,

    /// <summary>Export users and keys for a clone of the cluster, and import them from it.</summary>
    Replicate,

    /// <summary>Create keys that are returned as encrypted tokens, and use the keys of tokens.</summary>
    UseKeyTokens,
}
