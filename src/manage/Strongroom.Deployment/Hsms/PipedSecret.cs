namespace Strongroom.Deployment.Hsms;

/// <summary>How a command uses a passphrase or shares that come through a pipe, after it has created an HSM with them.</summary>
public enum PipedSecret
{
    /// <summary>The HSM stays sealed, and the command prints how to continue. Released scripts for <c>cluster create</c> and <c>host enroll</c> rely on this.</summary>
    OnlyCreates,

    /// <summary>The command also unseals the HSM with them.</summary>
    Unseals,

    /// <summary>The command also unseals the HSM with them. The shares stay in the pipe to open a backup. So does a passphrase, if it is the last line.</summary>
    UnsealsAndOpensBackup,
}
