using System.Diagnostics.CodeAnalysis;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Mechanisms.Secret;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Authorization;

/// <summary>
/// The only access to keys and objects. All code that uses, exports, reads, changes or destroys one must ask here, and is refused unless
/// every check succeeds. The tests contain the same rules as a table that was written by hand.
/// </summary>
internal sealed class KeyRing(TokenObjects tokenObjects, Logins logins, QuorumGate gate, TrustedWrapping trusted, SealedKeys sealedKeys, LiveKeys live)
{
    // Created once, because a new delegate for each use would need a memory allocation.
    private readonly Func<HsmObject, KeyMaterial> _open = sealedKeys.Open;

    /// <summary>Returns a key for one use with one mechanism.</summary>
    /// <param name="mechanism">The mechanism's number; null for digesting a key's value.</param>
    /// <param name="judgeOnly">Only check: no approval is taken, and no context-specific login is required.</param>
    /// <param name="session">The session of the operation; none for a single call.</param>
    /// <param name="onlyExtracts">Whether the call is only HKDF-Extract, which can need an export's approvals.</param>
    public Outcome<KeyLease> Use(
        ObjectHandle handle,
        Use use,
        CallingInstance caller,
        ulong? mechanism,
        bool judgeOnly = false,
        SessionId session = default,
        bool onlyExtracts = false
    )
    {
        if (UseRules.Of(use) is not { } rule)
        {
            return Refusals.UseUnknown;
        }

        Login? login = logins.Current(caller);
        if (Permissions.Check(login, Permission.UseKeys) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (!TryFind(caller, handle, out HsmObject? item))
        {
            return rule.Unknown;
        }

        Standing standing = Standings.Of(login, item);
        if (standing <= Standing.Admin)
        {
            return rule.Unknown;
        }

        if ((RefuseByRule(item, standing, rule, mechanism) ?? trusted.RefuseUse(item, use, mechanism)) is { } cause)
        {
            return cause;
        }

        if (gate.TakeApproval(caller, login, rule.ServiceFor(item, onlyExtracts), item, judgeOnly, out TakenApproval? approval) is { IsOk: false } unapproved)
        {
            return unapproved.Cause;
        }

        if (!judgeOnly && item.Has(ObjectFlags.AlwaysAuthenticate) && !caller.TakeContextLogin(session, use, handle))
        {
            approval?.End(Refusals.NeedsContextLogin);
            return Refusals.NeedsContextLogin;
        }

        if (!judgeOnly)
        {
            tokenObjects.LastUses.RecordUse(handle);
        }

        return Lease(item, caller, approval);
    }

    /// <summary>Returns the time since this HSM last used a key. Null if it was unused since the HSM started.</summary>
    public TimeSpan? TimeSinceLastUse(HsmObject key) => tokenObjects.LastUses.TimeSinceLastUse(key.Handle);

    /// <summary>Returns a key for its owner to wrap. Get the wrapping key from <see cref="Use"/> first.</summary>
    public Outcome<KeyLease> LeaseForExport(ObjectHandle handle, HsmObject wrapping, CallingInstance caller)
    {
        Login? login = logins.Current(caller);
        if (Permissions.Check(login, Permission.UseKeys) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (!TryFind(caller, handle, out HsmObject? item))
        {
            return Refusals.KeyUnknown;
        }

        Standing standing = Standings.Of(login, item);
        if (standing <= Standing.Admin)
        {
            return Refusals.KeyUnknown;
        }

        TakenApproval? approval = null; // gate.TakeApproval sets it, after all other checks have passed
        return (item, standing) switch
        {
            ({ IsKey: false }, _) => Refusals.NotAKey,
            ({ Class: ObjectClass.PublicKey }, _) => Refusals.PublicNotWrapped,
            (_, not Standing.Owner) => Refusals.OwnerOnlyUse,
            _ when !item.Has(ObjectFlags.Extractable) => Refusals.Unextractable,
            _ when item.Has(ObjectFlags.WrapWithTrusted) && !wrapping.Has(ObjectFlags.Trusted) => Refusals.WrapsUnderTrustedOnly,
            _ when trusted.RefuseExport(item, wrapping) is { } untrusted => untrusted,
            _ when wrapping.Attributes.TryGet(AttributeType.WrapTemplate, out ReadOnlyMemory<byte> wanted)
                    && !OpenAttributes.Match(item, AttributeBlob.Read(wanted.Span)) => Refusals.WrapTemplateRefuses,
            _ when gate.TakeApproval(caller, login, QuorumService.KeyManagement, item, judgeOnly: false, out approval) is { IsOk: false } unapproved =>
                unapproved.Cause,
            _ => Lease(item, caller, approval),
        };
    }

    public Outcome CheckUnwrappedFlags(ObjectFlags flags) => trusted.RefuseUnwrapped(flags) is { } refusal ? refusal : Outcome.Ok;

    /// <summary>Checks whether the owner may change an object in this way.</summary>
    public Outcome<HsmObject> CheckChange(HsmObject item, HsmObject changed) => trusted.RefuseChange(item, changed) is { } refusal ? refusal : changed;

    /// <summary>Checks whether an admin may change an object's mark as trusted in this way.</summary>
    public Outcome<HsmObject> CheckTrustChange(HsmObject item, HsmObject changed) => trusted.RefuseTrustMark(item, changed) is { } refusal ? refusal : changed;

    public Outcome<HsmObject> CheckDestruction(HsmObject item) => trusted.RefuseDestruction(item) is { } refusal ? refusal : item;

    public Outcome<KeyLease> LeaseForCopy(ObjectHandle handle, CallingInstance caller)
    {
        Outcome<HsmObject> item = FindOwned(handle, caller, Permission.MakeObjects);
        if (!item.IsOk)
        {
            return item.Cause;
        }

        if (trusted.RefuseCopy(item.Value) is { } refusal)
        {
            return refusal;
        }

        if (!item.Value.Has(ObjectFlags.Copyable))
        {
            return Refusals.NotCopyable;
        }

        if (item.Value.NeedsApprovals)
        {
            return Refusals.QuorumKeyNotCopied;
        }

        return item.Value.IsKey ? Lease(item.Value, caller, approval: null) : new KeyLease(item.Value, material: null, approval: null);
    }

    /// <summary>Returns a key whose secret components the caller may read, because it is not sensitive and is extractable.</summary>
    public Outcome<KeyLease> LeaseForReading(HsmObject item, CallingInstance caller)
    {
        bool readable = logins.Current(caller) is { } login && Standings.Of(login, item) == Standing.Owner && OwnerMayRead(item);
        return readable ? Lease(item, caller, approval: null) : Refusals.Secret;
    }

    /// <summary>Whether the owner of a key may read its secret values.</summary>
    public bool OwnerMayRead(HsmObject item) => item.IsRevealable && trusted.RefuseCopy(item) is null;

    /// <summary>Reads a public attribute from the key material. Check first that the caller can see the key.</summary>
    public Outcome<ReadOnlyMemory<byte>> ReadPublicAttribute(HsmObject item, CallingInstance caller, AttributeType type)
    {
        Outcome<KeyLease> lease = Lease(item, caller, approval: null);
        if (!lease.IsOk)
        {
            return lease.Cause;
        }

        using KeyLease key = lease.Value;
        foreach (RawAttribute attribute in key.Material.PublicAttributes())
        {
            if (attribute.Type == type)
            {
                return attribute.Value;
            }
        }

        return Refusals.AttributeUnknown.On(type);
    }

    /// <summary>Returns an object whose public attributes the caller may read, and the caller's relation to it.</summary>
    public Outcome<(HsmObject Object, Standing Standing)> FindVisible(ObjectHandle handle, CallingInstance caller)
    {
        Login? login = logins.Current(caller);
        if (!TryFind(caller, handle, out HsmObject? item))
        {
            return Refusals.ObjectUnknown;
        }

        Standing standing = Standings.Of(login, item);
        Permission permission = standing == Standing.Admin ? Permission.ListAllObjects : Permission.SeeObjects;
        return standing == Standing.None || !Permissions.Check(login, permission).IsOk ? Refusals.ObjectUnknown : (item, standing);
    }

    /// <summary>Returns an object that the caller owns, to change, copy or destroy it.</summary>
    public Outcome<HsmObject> FindOwned(ObjectHandle handle, CallingInstance caller, Permission permission)
    {
        Login? login = logins.Current(caller);
        if (Permissions.Check(login, permission) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (!TryFind(caller, handle, out HsmObject? item))
        {
            return Refusals.ObjectUnknown;
        }

        Standing standing = Standings.Of(login, item);
        if (standing == Standing.None)
        {
            return Refusals.ObjectUnknown;
        }

        return standing == Standing.Owner ? item : Refusals.NotOwner;
    }

    /// <summary>Returns a key that the caller owns, to share it or end sharing it.</summary>
    public Outcome<HsmObject> FindForSharing(ObjectHandle handle, CallingInstance caller)
    {
        Outcome<HsmObject> item = FindOwned(handle, caller, Permission.ShareKeys);
        if (!item.IsOk)
        {
            return item;
        }

        if (!item.Value.IsKey)
        {
            return Refusals.NotAKey;
        }

        return handle.IsSession ? Refusals.SessionKeyNotShared : item;
    }

    /// <summary>Returns the permission for one change to an object that the caller owns, with the approvals that the key needs.</summary>
    public Outcome<Mandate> AdmitChange(HsmObject item, CallingInstance caller) =>
        logins.Current(caller) is { } login ? gate.Admit(caller, login, item) : Refusals.NotLoggedIn;

    /// <inheritdoc cref="TrustedWrapping.NeedsAdminsToShare"/>
    public bool NeedsAdminsToShare(HsmObject item) => trusted.NeedsAdminsToShare(item);

    /// <summary>Takes the admins' approval to share such a key with a user, or opens a request for it.</summary>
    public ValueTask<Outcome<Mandate>> AdmitTrustedShareAsync(HsmObject item, string user, CallingInstance caller, CancellationToken cancel) =>
        gate.AskAdminsAsync(caller, $"share the trusted key 0x{item.Handle.Value:x16} with {user}, who can then unwrap all keys that it has wrapped", cancel);

    /// <summary>Returns a key to request approvals for. The caller must own it or have a share in it.</summary>
    public Outcome<HsmObject> FindForApproval(ObjectHandle handle, CallingInstance caller)
    {
        if (Permissions.Check(logins.Current(caller), Permission.GenerateKeyTokens) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        return FindVisible(handle, caller).Then<HsmObject>(visible => visible.Standing < Standing.Shared ? Refusals.KeyUnknown : visible.Object);
    }

    /// <summary>Returns a key whose owner, shares and quorum values the caller may see.</summary>
    public Outcome<HsmObject> FindForKeyInfo(ObjectHandle handle, CallingInstance caller)
    {
        if (Permissions.Check(logins.Current(caller), Permission.SeeKeyInfo) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        return FindVisible(handle, caller).Then<HsmObject>(visible => visible.Object.IsKey ? visible.Object : Refusals.NotAKey);
    }

    /// <summary>Lets a multi-part operation continue if its key is destroyed. Call before <see cref="Use"/>.</summary>
    public HeldKey Hold(ObjectHandle handle, CallingInstance caller) => (handle.IsSession ? caller.Objects.InUse : tokenObjects.InUse).Hold(handle);

    /// <summary>Checks that a running operation may still use its key. If the key was destroyed meanwhile, its last
    /// version is checked.</summary>
    public Outcome CheckStillUsable(HeldKey key, Use use, CallingInstance caller, ulong mechanism)
    {
        if (UseRules.Of(use) is not { } rule)
        {
            return Refusals.UseUnknown;
        }

        HsmObject? item = TryFind(caller, key.Handle, out HsmObject? existing) ? existing : key.Destroyed;
        if (item is null)
        {
            return rule.Unknown;
        }

        Standing standing = Standings.Of(logins.Current(caller), item);
        if (standing <= Standing.Admin)
        {
            return rule.Unknown;
        }

        if ((RefuseByRule(item, standing, rule, mechanism) ?? trusted.RefuseUse(item, use, mechanism)) is { } cause)
        {
            return cause;
        }

        return Outcome.Ok;
    }

    /// <summary>Like <c>Use</c>, but also refuses a GCM tag that is too short. A refusal uses up no approval.</summary>
    public Outcome<KeyLease> UseWith(ObjectHandle handle, Use use, CallingInstance caller, in MechanismCall call)
    {
        Outcome<KeyLease> lease = Use(handle, use, caller, call.Number, onlyExtracts: HkdfDerive.OnlyExtracts(call));
        if (!lease.IsOk || trusted.RefuseShortTag(lease.Value.Object, call) is not { } cause)
        {
            return lease;
        }

        using KeyLease refused = lease.Value;
        refused.ReportResult(cause);
        return cause;
    }

    /// <summary>Returns an object that an admin may mark as trusted. <see cref="TrustApproval"/> checks the approvals.</summary>
    public Outcome<HsmObject> FindForTrusting(ObjectHandle handle, CallingInstance caller)
    {
        if (Permissions.CheckRole(logins.Current(caller), Permission.SetTrusted) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        return tokenObjects.TryGet(handle, out HsmObject? item) ? item : Refusals.ObjectUnknown;
    }

    private static Cause? RefuseByRule(HsmObject item, Standing standing, UseRule rule, ulong? mechanism)
    {
        if (!item.IsKey)
        {
            return Refusals.NotAKey;
        }

        if (standing < rule.Least)
        {
            return Refusals.OwnerOnlyUse;
        }

        if (!item.Has(rule.Flag))
        {
            return Refusals.KeyMayNot;
        }

        if (mechanism is null)
        {
            return item.Class == ObjectClass.SecretKey ? null : Refusals.KeyNotDigestible;
        }

        if (item.Has(ObjectFlags.Wrap | ObjectFlags.Unwrap) && Mechanisms.MechanismCatalog.Find(mechanism.Value) is { EncryptsChosenData: true })
        {
            return Refusals.WrappingKeyEncryptsNoData;
        }

        return item.AllowsMechanism(mechanism.Value) ? null : Refusals.KeyNotForMechanism;
    }

    private bool TryFind(CallingInstance caller, ObjectHandle handle, [NotNullWhen(true)] out HsmObject? item) =>
        handle.IsSession ? caller.Objects.TryGet(handle, out item) : tokenObjects.TryGet(handle, out item);

    private Outcome<KeyLease> Lease(HsmObject item, CallingInstance caller, TakenApproval? approval)
    {
        KeyLease lease;
        try
        {
            lease = new KeyLease(item, live.Retain(item, _open), approval);
        }
        catch (SecretArenaFullException)
        {
            approval?.End(KeyRefusals.ArenaFull);
            return KeyRefusals.ArenaFull;
        }

        // If the object was destroyed while its key was being opened, the key must not stay in the cache.
        if (!TryFind(caller, item.Handle, out _))
        {
            lease.Dispose();
            live.Forget(item.Handle);
            return Refusals.KeyUnknown;
        }

        return lease;
    }
}
