using Strongroom.Deployment.Backups;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;

namespace Strongroom.Deployment.Status;

/// <summary>Finds the command that a user has to run next, so that an HSM can serve.</summary>
public static class NextCommand
{
    /// <returns>The command. Empty if there is none.</returns>
    public static string For(string directory, HsmStatus hsm) =>
        hsm.State switch
        {
            "sealed" => In(directory, "unseal"),
            "blank" when hsm.JoinsFromElsewhere => In(directory, "host enroll", "--cluster", hsm.Cluster),
            "blank" when hsm.JoinsHere => In(directory, "hsm add", ["--cluster", hsm.Cluster, .. Ceremony(hsm), "--as", "admin"]),
            "blank" when new BegunRestore(new Layout(directory), hsm.Cluster).Options is { } options => In(directory, "restore", options),
            "blank" => In(directory, "cluster create", ["--cluster", hsm.Cluster, .. Ceremony(hsm)]),
            "uninitialized" => In(directory, "cluster csr", "--cluster", hsm.Cluster, "--out", "cluster.csr"),
            "initialized" => In(directory, "cluster activate", "--cluster", hsm.Cluster),
            "unaccepted" => In(directory, "store accept", "--cluster", hsm.Cluster),
            "down" when !hsm.IsSupervised => OwnService.StartCommand(directory),
            "down" or "failed" => In(directory, "logs", "--hsm", hsm.Hsm),
            _ => "",
        };

    private static string[] Ceremony(HsmStatus hsm) => hsm.Ceremony is { } roots ? ["--ceremony", roots] : [];

    private static string In(string directory, string command, params IEnumerable<string> options) => OwnCommand.Of(command, ["--dir", directory, .. options]);
}
