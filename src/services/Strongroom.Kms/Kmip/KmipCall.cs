using Strongroom.Kmip;
using Strongroom.Kmip.Objects;

namespace Strongroom.Kms.Kmip;

/// <summary>An authorised request. Only <see cref="KmipAccess"/> and the operators' operations create one.</summary>
/// <param name="Target">The object that the request names; null if its operation names none.</param>
internal sealed record KmipCall(AwsCall Call, KmipRequest Request, KmipClient Client, KmipObject? Target, DateTimeOffset Now)
{
    public Ttlv Payload => Request.Payload;

    public Ttlv Id => Ttlv.Of(KmipTag.UniqueIdentifier, Target!.Identifier);

    public AttributeSet ReadAttributes() => AttributeSet.Deserialize(Target!.Attributes);
}
