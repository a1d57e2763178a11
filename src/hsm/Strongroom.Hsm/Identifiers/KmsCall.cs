namespace Strongroom.Hsm.Identifiers;

/// <summary>The request to the KMS that caused the use of a key. Request and key are written to the audit log.</summary>
/// <param name="Request">The id of the request, which the KMS's client also gets.</param>
public readonly record struct KmsCall(Guid Request, KmsKeyId Key)
{
    public override string ToString() => $"{Key}, request {Request:D}";
}
