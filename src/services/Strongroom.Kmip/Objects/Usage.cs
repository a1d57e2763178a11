using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Objects;

/// <summary>The uses that an object's attributes allow.</summary>
public static class Usage
{
    public const int Encrypt = 0x4;
    public const int Decrypt = 0x8;
    public const int WrapKey = 0x10;
    public const int UnwrapKey = 0x20;
    internal const int LeaseSeconds = 3600;

    // Sign, Encrypt, Wrap Key, MAC Generate, Certificate Sign and CRL Sign.
    private const int ProtectingUses = 0x1 | Encrypt | WrapKey | 0x80 | 0x1000 | 0x2000;

    private enum Unit
    {
        Byte = 1,
        Object = 2,
    }

    /// <summary>Checks a Get. Ignores state and usage mask, because some databases never activate their keys.</summary>
    public static void RequireExportable(this AttributeSet set, bool isWrapped)
    {
        if (set.IsFalse(Extractable) || (set.IsTrue(Sensitive) && !isWrapped))
        {
            throw Refusals.Of(
                set.IsFalse(Extractable) ? Reason.NotExtractable : Reason.Sensitive,
                "The object is sensitive or not extractable. If that is a mistake, see: strongroom kmip object restore --allow-get"
            );
        }
    }

    public static bool ForbidsGet(this AttributeSet set) => set.IsFalse(Extractable) || set.IsTrue(Sensitive);

    /// <summary>Removes the flags that forbid Get. A flag that the key has had since its generation stays.</summary>
    public static void AllowGet(this AttributeSet set)
    {
        if (!set.IsTrue(AlwaysSensitive))
        {
            set.Remove(Sensitive);
        }

        if (!set.IsTrue(NeverExtractable))
        {
            set.Remove(Extractable);
        }
    }

    /// <summary>Checks the uses in a mask. Only an active key protects data; a revoked one still decrypts.</summary>
    public static void RequireUse(this AttributeSet set, long mask, DateTimeOffset now)
    {
        var allowed = set[CryptographicUsageMask]?.Number ?? 0;
        if ((mask & ~allowed) != 0)
        {
            throw Refusals.Of(Reason.IncompatibleCryptographicUsageMask, "The object's Cryptographic Usage Mask does not allow this use.");
        }

        var protects = (mask & ProtectingUses) != 0;
        set.RequireState(now, "be used for this", protects ? [ObjectState.Active] : [ObjectState.Active, ObjectState.Deactivated, ObjectState.Compromised]);
        var processes = (mask & ~ProtectingUses) != 0;
        var isTooEarly = processes && set[ProcessStartDate]?.Number > now.ToUnixTimeSeconds();
        if (isTooEarly || (protects && set.IsDateReached(ProtectStopDate, now)))
        {
            throw Refusals.Of(Reason.WrongKeyLifecycleState, "The object's Protect Stop Date has passed, or its Process Start Date has not come.");
        }
    }

    /// <summary>Runs KMIP's operation Check: throws if the object does not allow the use that is asked about.</summary>
    public static void Check(this AttributeSet set, Ttlv request, DateTimeOffset now)
    {
        if (request.Find(CryptographicUsageMask, ItemType.Integer) is { Number: not 0 } mask)
        {
            set.RequireUse(mask.Number, now);
        }

        if (
            request.Find(UsageLimitsCount, ItemType.LongInteger)?.Number > set[UsageLimits]?.Require(UsageLimitsCount).Number
            || request.Find(LeaseTime, ItemType.Interval)?.Number > LeaseSeconds
        )
        {
            throw Refusals.Of(Reason.PermissionDenied, "The request exceeds the object's Usage Limits or Lease Time.");
        }
    }

    /// <summary>Counts an Encrypt against the Usage Limits, which the object must have.</summary>
    public static void ConsumeUsageLimit(this AttributeSet set, Ttlv request)
    {
        var limits = set[UsageLimits]!;
        var usedObjects = request.All(CorrelationValue) is [] ? 1 : 0; // Later parts of a stream don't count.
        var countsBytes = limits.Choice<Unit>(UsageLimitsUnit) == Unit.Byte;
        var used = countsBytes ? request.Find(Data, ItemType.ByteString)?.Bytes.Length ?? 0 : usedObjects;
        var left = limits.Require(UsageLimitsCount).Number;
        if (left < used)
        {
            throw Refusals.Of(Reason.PermissionDenied, "The request exceeds the object's Usage Limits.");
        }

        SetCount(set, limits, left - used);
    }

    // Section 3.21: the server sets the count of a new object, whatever the client has sent.
    internal static void ResetUsageLimits(this AttributeSet set)
    {
        if (set[UsageLimits] is { } limits)
        {
            SetCount(set, limits, limits.Require(UsageLimitsTotal, ItemType.LongInteger).Number);
        }
    }

    private static void SetCount(AttributeSet set, Ttlv limits, long count)
    {
        var total = limits.Require(UsageLimitsTotal);
        var unit = Ttlv.Of(UsageLimitsUnit, limits.Require(UsageLimitsUnit).Choice<Unit>());
        set.Set(Ttlv.Of(UsageLimits, total, Ttlv.Of(UsageLimitsCount, ItemType.LongInteger, count), unit));
    }
}
