using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Objects;

/// <summary>The attributes as clients see them: with the present state and with default values.</summary>
public sealed class ShownAttributes
{
    private readonly AttributeSet _set;
    private readonly bool _hasNewerOnes;

    public ShownAttributes(byte[] stored, DateTimeOffset now)
    {
        _set = AttributeSet.Read(stored);
        _hasNewerOnes = _set.All.Any(one => one.Rule?.Settable == Settable.Always && !one.IsIn(11));
        _set.Set(Ttlv.Of(State, _set.StateAt(now)));
        _set.Set(Ttlv.Of(LeaseTime, ItemType.Interval, Usage.LeaseSeconds));
        _set.SetDefault(Ttlv.Of(Sensitive, false));
        _set.SetDefault(Ttlv.Of(Extractable, true));
        _set.Set(Ttlv.Of(ProtectionStorageMask, Operations.InSoftware));
        _set.Set(Ttlv.Of(ShortUniqueIdentifier, System.Security.Cryptography.SHA256.HashData(_set[UniqueIdentifier]!.Bytes.Span).AsMemory(0, 16)));
        if (_set[Digest]?.Find(KeyFormatType, null) is { } format)
        {
            _set.Set(format);
        }
    }

    internal IEnumerable<KmipAttribute> Named(string name) => _set.All.Where(one => one.Name == name);

    /// <summary>The operation Get Attributes.</summary>
    public IEnumerable<Ttlv> Get(Ttlv request, int version)
    {
        string[] names = [.. request.Items.Where(item => item.Tag != UniqueIdentifier).Select(KmipAttribute.ReadName).Distinct()];
        var chosen = names is [] ? _set.All.Where(one => IsSentUnasked(one, version)).OrderBy(one => one.Rule?.Rank) : names.SelectMany(Named);
        var written = chosen.Where(one => one.IsIn(version)).Select(one => one.Write(version));
        return version < 20 ? written : [Ttlv.Of(Attributes, written)];
    }

    /// <summary>The operation Get Attribute List.</summary>
    public IEnumerable<Ttlv> List(int version) =>
        _set
            .All.Where(one => one.IsIn(version))
            .DistinctBy(one => one.Name)
            .OrderBy(one => one.Rule?.Rank)
            .ThenBy(one => one.Name, StringComparer.Ordinal)
            .Select(one => one.WriteName(version));

    // PyKMIP fails on these attributes, and on nearly all others that are newer than KMIP 1.1. So they are sent without being named only if a
    // client has used a newer attribute on this object. PyKMIP does not speak 2.1.
    private bool IsSentUnasked(KmipAttribute one, int version) =>
        one.Value.Tag switch
        {
            _ when version >= 21 || (version == 20 && _hasNewerOnes) => true,
            CertificateLength => true,
            CertificateType => version < 20,
            _ when one.IsOfCertificate => _hasNewerOnes,
            Sensitive => one.Value.Number == 1,
            Extractable => one.Value.Number == 0,
            AlwaysSensitive or NeverExtractable => _hasNewerOnes && one.Value.Number == 1,
            RevocationReason or OriginalCreationDate or RandomNumberGenerator => _hasNewerOnes,
            KeyFormatType or ProtectionStorageMask or ShortUniqueIdentifier => false,
            _ => true,
        };
}
