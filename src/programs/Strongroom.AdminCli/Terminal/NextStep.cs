using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.AdminCli.Terminal;

/// <summary>Finds what a user can do after the control plane has refused a command.</summary>
internal static class NextStep
{
    /// <returns>A command or a sentence. Null if there is no advice.</returns>
    public static string? After(RefusalException refusal, ParseResult parsed) =>
        refusal.Problem switch
        {
            Problem.NoCluster => OwnCommand.In(parsed.Layout(), "quickstart"),
            Problem.SeveralClusters => "Name one with --cluster.",
            Problem.NoHsm => OwnCommand.In(parsed.Layout(), "cluster create", "--cluster", refusal.Subject),
            Problem.NotInitialized => OwnCommand.In(parsed.Layout(), "cluster csr show", "--cluster", refusal.Subject, "--out", "cluster.csr"),
            Problem.NoRoots => OwnCommand.Of("ceremony create", "--out", refusal.Subject),
            Problem.RootExists => "Choose another --out, or use that one.",
            Problem.PortsTaken => $"Look for a program that listens on 0.0.0.0:{refusal.Subject}: ss -ltnp",
            Problem.AddressUnusable when parsed.CommandResult.Command.Name == "set-address" =>
                "Choose another address: `ip -brief address` shows those of this machine.",
            Problem.AddressUnusable => "Choose another --address: `ip -brief address` shows those of this machine.",
            Problem.NewerFormat => "Use the newer strongroom that wrote it.",
            Problem.LastHsm =>
                $"To delete the cluster: {OwnCommand.In(parsed.Layout(), "cluster delete", refusal.Subject)}\nIf it has HSMs on other machines, remove this HSM from one of those.",
            Problem.NoOtherHsmServes => OwnCommand.In(parsed.Layout(), "status"),
            Problem.WrongFile => "Copy it again, and take --sha256 from what the other machine printed.",
            Problem.EtcdMissing => $"As root: apt-get install etcd-server\nOn Ubuntu 22.04, that package is too old. {EtcdVersion.Remedy}",
            Problem.PassphraseNeeded => $"Make the HSM there yourself. On that machine: {OwnCommand.Elsewhere(parsed.Layout().Root, refusal.Subject)}",
            Problem.ProgramMissing =>
                "Install the server's package, strongroom. In a clone, start with ./strongroom of the repository, which builds everything into one folder.",
            _ => null,
        };
}
