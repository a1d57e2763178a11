using Strongroom.Files;

namespace Strongroom.Hsm.Outcomes;

/// <summary>
/// All refusals of the module. Refusals about a mechanism's parameter are with the mechanisms. A text never depends on a secret, and never
/// says why a decryption failed.
/// </summary>
public static class Refusals
{
    // Templates and attributes.
    public static readonly Cause TemplateTooLong = new(Rv.TemplateInconsistent, "the template has more than 128 attributes, or more than 128 KiB");
    public static readonly Cause AttributeUnknown = new(Rv.AttributeTypeInvalid, "this HSM does not know the attribute");
    public static readonly Cause AttributeTwice = new(Rv.TemplateInconsistent, "the template contains the attribute twice");
    public static readonly Cause AttributeValue = new(Rv.AttributeValueInvalid, "the attribute's value has the wrong length or form");
    public static readonly Cause AttributeMissing = new(Rv.TemplateIncomplete, "the attribute is required here");
    public static readonly Cause AttributeNotOfKind = new(
        Rv.TemplateInconsistent,
        "the attribute can't be used for this type of object, or not when it is created in this way"
    );
    public static readonly Cause AttributeReadOnly = new(Rv.AttributeReadOnly, "this user can't set the attribute to this value now");
    public static readonly Cause AttributeContradictsKey = new(Rv.AttributeValueInvalid, "the attribute's value does not match the object's content");
    public static readonly Cause KindUnknown = new(Rv.AttributeValueInvalid, "this HSM does not support objects of this class and key type");
    public static readonly Cause CertificateNowhere = new(
        Rv.TemplateIncomplete,
        "a certificate needs a value, or a URL with the hashes of its subject's and its issuer's public keys"
    );
    public static readonly Cause MechanismMakesOtherKind = new(Rv.TemplateInconsistent, "the mechanism creates keys of another class or type");
    public static readonly Cause TemplateOfKeyViolated = new(
        Rv.TemplateInconsistent,
        "the template does not match the template that the other key requires for new keys"
    );
    public static readonly Cause NotModifiable = new(Rv.ActionProhibited, "the object's CKA_MODIFIABLE is false");
    public static readonly Cause NotCopyable = new(Rv.ActionProhibited, "the object's CKA_COPYABLE is false");
    public static readonly Cause NotDestroyable = new(Rv.ActionProhibited, "the object's CKA_DESTROYABLE is false");
    public static readonly Cause Secret = new(Rv.AttributeSensitive, "the key is sensitive or can't be extracted");

    public static readonly Cause QueryMalformed = new(
        Rv.ArgumentsBad,
        "the search query is not valid: it can have at most 256 steps, and one result must remain"
    );

    // Objects and keys.
    public static readonly Cause ObjectUnknown = new(Rv.ObjectHandleInvalid, "the object does not exist, or this user can't see it");
    public static readonly Cause KeyUnknown = new(Rv.KeyHandleInvalid, "the key does not exist, or this user can't see it");
    public static readonly Cause WrappingKeyUnknown = new(Rv.WrappingKeyHandleInvalid, "the wrapping key does not exist, or this user can't see it");
    public static readonly Cause UnwrappingKeyUnknown = new(Rv.UnwrappingKeyHandleInvalid, "the unwrapping key does not exist, or this user can't see it");
    public static readonly Cause NotAKey = new(Rv.KeyHandleInvalid, "the object is not a key");
    public static readonly Cause NotOwner = new(Rv.ActionProhibited, "only the object's owner may do this");
    public static readonly Cause OwnerOnlyUse = new(Rv.KeyFunctionNotPermitted, "only the key's owner may use it in this way");
    public static readonly Cause WrappingKeyEncryptsNoData = new(
        Rv.KeyFunctionNotPermitted,
        "a key that can wrap or unwrap can't derive keys by encrypting data, because this could reveal wrapped keys"
    );
    public static readonly Cause KeyMayNot = new(Rv.KeyFunctionNotPermitted, "the key's usage attribute for this operation is false");
    public static readonly Cause KeyNotForMechanism = new(Rv.MechanismInvalid, "the key's CKA_ALLOWED_MECHANISMS does not name this mechanism");
    public static readonly Cause Unextractable = new(Rv.KeyUnextractable, "the key's CKA_EXTRACTABLE is false");
    public static readonly Cause WrapsUnderTrustedOnly = new(
        Rv.KeyNotWrappable,
        "the key can be wrapped only with trusted keys, and the wrapping key's CKA_TRUSTED is false"
    );
    public static readonly Cause ClusterWrapsUnderTrustedOnly = new(
        Rv.KeyNotWrappable,
        "in this cluster sensitive keys can be wrapped only with trusted keys (setting wrap-with-trusted), and the wrapping key's CKA_TRUSTED is false. Admins can trust it: strongroom key trust"
    );
    public static readonly Cause TrustedKeyOnlyWraps = new(
        Rv.KeyFunctionNotPermitted,
        "in this cluster a trusted secret key, and each key with its value, can only wrap and unwrap other keys (setting wrap-with-trusted). Use another key"
    );
    public static readonly Cause TrustedKeyNeedsFullTag = new(
        Rv.MechanismParamInvalid,
        "in this cluster trusted keys need a tag of 128 bits (setting wrap-with-trusted). To unwrap older data, admins can turn short-wrap-tags on"
    );
    public static readonly Cause TrustedKeyWrapsSafely = new(
        Rv.MechanismInvalid,
        "in this cluster trusted keys can wrap and unwrap only with AES key wrap, RSA-OAEP and CKM_RSA_AES_KEY_WRAP (setting wrap-with-trusted). Choose one of these mechanisms"
    );
    public static readonly Cause TrustedGcmUnwrapOff = new(
        Rv.MechanismInvalid,
        "in this cluster trusted keys don't unwrap with AES-GCM (setting wrap-with-trusted). To unwrap older data, admins can turn trusted-gcm-unwrap on"
    );
    public static readonly Cause TrustNeedsRandomKey = new(
        Rv.ActionProhibited,
        "the key can't be trusted, because somebody may know its value (setting wrap-with-trusted). Generate an AES key with extractable=false and allowed-mechanisms=aes-key-wrap"
    );
    public static readonly Cause TrustNeedsWrappingKey = new(
        Rv.ActionProhibited,
        "the key can't be trusted, because it allows more than AES key wrap (setting wrap-with-trusted). Generate an AES key with extractable=false and allowed-mechanisms=aes-key-wrap"
    );
    public static readonly Cause TrustNeedsHiddenHalf = new(
        Rv.ActionProhibited,
        "the key can't be trusted, because its private half was extractable or is not stored in this cluster (setting wrap-with-trusted). Generate a pair whose private key has extractable=false"
    );
    public static readonly Cause TrustedPairOnlyUnwraps = new(
        Rv.KeyFunctionNotPermitted,
        "in this cluster the private half of a trusted RSA key can only unwrap with CKM_RSA_AES_KEY_WRAP (setting wrap-with-trusted). For other uses, generate another pair"
    );
    public static readonly Cause AdminClearsTrusted = new(
        Rv.AttributeReadOnly,
        "in this cluster only an admin can set CKA_TRUSTED to false (setting wrap-with-trusted). Ask an admin to run: strongroom key untrust"
    );
    public static readonly Cause TrustedKeyNotChanged = new(
        Rv.AttributeReadOnly,
        "in this cluster a trusted key, or its private half, can't be changed in this way (setting wrap-with-trusted): an admin must first set CKA_TRUSTED to false"
    );
    public static readonly Cause TrustedPairNeedsRsaAes = new(
        Rv.MechanismInvalid,
        "the private half of this trusted key can't unwrap RSA-OAEP (setting wrap-with-trusted). Wrap with CKM_RSA_AES_KEY_WRAP (rsa-aes)"
    );
    public static readonly Cause TrustNeedsUnwrapping = new(
        Rv.ActionProhibited,
        "the key can't be trusted, because it may not unwrap what it wraps (setting wrap-with-trusted). Generate one with unwrap=true and no unwrap template (docs/reference/configuration.md)"
    );
    public static readonly Cause WrappingLosesQuorum = new(
        Rv.KeyNotWrappable,
        "the wrapped key could be unwrapped with fewer approvals than it needs (setting wrap-with-trusted). Wrap it with a trusted key whose quorum value is at least as high"
    );
    public static readonly Cause TrustedKeyNotDestroyed = new(
        Rv.ActionProhibited,
        "in this cluster a trusted AES or RSA key, or its private half, can't be destroyed (setting wrap-with-trusted): an admin must first set CKA_TRUSTED to false"
    );
    public static readonly Cause SensitiveNotDigested = new(
        Rv.KeyIndigestible,
        "in this cluster sensitive keys can't be digested (setting wrap-with-trusted). To compare keys, use CKA_CHECK_VALUE"
    );
    public static readonly Cause UnwrappedIsSensitive = new(
        Rv.TemplateInconsistent,
        "in this cluster unwrapped keys must be sensitive (setting wrap-with-trusted): set CKA_SENSITIVE to true"
    );
    public static readonly Cause WrapTemplateRefuses = new(Rv.KeyHandleInvalid, "the wrapping key's CKA_WRAP_TEMPLATE does not allow wrapping this key");
    public static readonly Cause PublicNotWrapped = new(Rv.KeyNotWrappable, "public keys can't be wrapped");
    public static readonly Cause SessionKeyNotShared = new(Rv.ActionProhibited, "a session key can't be shared");
    public static readonly Cause ShareUserUnknown = new(Rv.ArgumentsBad, "the key can't be shared: there is no crypto-user with this name");
    public static readonly Cause SharedWithOwner = new(Rv.ArgumentsBad, "this user owns the key");
    public static readonly Cause AlreadyShared = new(Rv.ArgumentsBad, "the key is shared with this user already");
    public static readonly Cause NotShared = new(Rv.ArgumentsBad, "the key is not shared with this user");
    public static readonly Cause QuorumValue = new(
        Rv.ArgumentsBad,
        "Invalid quorum value provided. A key needs no approvals, or 2 to 8, and not more than it has users including its owner"
    );
    public static readonly Cause TooManyShares = new(Rv.DeviceMemory, "the key is already shared with the maximum number of users");
    public static readonly Cause TooManyObjects = new(Rv.DeviceMemory, "the instance has the maximum number of session objects");

    // Mechanisms and operations.
    public static readonly Cause MechanismUnknown = new(Rv.MechanismInvalid, "this HSM does not support the mechanism for this operation");
    public static readonly Cause Pkcs1Off = new(
        Rv.MechanismInvalid,
        "an admin has turned off decryption with RSA PKCS#1 v1.5 in this cluster (cloudhsm-cli cluster setting)"
    );
    public static readonly Cause TooManyFailures = new(
        Rv.FunctionFailed,
        "too many decryptions with RSA PKCS#1 v1.5 failed for this user: wait some minutes before the next one"
    );
    public static readonly Cause OperationOpen = new(Rv.OperationActive, "an operation of this kind is already open in the session");
    public static readonly Cause NoOperation = new(Rv.OperationNotInitialized, "no operation of this kind is open in the session");
    public static readonly Cause PartForgotten = new(Rv.OperationNotInitialized, "the HSM no longer has its answer to this part; begin the operation again");
    public static readonly Cause TooManyOperations = new(Rv.DeviceMemory, "the instance has the maximum number of open operations");
    public static readonly Cause UseUnknown = new(Rv.ArgumentsBad, "unknown use of a key");
    public static readonly Cause KeyNotDigestible = new(Rv.KeyIndigestible, "only secret keys can be digested");
    public static readonly Cause HalfOfPairLost = new(
        Rv.FunctionFailed,
        "the key pair was created, but its session key was lost with its HSM: destroy its token key and generate the pair again"
    );
    public static readonly Cause CiphertextLost = new(
        Rv.FunctionFailed,
        "the key was created, but the reply with its ciphertext was lost and this HSM no longer has it: destroy the key and encapsulate again"
    );
    public static readonly Cause TooLong = new(Rv.ArgumentsBad, "too many bytes for one request");

    // Sessions and logins.
    public static readonly Cause SessionUnknown = new(Rv.SessionHandleInvalid, "the session id is not valid");
    public static readonly Cause TooManySessions = new(Rv.SessionCount, "the instance has the maximum number of open sessions");
    public static readonly Cause SessionReadOnly = new(Rv.SessionReadOnly, "a read-only session can't change token objects");
    public static readonly Cause ReadOnlySessionsOpen = new(Rv.SessionReadOnlyExists, "an admin can't log in while read-only sessions are open");
    public static readonly Cause AdminLoggedIn = new(Rv.SessionReadWriteSoExists, "an admin is logged in, so no read-only session can be opened");
    public static readonly Cause TooManyInstances = new(Rv.SessionCount, "the HSM serves the maximum number of instances");
    public static readonly Cause BadInstanceProof = new(Rv.GeneralError, "the connection's signature does not prove its instance's key");
    public static readonly Cause NotLoggedIn = new(Rv.UserNotLoggedIn, "nobody is logged in in this instance");
    public static readonly Cause RoleMayNot = new(Rv.UserNotLoggedIn, "the user's role does not permit this");
    public static readonly Cause AlreadyLoggedIn = new(Rv.UserAlreadyLoggedIn, "the user is already logged in");
    public static readonly Cause OtherLoggedIn = new(Rv.UserAnotherAlreadyLoggedIn, "another user is logged in from this program: log out first");
    public static readonly Cause UserTypeWrong = new(Rv.UserTypeInvalid, "unknown user type");
    public static readonly Cause NeedsContextLogin = new(
        Rv.UserNotLoggedIn,
        "the key requires a context-specific login before each operation (CKA_ALWAYS_AUTHENTICATE)"
    );
    public static readonly Cause LoginEnded = new(Rv.UserNotLoggedIn, "the login has ended: log in again");
    public static readonly Cause PasswordReplaced = new(Rv.PinExpired, "a replaced password can't change the user's credentials: use the new one");
    public static readonly Cause LoginOfOldPassword = new(
        Rv.UserNotLoggedIn,
        "the login has ended, because the user's password or second factor was changed: log in with the new one"
    );
    public static readonly Cause LoginOfDeletedUser = new(Rv.UserNotLoggedIn, "the login has ended, because the user was deleted: log in as another user");
    public static readonly Cause LoginOfLockedUser = new(
        Rv.UserNotLoggedIn,
        "the login has ended, because the user is locked after five wrong passwords; an admin unlocks it by changing its password"
    );
    public static readonly Cause LoginTooOld = new(
        Rv.UserNotLoggedIn,
        "the login has ended, because it has reached the age that an admin set for this cluster (login-age): log in again"
    );
    public static readonly Cause LoginEndedByAdmins = new(Rv.UserNotLoggedIn, "admins have ended all logins when they replaced the cluster key: log in again");
    public static readonly Cause TicketOfLostHsm = new(
        Rv.UserNotLoggedIn,
        "the login has ended, because the cluster key was replaced, or an HSM left the cluster without being erased: log in again"
    );
    public static readonly Cause TicketBroken = new(Rv.UserNotLoggedIn, "the ticket belongs to another cluster or another instance");

    // Settings.
    public static readonly Cause SettingUnknown = new(Rv.ArgumentsBad, "unknown setting; cloudhsm-cli cluster setting list shows all settings");
    public static readonly Cause NoCheckValueInProvider = new(
        Rv.AttributeValueInvalid,
        "a FIPS provider does not encrypt with triple DES, so the HSM can't compare the check value. Leave it out"
    );
    public static readonly Cause SettingOfFipsMode = new(Rv.ArgumentsBad, "only clusters in FIPS mode have the settings strict-fips and require-fips-provider");
    public static readonly Cause NoFipsProvider = new(
        Rv.ActionProhibited,
        "this HSM has no FIPS provider. On each machine, run `strongroom fips enable`, and restart the HSMs"
    );
    public static readonly Cause FipsProviderRequired = new(
        Rv.ActionProhibited,
        "the cluster requires a FIPS provider, and this HSM has none. Run `strongroom fips enable`, restart the HSM, and repeat the command. To end the requirement instead, give --waive-fips-provider to `strongroom store accept`"
    );
    public static readonly Cause SettingValue = new(
        Rv.ArgumentsBad,
        "the setting can't have this value. Switches: on or off. Ages: off, or 1 minute to 3650 days, such as 30m, 12h or 90d. revocation-within: at most 24h, such as 1s, 30s or 5m"
    );

    // Users.
    public static readonly Cause PinForm = new(Rv.PinIncorrect, "the PIN does not have the form user:password");
    public static readonly Cause NewPinForm = new(Rv.PinInvalid, "a new PIN must have the form user:password, with the name of the crypto-user");
    public static readonly Cause PinWrong = new(Rv.PinIncorrect, "the user name or the password is wrong");
    public static readonly Cause UserLocked = new(Rv.PinLocked, "the user is locked after five wrong passwords; an admin unlocks it by changing its password");
    public static readonly Cause UserDelayed = new(Rv.PinLocked, "the last unlocked admin has given five or more wrong passwords and must wait");
    public static readonly Cause UserNameInvalid = new(Rv.ArgumentsBad, "a user name must have 1 to 31 characters of A-Z, a-z, 0-9 and _");
    public static readonly Cause PasswordLength = new(Rv.PinLenRange, "a password must have 8 to 32 bytes");
    public static readonly Cause PasswordColon = new(Rv.PinInvalid, "a password can't contain a colon");
    public static readonly Cause RoleNotCreated = new(Rv.ArgumentsBad, "only admins and crypto-users can be created");
    public static readonly Cause UserExists = new(Rv.ArgumentsBad, "a user with this name and role already exists");
    public static readonly Cause NoReplica = new(Rv.ArgumentsBad, "this was not exported by a clone of this cluster, or was changed since");
    public static readonly Cause ReplicaThere = new(Rv.ArgumentsBad, "the key already exists");
    public static readonly Cause ReplicaUserMissing = new(
        Rv.ArgumentsBad,
        "the key's owner, or a user with whom it is shared, does not exist in this cluster: replicate the user first"
    );
    public static readonly Cause UserUnknown = new(Rv.ArgumentsBad, "there is no user with this name and role");
    public static readonly Cause NewOwnerUnknown = new(Rv.ArgumentsBad, "there is no other crypto-user of this name who could get the keys");
    public static readonly Cause UserOwnsKeys = new(
        Rv.ActionProhibited,
        "the user owns keys; delete them first, or name their new owner (user delete --new-owner)"
    );
    public static readonly Cause LastAdmin = new(Rv.ActionProhibited, "the last admin can't be deleted");
    public static readonly Cause TooManyUsers = new(Rv.DeviceMemory, "the cluster has the maximum number of users");
    public static readonly Cause AlreadyActive = new(Rv.ActionProhibited, "the cluster is already active");
    public static readonly Cause NotActive = new(Rv.UserPinNotInitialized, "the cluster is not active: its first admin has not set a password yet");
    public static readonly Cause CodeWrong = new(Rv.PinIncorrect, "the one-time code is wrong");

    // The first words of these texts are the same as in CloudHSM, because scripts compare them.
    public static readonly Cause QuorumNeeded = new(
        Rv.FunctionRejected,
        "Quorum approval is required for this operation: it needs an approved token of this login (cloudhsm-cli, quorum token-sign generate; for a key's quorum, --service key-usage or key-management). Libraries can't give approvals",
        Code: CauseCode.ApprovalNeeded
    );
    public static readonly Cause QuorumNeededToDestroy = new(
        Rv.FunctionRejected,
        "Quorum approval is required for this operation: in this cluster a key with a quorum value is destroyed only with approvals (setting named-approvals). Get a token for --service key-management, and run: cloudhsm-cli key delete --approval",
        Code: CauseCode.ApprovalNeeded
    );
    public static readonly Cause QuorumTokenUnknown = new(
        Rv.FunctionRejected,
        "Quorum Failed: this login has no such token. The token has expired, was already used, or belongs to another login"
    );
    public static readonly Cause ApproverWrong = new(Rv.FunctionRejected, "Quorum Failed: a signer may not approve this, or has not registered a key");
    public static readonly Cause ApprovalWrong = new(Rv.FunctionRejected, "Quorum Failed: a signature was not made by its signer, or not for this token");
    public static readonly Cause TooFewApprovals = new(Rv.FunctionRejected, "Quorum Failed: too few different users have signed");
    public static readonly Cause QuorumOff = new(Rv.ArgumentsBad, "the service or the key needs no approvals, so no token is needed");
    public static readonly Cause QuorumTokenThere = new(
        Rv.ActionProhibited,
        "the user already has a token for this service: use it, delete it, or wait until it expires"
    );
    public static readonly Cause TooManyQuorumTokens = new(Rv.DeviceMemory, "the HSM has the maximum number of quorum tokens");
    public static readonly Cause QuorumServiceWrong = new(Rv.ArgumentsBad, "unknown service");
    public static readonly Cause QuorumServiceValue = new(Rv.ArgumentsBad, "the number of approvals must be 1 to 8; 1 means that none are needed");
    public static readonly Cause QuorumAboveItsGuard = new(
        Rv.ActionProhibited,
        "no service can need more approvals than 'quorum', which protects these numbers: increase 'quorum' first, and decrease it last"
    );
    public static readonly Cause TooFewApprovers = new(Rv.ActionProhibited, "not enough admins have registered a key for approvals");
    public static readonly Cause ApproverNeeded = new(Rv.ActionProhibited, "without this admin there would not be enough approvers");
    public static readonly Cause QuorumNeedsUser = new(
        Rv.ActionProhibited,
        "without this user a key would not have enough approvers. Its owner must first share it with another user, or delete it. `key list --verbose` shows the users and quorum values of each key"
    );
    public static readonly Cause QuorumTimeout = new(Rv.ArgumentsBad, "the time limit of a token must be 1 to 86400 seconds");
    public static readonly Cause QuorumKeyNotCopied = new(Rv.ActionProhibited, "a key that needs approvals can't be copied");
    public static readonly Cause TokenKeyWrong = new(
        Rv.ArgumentsBad,
        "the public key must be RSA with 2048 to 4096 bits, P-256 or Ed25519, in PEM (SubjectPublicKeyInfo)"
    );
    public static readonly Cause ChallengeWrong = new(
        Rv.FunctionRejected,
        "the signature was not made by the public key's owner, or its challenge has expired, was already used, or belongs to another login"
    );
    public static readonly Cause MfaNeeded = new(
        Rv.FunctionFailed,
        "the user needs a second factor to log in, which is not possible through a library: use cloudhsm-cli login … mfa-token-sign"
    );
    public static readonly Cause NoSuchAdmin = new(Rv.PinIncorrect, "the store has no unlocked admin with this name, password and second factor");
    public static readonly Cause MfaOff = new(Rv.FunctionFailed, "the user has no second factor: log in without mfa-token-sign");
    public static readonly Cause TokenKeyDiffers = new(
        Rv.ActionProhibited,
        "multi-factor logins and approvals use the same key, and another one is registered: change both with user change-mfa and --change-quorum"
    );

    // Client certificates.
    public static readonly Cause AnchorThere = new(Rv.ArgumentsBad, "Invalid Certificate: Trust anchor already exists.");
    public static readonly Cause AnchorUnknown = new(Rv.ArgumentsBad, "there is no trust anchor with this reference");
    public static readonly Cause TooManyAnchors = new(
        Rv.DeviceMemory,
        "Maximum number of certificates registered. The cluster already has two trust anchors, which is the maximum: deregister one first"
    );
    public static readonly Cause LastAnchor = new(
        Rv.ActionProhibited,
        "this is the only trust anchor, and clients need a certificate: without it nobody could connect. Register another one, or set the enforcement to none"
    );
    public static readonly Cause MtlsByAdminOnly = new(Rv.ActionProhibited, "only the user named admin can set the enforcement of mTLS");
    public static readonly Cause MtlsOverMtlsOnly = new(
        Rv.ActionProhibited,
        "Failed to set the mtls enforcement. Current connection must be mtls to set this enforcement. Configure a client certificate under a registered trust anchor: configure-cli --client-cert-hsm-tls-file FILE --client-key-hsm-tls-file FILE"
    );

    // The cluster's HSMs.
    public static readonly Cause HsmIdTaken = new(Rv.ArgumentsBad, "another HSM of the cluster has this id or this hardware identity");
    public static readonly Cause HsmWithdrawn = new(
        Rv.ActionProhibited,
        "an HSM with this hardware identity was removed from the cluster and can't join again: create a new HSM"
    );
    public static readonly Cause AdminsDecide = new(
        Rv.ActionProhibited,
        "the cluster is active, so an admin must allow HSMs to join without approval (cloudhsm-cli cluster setting set --auto-join on)"
    );
    public static readonly Cause HsmUnknown = new(Rv.ArgumentsBad, "the cluster has no HSM with this id");
    public static readonly Cause TooManyHsms = new(Rv.DeviceMemory, $"the cluster has {ClusterLimits.MaxHsms} HSMs, which is the maximum");
    public static readonly Cause HsmTooOld = new(
        Rv.ActionProhibited,
        "the new HSM's program is too old for the cluster's records: install the version of the other HSMs"
    );
    public static readonly Cause LastHsm = new(
        (Rv)0x10001,
        "no other HSM would have the cluster's keys, so this one was not removed and nothing was erased: add another HSM first, or delete the cluster instead"
    ); // Status.LastHsm
    public static readonly Cause LastHolder = new(
        (Rv)0x10002,
        "no other HSM has the domain keys of the KMS yet, and without them all keys of the KMS would be lost. Nothing was erased. Let both HSMs serve, and try again. If this one is lost or zeroized, restore a backup"
    ); // Status.LastHolder
    public static readonly Cause NoHsmAnswers = new(
        (Rv)0x10001,
        "no other HSM with the cluster's keys answers now, so this one was not removed and nothing was erased: start another HSM, and try again"
    ); // Status.LastHsm
    public static readonly Cause AnotherHsm = new(Rv.ArgumentsBad, "the HSM that got the request has another id; nothing was zeroized");
    public static readonly Cause LastHsmNotZeroized = new(
        Rv.ActionProhibited,
        "no other HSM that answers has all keys of the cluster, so nothing was zeroized. Start or add another HSM. To destroy the last HSM, run strongroom hsm zeroize on its machine"
    );
    public static readonly Cause RotationDays = new(Rv.ArgumentsBad, "the interval must be 1 to 3650 days, or never");
    public static readonly Cause HsmsChanged = new(Rv.FunctionFailed, "the cluster's HSMs have changed meanwhile: try again");

    // The KMS.
    public static readonly Cause NotAKmsServer = new(
        Rv.UserNotLoggedIn,
        "only KMS servers that admins have enrolled in this cluster can do this, and this instance is not enrolled or was withdrawn"
    );
    public static readonly Cause KmsServerName = new(
        Rv.ArgumentsBad,
        "a KMS server's name must have 1 to 64 letters, digits and ._- and start with a letter or digit"
    );
    public static readonly Cause KmsServerThere = new(Rv.ArgumentsBad, "another KMS server with this name or key is already enrolled: withdraw it first");
    public static readonly Cause KmsServerUnknown = new(Rv.ArgumentsBad, "no KMS server with this name is enrolled");
    public static readonly Cause TooManyKmsServers = new(Rv.DeviceMemory, "the cluster has 64 KMS servers, which is the maximum");
    public static readonly Cause KmsKeysComing = new(
        (Rv)0x10000,
        "this HSM is waiting for the domain keys of the KMS, which another HSM of the cluster will send"
    ); // the protocol's Status.Behind: clients ask another HSM
    public static readonly Cause KmsEpochUnknown = new(Rv.ArgumentsBad, "this domain key does not exist yet");
    public static readonly Cause KmsRotationDays = new(Rv.ArgumentsBad, "the interval must be 1 to 3650 days, or 0 for never");
    public static readonly Cause KmsRotationNotDue = new(Rv.ActionProhibited, "no schedule requires a new identity now: run strongroom kms rotate");
    public static readonly Cause KeyTokenWrong = new(
        Rv.WrappedKeyInvalid,
        "the key token belongs to another cluster or another key, or its domain key was destroyed"
    );
    public static readonly Cause KmsKeyEnding = new(Rv.KeyHandleInvalid, "the KMS key is scheduled for deletion");
    public static readonly Cause KmsKeyEnded = new(Rv.KeyHandleInvalid, "the KMS key was deleted");
    public static readonly Cause KmsKeyUsage = new(Rv.KeyFunctionNotPermitted, "the KMS key has another usage");
    public static readonly Cause KmsKeySpec = new(Rv.KeyTypeInconsistent, "this cluster does not support KMS keys with this spec and usage");
    public static readonly Cause KmsAlgorithm = new(Rv.MechanismInvalid, "the KMS key can't be used with this algorithm");
    public static readonly Cause KmsCiphertext = new(
        Rv.EncryptedDataInvalid,
        "the ciphertext was made with another key or another encryption context, or was changed"
    );
    public static readonly Cause KmsWait = new(Rv.ArgumentsBad, "the waiting period before a KMS key is deleted must be 7 to 30 days");
    public static readonly Cause KmsImportToken = new(Rv.SavedStateInvalid, "the import token belongs to another key");
    public static readonly Cause KmsImportExpired = new(Rv.PinExpired, "the import token has expired: request a new one");
    public static readonly Cause KmsImportNotWrapped = new(
        Rv.ActionProhibited,
        "only an HSM with the root of trust file takes seeded keys: use aws kms import-key-material"
    );
    public static readonly Cause KmsImportWrong = new(Rv.WrappedKeyInvalid, "the wrapped key material can't be unwrapped, or does not fit the KMS key's spec");

    // KMS keys for other clusters.
    public static readonly Cause KmsNone = new(Rv.ActionProhibited, "no KMS server was ever enrolled in this cluster, so it has no KMS keys");
    public static readonly Cause KmsKeyStays = new(
        Rv.KeyFunctionNotPermitted,
        "only multi-Region KMS keys, whose ids start with mrk-, can be sent to other clusters"
    );
    public static readonly Cause KeyAddressWrong = new(Rv.ArgumentsBad, "this is not the key address of a cluster, or it was changed");
    public static readonly Cause KeyAddressOld = new(
        Rv.PinExpired,
        "the key address has expired, or was not made by this cluster: create a new address in the receiving cluster, and send the key again"
    );
    public static readonly Cause KeyPartnerName = new(
        Rv.ArgumentsBad,
        "a key partner's name must have 1 to 64 letters, digits and ._- and start with a letter or digit"
    );
    public static readonly Cause KeyPartnerUnknown = new(
        Rv.ActionProhibited,
        "the other cluster is not a key partner of this one: an admin must enrol it first (strongroom kms partner create)"
    );
    public static readonly Cause KeyPartnerMissing = new(Rv.ArgumentsBad, "no key partner with this name is enrolled");
    public static readonly Cause KeyPartnerThere = new(
        Rv.ArgumentsBad,
        "another key partner has this name, or that cluster is already enrolled with another name: withdraw it first"
    );
    public static readonly Cause KeyPartnerInDevelopment = new(
        Rv.ArgumentsBad,
        "a cluster in development mode can't be a key partner, because everybody can use its keys"
    );
    public static readonly Cause KeyPartnerSelf = new(Rv.ArgumentsBad, "this is an address of this cluster itself");
    public static readonly Cause TooManyKeyPartners = new(Rv.DeviceMemory, "the cluster has 64 key partners, which is the maximum");
    public static readonly Cause KeyParcelWrong = new(Rv.WrappedKeyInvalid, "this is not a KMS key from another cluster, or it was changed");
    public static readonly Cause KeyParcelForOthers = new(Rv.WrappedKeyInvalid, "the KMS key was sent to another cluster");
    public static readonly Cause KeyParcelNewer = new(Rv.WrappedKeyInvalid, "the KMS key was sent by a newer version, and this version does not know its type");

    // The audit log.
    public static readonly Cause AuditFull = new(
        Rv.DeviceMemory,
        "the audit log is full, and keys can't be used without logging. Increase its size, or export it and set keepDays (docs/operate/audit.md)"
    );

    public static readonly Cause AuditNone = new(Rv.FunctionNotSupported, "this HSM has no audit log");
    public static readonly Cause AuditSegmentGone = new(
        Rv.ObjectHandleInvalid,
        "the audit log does not have this segment, or not in this form any more: list the segments again"
    );

    public static readonly Cause StateDiskFull = new(
        Rv.DeviceMemory,
        "the disk of the HSM's state directory is full; make room and install the certificate again"
    );

    // The store.
    public static readonly Cause StoreFull = new(Rv.DeviceMemory, "the store is full; nothing was changed");
    public static readonly Cause StoreBusy = new(Rv.DeviceError, "the store is overloaded or does not answer; nothing was changed");
    public static readonly Cause LabelInUse = new(Rv.AttributeValueInvalid, "the user already has a key of this type with this label");
    public static readonly Cause SessionKeyNotUnique = new(Rv.TemplateInconsistent, "only token keys can have a unique label: set CKA_TOKEN");
    public static readonly Cause CreationCancelled = new(Rv.FunctionCanceled, "the client has cancelled the request; nothing was created");
    public static readonly Cause CommitUnknown = new(Rv.DeviceError, "the store did not confirm whether the change was made: check, and try again");

    public static readonly Cause UnnamedToken = new(
        Rv.ActionProhibited,
        "the setting named-approvals refuses tokens that don't name their act. Run the command without a token: it opens a request, which admins approve with `strongroom approve`"
    );
    public static readonly Cause PasswordsDontApprove = new(
        Rv.ActionProhibited,
        "the setting password-approvals is off. Name only one admin, and approve the request with `strongroom approve`"
    );
    public static readonly Cause KeyChangedMeanwhile = new(
        Rv.ActionProhibited,
        "the key has changed since the admins approved this. Check it, and repeat the command"
    );
    public static readonly Cause ApprovalKeyInUse = new(
        Rv.ActionProhibited,
        "another user has registered this key for approvals. Each approver needs a key of their own"
    );
    public static readonly Cause OfficerExists = new(Rv.ActionProhibited, "an admin and an auditor can't have the same name");
}
