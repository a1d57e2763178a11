namespace Strongroom.Deployment;

/// <summary>An HSM's id: <c>hsm-</c> and 11 to 16 characters of [2-7a-zA-Z], as in the CloudHSM v2 API.</summary>
public readonly record struct HsmId
{
    private HsmId(string value) => Value = value;

    public string Value { get; }

    public static HsmId New() => new("hsm-" + ResourceName.Generate());

    /// <exception cref="RefusalException">The text is not an HSM id.</exception>
    public static HsmId Parse(string text) =>
        ResourceName.IsValid(text, "hsm-") ? new(text) : throw new RefusalException($"'{text}' is not an HSM id. An HSM id looks like hsm-abcdefghijk.");

    public override string ToString() => Value;
}
