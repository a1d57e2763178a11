namespace Strongroom.Hsm.Objects;

/// <summary>Limits of templates and objects.</summary>
internal static class AttributeLimits
{
    /// <summary>Maximum number of attributes of one template.</summary>
    public const int Attributes = 128;

    /// <summary>Maximum number of bytes of one object's attributes, without booleans.</summary>
    public const int ObjectBytes = 128 * 1024;
}
