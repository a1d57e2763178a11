using static Strongroom.Kmip.KmipTag;

namespace Strongroom.Kmip.Objects;

/// <summary>The attributes as clients see them: with the present state and with default values.</summary>
public sealed class ShownAttributes
{
    private readonly AttributeSet _set;
    private readonly bool _usesNewerAttributes; // Whether a client has set an attribute that KMIP 1.1 lacks.

    public ShownAttributes(byte[] stored, DateTimeOffset now)
    {
        _set = AttributeSet.Deserialize(stored);
        _usesNewerAttributes = _set.All.Any(entry => entry.Rule?.Settable == Settable.Always && !entry.ExistsInVersion(11)); // KMIP 1.1
        _set.Set(Ttlv.Of(State, _set.StateAt(now)));
        _set.Set(Ttlv.Of(LeaseTime, ItemType.Interval, Usage.LeaseSeconds));
        _set.SetIfMissing(Ttlv.Of(Sensitive, flag: false));
        _set.SetIfMissing(Ttlv.Of(Extractable, flag: true));
        _set.Set(Ttlv.Of(ProtectionStorageMask, Operations.InSoftware));
        var idHash = System.Security.Cryptography.SHA256.HashData(_set[UniqueIdentifier]!.Bytes.Span);
        _set.Set(Ttlv.Of(ShortUniqueIdentifier, idHash.AsMemory(0, 16)));
        if (_set[Digest]?.Find(KeyFormatType) is { } format)
        {
            _set.Set(format);
        }
    }

    internal IEnumerable<KmipAttribute> Named(string name) => _set.All.Where(attribute => attribute.Name == name);

    public IEnumerable<Ttlv> Get(Ttlv request, int version)
    {
        string[] names = [.. request.Items.Where(item => item.Tag != UniqueIdentifier).Select(KmipAttribute.ReadName).Distinct()];
        var sentUnasked = _set.All.Where(attribute => IsSentUnasked(attribute, version));
        var chosen = names is [] ? sentUnasked.OrderBy(attribute => attribute.Rule?.Rank) : names.SelectMany(Named);
        var written = chosen.Where(attribute => attribute.ExistsInVersion(version)).Select(attribute => attribute.Write(version));
        return version < Versions.V2_0 ? written : [Ttlv.Of(Attributes, written)];
    }

    public IEnumerable<Ttlv> List(int version) =>
        _set
            .All.Where(attribute => attribute.ExistsInVersion(version))
            .DistinctBy(attribute => attribute.Name)
            .OrderBy(attribute => attribute.Rule?.Rank)
            .ThenBy(attribute => attribute.Name, StringComparer.Ordinal)
            .Select(attribute => attribute.WriteName(version));

    // Whether Get Attributes returns an attribute if the request names none.
    // The client PyKMIP fails on the attributes below, and on nearly all that are newer than KMIP 1.1. So most are
    // sent only if the client is not PyKMIP: it speaks KMIP 2.1, or this object has a client's newer attribute.
    private bool IsSentUnasked(KmipAttribute attribute, int version) =>
        attribute.Value.Tag switch
        {
            _ when version >= Versions.V2_1 || (version == Versions.V2_0 && _usesNewerAttributes) => true,
            CertificateLength => true,
            CertificateType => version < Versions.V2_0,
            _ when attribute.IsOfCertificate => _usesNewerAttributes,
            Sensitive => attribute.Value.Number == 1,
            Extractable => attribute.Value.Number == 0,
            AlwaysSensitive or NeverExtractable => _usesNewerAttributes && attribute.Value.Number == 1,
            RevocationReason or OriginalCreationDate or RandomNumberGenerator => _usesNewerAttributes,
            KeyFormatType or ProtectionStorageMask or ShortUniqueIdentifier => false,
            _ => true,
        };
}
