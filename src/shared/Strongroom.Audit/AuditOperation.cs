namespace Strongroom.Audit;

/// <summary>Logged operations. Logs store the numbers, so never reuse one. <c>AwsOpcodes</c> has AWS's names.</summary>
public enum AuditOperation
{
    None = 0,

    // ---- logins and sessions ----
    Login = 1,
    Logout = 2,
    ResumeLogin = 3, // with a ticket on a new connection
    EndInstance = 4,
    OpenSession = 5,
    CloseSession = 6,

    // ---- users and quorum ----
    CreateUser = 16,
    DeleteUser = 17,
    ChangePassword = 18,
    Activate = 19,
    LockUser = 20,
    UnlockUser = 21,
    RegisterApprovalKey = 22,
    SetQuorum = 23,
    ApproveToken = 24,
    DeleteToken = 25,
    GetToken = 26,
    ChangeMfa = 27,

    // ---- objects and keys ----
    CreateObject = 32,
    CopyObject = 33,
    ModifyObject = 34,
    DestroySessionObject = 35,
    DestroyObject = 36,
    ShareKey = 37,
    UnshareKey = 38,
    GenerateKey = 39,
    GenerateKeyPair = 40,
    WrapKey = 41,
    UnwrapKey = 42,
    DeriveKey = 43,
    EncapsulateKey = 44,
    DecapsulateKey = 45,
    ReadSecretValue = 46, // CKA_VALUE of a key that is not sensitive
    AttestKey = 47,
    GiveKey = 48, // to a new owner. Without a key: all objects of the user whom the next DeleteUser of this login names

    // ---- uses of keys ----
    Encrypt = 64,
    Decrypt = 65,
    Sign = 66,
    Verify = 67,
    Digest = 68,
    SignRecover = 69,
    VerifyRecover = 70,
    GenerateRandom = 71,
    SeedRandom = 72,

    // ---- the HSM and its cluster ----
    BackupBegin = 80,
    BackupEnd = 81,
    RestoreBegin = 82,
    RestoreEnd = 83,
    DestroyClusterKeys = 95, // of earlier epochs, after a rotation
    CreateCluster = 96,
    InitializeCluster = 97,
    InstallIdentity = 98,
    EraseHsm = 99,
    Start = 100,
    Stop = 101,
    Unseal = 102,
    AdvanceEpoch = 103,
    AcceptStore = 104,
    ChangeSetting = 105,
    RenewCertificate = 106, // installs another certificate of the cluster
    RegisterTrustAnchor = 107,
    DeregisterTrustAnchor = 108,
    SetMtlsEnforcement = 109,
    AdmitHsm = 110,
    WithdrawHsm = 111,

    // ---- the log itself ----
    AuditAlarm = 112, // 80 or 95 % of the log's space is used
    AuditRefusals = 113, // how many operations were refused or not logged while the log was full
    AuditCut = 114,
    AuditRecovery = 115,
    AuditRead = 116,
    AuditSummary = 117, // how many events were only counted, for each operation
    AuditKept = 118, // repeats a change whose segment is deleted; see ChangeEvents

    // ---- clones ----
    SendReplica = 120,
    ReceiveReplica = 121,

    // ---- the KMS ----
    EnrolKmsServer = 128,
    WithdrawKmsServer = 129,
    GetMetadataKey = 130, // the key under which the KMS encrypts its own records
    MakeKeyToken = 131,
    SealData = 132,
    OpenData = 133,
    UseKeyToken = 134,
    BeginKeyImport = 135,
    FinishKeyImport = 136,
    ScheduleKeyEnd = 137,
    CancelKeyEnd = 138,
    BeginTokenEpoch = 139, // from now on, key tokens are encrypted under a new key
    EndTokenEpoch = 140, // the key of an old epoch was destroyed
    EnrolKeyPartner = 141,
    WithdrawKeyPartner = 142,
    SendKeyTokens = 143, // sends a multi-Region key to another cluster
    ReceiveKeyTokens = 144,
    ApproveRepair = 145, // of the KMS, by admins
    RotateKmsKey = 150, // enrols the next identity of a KMS server
    ScheduleKmsRotation = 151,
    ReplaceKmsIdentity = 152, // withdraws the old identity
    UseMetadataKey = 153, // from now on, the KMS's records are encrypted under a new key

    // ---- requests for approvals ----
    OpenRequest = 160,
    ApproveRequest = 161,
    RejectRequest = 162,
    ApproveWithPassword = 163,
}
