namespace Strongroom.Deployment.Backups.Restore;

/// <summary>A backup from a repository is damaged, or is not what its manifest says. Nothing of it was restored, so another one can be tried.</summary>
internal sealed class UnusableBackupException(string cause) : Exception(cause);
