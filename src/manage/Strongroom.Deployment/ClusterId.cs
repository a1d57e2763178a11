namespace Strongroom.Deployment;

/// <summary>A cluster's id: <c>cluster-</c> and 11 to 16 characters of [2-7a-zA-Z], as in the CloudHSM v2 API.</summary>
public readonly record struct ClusterId
{
    private ClusterId(string value) => Value = value;

    public string Value { get; }

    public static ClusterId New() => new("cluster-" + ResourceName.Generate());

    /// <exception cref="RefusalException">The text is not a cluster id.</exception>
    public static ClusterId Parse(string text) =>
        ResourceName.IsValid(text, "cluster-")
            ? new(text)
            : throw new RefusalException($"'{text}' is not a cluster id. A cluster id looks like cluster-abcdefghijk.");

    public override string ToString() => Value;
}
