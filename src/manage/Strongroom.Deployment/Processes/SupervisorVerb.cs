namespace Strongroom.Deployment.Processes;

/// <summary>The requests on supervisor.sock and servers.sock. Each request is one byte. Each answer is the list of <see cref="ChildReport"/> as JSON.</summary>
public enum SupervisorVerb : byte
{
    Report = (byte)'r',

    /// <summary>Start and stop programs as strongroom.json now says. A program is reported until it has ended.</summary>
    Reload = (byte)'l',

    /// <summary>Only for the servers: report just the KMS, without checking it.</summary>
    ReportKms = (byte)'k',

    /// <summary>Only for the servers: start the KMS again with its present settings.</summary>
    RestartKms = (byte)'s',

    /// <summary>Only for the servers: refuse calls, and sign the end of the trail.</summary>
    CloseTrail = (byte)'c',

    /// <summary>Only for the supervisor: stop the servers, and run the installed program in this process. The HSMs and etcd continue.</summary>
    Renew = (byte)'x',
}
