namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>A key and a value that an owner attaches to a cluster or backup.</summary>
public sealed record ResourceTag(string Key, string Value);
