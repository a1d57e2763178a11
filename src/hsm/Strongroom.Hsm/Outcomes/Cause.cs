namespace Strongroom.Hsm.Outcomes;

/// <summary>
/// The reason for a refusal: a return value and a constant sentence, and in some cases the attribute that caused it. It never contains
/// secrets or details of a decryption. All causes are in <see cref="Refusals"/>.
/// </summary>
/// <param name="Text">The sentence. It is the same for each occurrence of this refusal.</param>
public sealed record Cause(Rv Rv, string Text, AttributeType? Attribute = null, CauseCode Code = CauseCode.Other)
{
    public Cause On(AttributeType attribute) => this with { Attribute = attribute };

    /// <summary>The text for clients and logs, at most 256 bytes.</summary>
    public override string ToString() => Attribute is { } attribute ? $"{Text} ({AttributeNames.Of(attribute)})" : Text;
}
