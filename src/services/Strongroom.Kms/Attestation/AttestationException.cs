namespace Strongroom.Kms.Attestation;

/// <summary>An attestation document is refused. The message continues the text "the attestation document is refused:".</summary>
internal sealed class AttestationException(string cause) : Exception(cause);
