namespace Strongroom.Aws.Identities;

/// <summary>A user, group, role, managed policy or identity provider.</summary>
public interface IIamEntity
{
    string Account { get; }

    string Name { get; }

    string Arn { get; }

    /// <summary>Null for the path /.</summary>
    string? Path => null;

    /// <summary>Null if there are none.</summary>
    Dictionary<string, string>? Tags => null;
}
