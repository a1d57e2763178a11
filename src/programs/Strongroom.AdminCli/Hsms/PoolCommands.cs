using System.Net;
using Strongroom.Deployment.Hsms.Pool;

namespace Strongroom.AdminCli.Hsms;

/// <summary><c>strongroom hsm host add</c> and <c>remove</c> manage the other machines on which the API operation CreateHsm can create HSMs.</summary>
internal static class PoolCommands
{
    private static readonly Option<string> Address = Required("--address", "IP address of that machine, at which applications reach its HSMs", "ADDRESS");
    private static readonly Option<string> Reach = Required(
        "--reach",
        "the command that runs a shell command line on that machine, such as ssh; words are separated by spaces",
        "COMMAND"
    );
    private static readonly Option<string> RemoteDirectory = new("--remote-dir")
    {
        Description = "directory of the deployment on that machine",
        HelpName = "DIR",
        DefaultValueFactory = _ => "/srv/strongroom",
    };
    private static readonly Option<string> Ca = Required("--etcd-ca", "on that machine: the CA of etcd's members (PEM)", "FILE");
    private static readonly Option<string> Certificate = Required("--etcd-cert", "on that machine: its certificate for etcd (PEM)", "FILE");
    private static readonly Option<string> Key = Required("--etcd-key", "on that machine: the certificate's key (PEM)", "FILE");

    public static Command Add() =>
        CommandLineOptions.Command(
            "add",
            "Let the CloudHSM API create HSMs on another machine: CreateHsm for this zone then uses that machine. Works for clusters in etcd whose HSMs have the root of trust file. Strongroom must be installed there, and this user must be allowed to run it.",
            "strongroom hsm host add --zone b --address 10.0.0.12 --reach \"ssh strongroom@10.0.0.12\" --etcd-ca /etc/etcd/ca.crt --etcd-cert /etc/etcd/hsm-host.crt --etcd-key /etc/etcd/hsm-host.key",
            async (parsed, cancel) =>
            {
                if (!IPAddress.TryParse(parsed.GetValue(Address), out var address))
                {
                    throw new RefusalException($"'{parsed.GetValue(Address)}' is not an IP address.");
                }

                var host = new PoolHost(
                    address.ToString(),
                    parsed.GetValue(HsmMembersCommand.Zone)!,
                    parsed.GetValue(Reach)!.Split(' ', StringSplitOptions.RemoveEmptyEntries),
                    parsed.GetValue(RemoteDirectory)!,
                    parsed.GetValue(Ca)!,
                    parsed.GetValue(Certificate)!,
                    parsed.GetValue(Key)!
                );
                var hosts = new PoolHosts(parsed.Layout(), TimeProvider.System);
                await hosts.AddAsync(host, cancel);
                Screen.Done($"HSMs in zone {host.Zone} are made on {host.Address}");
                foreach (var cluster in hosts.Attended)
                {
                    Screen.Warning(
                        $"This does not apply to {cluster.Cluster}, whose HSMs wait for a passphrase. Create them there with `strongroom host enroll`."
                    );
                }

                return 0;
            },
            CommandLineOptions.Directory,
            Address,
            HsmMembersCommand.Zone,
            Reach,
            RemoteDirectory,
            Ca,
            Certificate,
            Key
        );

    public static Command Remove() =>
        CommandLineOptions.Command(
            "remove",
            "Stop creating HSMs on a machine.",
            "strongroom hsm host remove --address 10.0.0.12",
            (parsed, _) =>
            {
                new PoolHosts(parsed.Layout(), TimeProvider.System).Remove(parsed.GetValue(Address)!);
                Screen.Done($"{parsed.GetValue(Address)} gets no more HSMs");
                return Task.FromResult(0);
            },
            CommandLineOptions.Directory,
            Address
        );

    private static Option<string> Required(string name, string description, string value) =>
        new(name)
        {
            Description = description,
            HelpName = value,
            Required = true,
        };
}
