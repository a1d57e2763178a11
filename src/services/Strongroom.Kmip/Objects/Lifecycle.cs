using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Objects;

/// <summary>The states of an object (KMIP 1.4, section 3.22). A state that follows from a date is never stored, so a wrong clock changes nothing for good.</summary>
public static class Lifecycle
{
    private const int MaxMessageLength = 1024;

    /// <summary>Returns the stored state, advanced by the activation, deactivation and destroy dates.</summary>
    public static ObjectState StateAt(this AttributeSet set, DateTimeOffset now) =>
        set[State]!.Choice<ObjectState>() switch
        {
            var stored when set[DestroyDate] is not null => stored == ObjectState.Compromised ? ObjectState.DestroyedCompromised : ObjectState.Destroyed,
            ObjectState.PreActive when !set.IsDateReached(ActivationDate, now) => ObjectState.PreActive,
            ObjectState.PreActive or ObjectState.Active => set.IsDateReached(DeactivationDate, now) ? ObjectState.Deactivated : ObjectState.Active,
            var stored => stored,
        };

    /// <param name="isGenerated">False if a client has registered the object.</param>
    public static void AddInitialAttributes(this AttributeSet set, string id, bool isGenerated, DateTimeOffset now)
    {
        // The Digest attribute already contains the format. So KeyFormatType is only checked, and then removed.
        var wantedFormat = set[KeyFormatType]?.Number;
        var storedFormat = wantedFormat is null ? null : set[Digest]?.Find(KeyFormatType)?.Number;
        var isTransparentAsRaw = wantedFormat == (int)KeyFormat.TransparentSymmetricKey && storedFormat == (int)KeyFormat.Raw;
        if (storedFormat is not null && wantedFormat != storedFormat && !isTransparentAsRaw)
        {
            throw Refusals.Of(Reason.KeyFormatTypeNotSupported, "The object is stored in another format. Ask for this format in Get.");
        }

        set.Remove(KeyFormatType);
        set.Set(Ttlv.Of(UniqueIdentifier, id));
        set.Set(Ttlv.Of(State, ObjectState.PreActive));
        set.Set(Ttlv.Of(InitialDate, now));
        set.Set(Ttlv.Of(LastChangeDate, now));
        set.SetIfMissing(Ttlv.Of(Fresh, flag: true));
        set.Set(Ttlv.Of(AlwaysSensitive, isGenerated && set.IsTrue(Sensitive)));
        set.Set(Ttlv.Of(NeverExtractable, isGenerated && set.IsFalse(Extractable)));
        set.ResetUsageLimits();
        if (isGenerated)
        {
            set.Set(Ttlv.Of(OriginalCreationDate, now));
            set.Set(Ttlv.Of(RandomNumberGenerator, Ttlv.Of(RngAlgorithm, ItemType.Enumeration, 3))); // DRBG
        }
    }

    /// <summary>Gives an imported object the state and history that it had on its former server.</summary>
    public static void AdoptImportedState(this AttributeSet set, IEnumerable<KmipAttribute> given)
    {
        foreach (var value in given.Select(attribute => attribute.Value))
        {
            switch (value.Tag)
            {
                case DestroyDate:
                case State when value.Choice<ObjectState>() >= ObjectState.Destroyed:
                    throw Refusals.Invalid("A destroyed object can't be imported.");
                case UniqueIdentifier:
                    set.SetOrRequireSame(value);
                    break;
                case State or InitialDate or CompromiseDate or CompromiseOccurrenceDate or RevocationReason:
                case UsageLimits when value.All(UsageLimitsCount) is not []:
                    set.Set(value);
                    break;
            }
        }
    }

    public static void Activate(this AttributeSet set, DateTimeOffset now)
    {
        set.RequireState(now, "be activated", ObjectState.PreActive);
        set.Set(Ttlv.Of(State, ObjectState.Active));
        set.Set(Ttlv.Of(ActivationDate, now));
    }

    /// <summary>Also revokes an object that was never active, because databases revoke every key before they destroy it.</summary>
    public static void Revoke(this AttributeSet set, Ttlv request, DateTimeOffset now)
    {
        var reason = request.Require(RevocationReason, ItemType.Structure);
        var occurred = request.Find(CompromiseOccurrenceDate, ItemType.DateTime);
        if (reason.Find(RevocationMessage, ItemType.TextString)?.Bytes.Length > MaxMessageLength)
        {
            throw Refusals.Invalid($"RevocationMessage has more than {MaxMessageLength} bytes.");
        }

        if (reason.Require(RevocationReasonCode).Choice<Revocation>() is Revocation.KeyCompromise or Revocation.CaCompromise)
        {
            set.Set(Ttlv.Of(State, ObjectState.Compromised));
            set.SetIfMissing(Ttlv.Of(CompromiseDate, now));
            set.SetIfMissing(set[InitialDate]!.WithTag(CompromiseOccurrenceDate)); // A default: see `occurred` below.
        }
        else
        {
            set.RequireState(now, "be deactivated", ObjectState.PreActive, ObjectState.Active, ObjectState.Deactivated);
            set.Set(Ttlv.Of(State, ObjectState.Deactivated));
            set.Set(set.IsDateReached(DeactivationDate, now) ? set[DeactivationDate]! : Ttlv.Of(DeactivationDate, now));
        }

        set.Set(reason);
        if (occurred is not null)
        {
            set.Set(occurred);
        }
    }

    public static void Destroy(this AttributeSet set, DateTimeOffset now)
    {
        set.RequireState(now, "be destroyed before it is revoked", ObjectState.PreActive, ObjectState.Deactivated, ObjectState.Compromised);
        set.Set(Ttlv.Of(DestroyDate, now));
    }

    /// <summary>Undoes a revocation, but keeps the dates of a compromise. KMIP has no such operation, so only operators can do this.</summary>
    public static void Reactivate(this AttributeSet set, DateTimeOffset now)
    {
        if (set.StateAt(now) != ObjectState.Active)
        {
            set.Remove(attribute => attribute.Value.Tag is DeactivationDate or RevocationReason);
            set.Set(Ttlv.Of(State, ObjectState.Active));
            var activation = set.IsDateReached(ActivationDate, now) ? set[ActivationDate]! : Ttlv.Of(ActivationDate, now);
            set.Set(activation);
        }
    }

    /// <summary>Returns the attributes that a key passes on to its replacement (KMIP 1.4, section 4.4).</summary>
    /// <param name="offset">Seconds until the replacement becomes active. Its other dates move equally. Null keeps all dates.</param>
    public static AttributeSet CopyForReplacement(this AttributeSet old, long? offset, DateTimeOffset now)
    {
        var copy = AttributeSet.Deserialize(old.Serialize());
        var isRevoked = old[RevocationReason] is not null;
        copy.Remove(attribute => attribute.IsSetByServer || attribute.Value.Tag is Link or Fresh);
        copy.Remove(attribute => isRevoked && attribute.Value.Tag == DeactivationDate);
        if (offset is { } seconds)
        {
            var activation = now.ToUnixTimeSeconds() + seconds;
            var shift = old[ActivationDate] is { } oldActivation ? unchecked(activation - oldActivation.Number) : 0;
            var lifecycleDates = copy.All.Where(attribute => attribute.Rule?.Settable == Settable.BeforeDate).ToArray();
            foreach (var date in lifecycleDates)
            {
                copy.Set(Ttlv.Of(date.Value.Tag, ItemType.DateTime, unchecked(date.Value.Number + shift)));
            }

            copy.Set(Ttlv.Of(ActivationDate, ItemType.DateTime, activation));
        }

        return copy;
    }

    internal static bool IsDateReached(this AttributeSet set, KmipTag date, DateTimeOffset now) => set[date]?.Number <= now.ToUnixTimeSeconds();

    internal static void RequireState(this AttributeSet set, DateTimeOffset now, string operation, params ObjectState[] allowed)
    {
        var state = set.StateAt(now);
        if (!allowed.Contains(state))
        {
            throw Refusals.Of(Reason.WrongKeyLifecycleState, $"The object is {state}, so it can't {operation}.");
        }
    }
}
