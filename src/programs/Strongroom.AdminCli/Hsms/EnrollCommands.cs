using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Ceremony;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Machines;
using Strongroom.AdminCli.Supervision;
using Strongroom.Client;
using Strongroom.Deployment.Clients.Approving;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Hsms.Removing;
using Strongroom.Deployment.Procedures;
using Strongroom.Pkcs11;

namespace Strongroom.AdminCli.Hsms;

/// <summary>
/// <c>strongroom hsm enroll</c>, <c>admit</c>, <c>join</c> and <c>leave</c> add and remove an HSM on another machine,
/// for a cluster whose records are in etcd. Each command prints the next command, which runs on the other machine.
/// </summary>
internal static class EnrollCommands
{
    private static readonly Option<string> Cluster = NewOption.Required("--cluster", "the cluster that the new HSM will join", "CLUSTER");
    private static readonly Option<string?> Hsm = new("--hsm") { Description = "HSM id; a new HSM gets a random one by default", HelpName = "HSM" };
    private static readonly Argument<string> Application = new("FILE") { Description = "what `hsm enroll` wrote on the new machine" };
    private static readonly Argument<string> Admission = new("FILE") { Description = "what `hsm admit` wrote on a machine of the cluster" };
    private static readonly Option<string> Sha256 = NewOption.Required("--sha256", "SHA-256 of that file, as shown on the machine that wrote it", "HEX");
    private static readonly Option<bool> MachinesFips = new("--machine-fips-module")
    {
        Description = "use the FIPS provider that `strongroom fips enable` has named",
    };
    private static readonly Option<bool> WithServers = new("--with-servers")
    {
        Description = "also join with an endpoint and a KMS server; admins then approve with `strongroom approve`",
    };
    private static readonly Option<string?> Out = new("--out") { Description = "file to write (default: named after the HSM)", HelpName = "FILE" };

    public static Command[] Create() =>
        [
            DeploymentCommand.Create(
                "enroll",
                "On the new machine: create an HSM for a cluster in an etcd of your own (docs/operate/etcd.md), "
                    + "and write its request to join. For other clusters, use `strongroom join`.",
                "strongroom hsm enroll --cluster cluster-abcdefghijk --zone b --address 10.0.0.12",
                EnrollAsync,
                [
                    Cluster,
                    Hsm,
                    HsmMembersCommand.Zone,
                    HsmMembersCommand.RootOfTrust,
                    .. NewHsmOptions.All,
                    MachinesFips,
                    WithServers,
                    AddressOption.Address,
                    .. StoreOption.Etcd,
                    Out,
                ]
            ),
            DeploymentCommand.Create(
                "admit",
                "On a machine of the cluster: certify and admit the HSM of `hsm enroll`. Needs an admin, unless the cluster's setting auto-join is on.",
                "strongroom hsm admit hsm-abcdefghijk.application --sha256 HEX --as admin",
                AdmitAsync,
                [Application, Sha256, .. RootsOption.All, .. CommandApprovals.Options, MachineOptions.NoWait, Out]
            ),
            DeploymentCommand.Create(
                "join",
                "On the new machine, after `hsm admit`: give the HSM its admission. The HSM then starts serving.",
                "strongroom hsm join hsm-abcdefghijk.admission --sha256 HEX",
                JoinAsync,
                Admission,
                Sha256
            ),
            DeploymentCommand.Create(
                "leave",
                "On the machine of an HSM that leaves its cluster: destroy the HSM's keys, and write a receipt for `hsm delete` on another machine of the cluster.",
                "strongroom hsm leave hsm-abcdefghijk --out receipt",
                LeaveAsync,
                HsmMembersCommand.Hsm,
                Out
            ),
        ];

    private static async Task EnrollAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var clusterId = ClusterId.Parse(parsed.GetValue(Cluster)!);
        var rootOfTrust = parsed.GetValue(HsmMembersCommand.RootOfTrust);
        var usesMachineFips = parsed.GetValue(MachinesFips);
        if (usesMachineFips && NewHsmOptions.ToHsmArguments(parsed).Contains("--fips-module"))
        {
            throw new RefusalException($"Give either {MachinesFips.Name} or --fips-module.");
        }

        var machineFips = usesMachineFips ? FipsFiles.OfMachine(layout) : null;
        if (usesMachineFips && machineFips is null)
        {
            throw new RefusalException("This machine has no FIPS provider.", FipsFiles.FormatEnableCommand(layout));
        }

        string[] options = [.. NewHsmOptions.ToHsmArguments(parsed), .. machineFips?.Options ?? []];
        var addition = new HsmAddition(layout, new TerminalHsmCommands(), Screen.Progress, TimeProvider.System);
        var (hsm, file, sha256) = await addition.EnrollAsync(
            clusterId,
            rootOfTrust,
            ReadOptions,
            parsed.GetValue(Out),
            cancel,
            options,
            parsed.GetValue(WithServers),
            NewHsmOptions.ListTypedOptions(parsed)
        );
        Screen.Done($"{hsm.Hsm} runs and applies to {clusterId}: {file}");
        Screen.Line("Next, copy that file to a machine of the cluster, and there:");
        string[] admin = parsed.GetValue(WithServers) ? [] : ["--as", "admin"];
        Screen.Command(OwnCommand.Elsewhere(layout.Root, "hsm admit", [Path.GetFileName(file), "--sha256", sha256, .. admin]));

        NewHsm ReadOptions()
        {
            var address = parsed.GetValue(AddressOption.Address)
                ?? throw new RefusalException(
                    "--address is missing: the IP address of this machine at which the cluster's applications reach the HSM.",
                    "`ip -brief address` shows those of this machine."
                );
            return new NewHsm(
                rootOfTrust,
                parsed.GetValue(HsmMembersCommand.Zone)!,
                layout.Ceremony,
                address,
                StoreOption.RequireEtcd(parsed).StoreOf(clusterId)
            )
            {
                Id = parsed.GetValue(Hsm) is { } chosen ? HsmId.Parse(chosen) : null,
                Options = options,
            };
        }
    }

    private static async Task AdmitAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var application = HostAdmission.Read(Path.GetFullPath(parsed.GetValue(Application)!), parsed.GetValue(Sha256)!);
        var file = parsed.GetValue(Out) ?? $"{HsmId.Parse(application.Hsm)}.admission";
        var sha256 = application.KmsServer is null
            ? await AdmitHsmAsync(parsed, application, file, cancel)
            : await AdmitWithServersAsync(parsed, application, file, cancel);
        Screen.Done($"{application.Hsm}, which will serve on {application.Address}, is admitted to {application.Cluster}: {file}");
        Screen.Line("Next, copy that file to the HSM's machine, and there:");
        string[] joinOptions = [Path.GetFileName(file), "--sha256", sha256];
        Screen.Command(
            application.Directory is { } remoteDirectory
                ? string.Join(' ', ["strongroom", "hsm join", "--dir", ShellWord.Quote(remoteDirectory), .. joinOptions.Select(ShellWord.Quote)])
                : OwnCommand.Elsewhere(layout.Root, "hsm join", joinOptions)
        );
    }

    // Returns the SHA-256 of the admission file.
    private static async Task<string> AdmitWithServersAsync(ParseResult parsed, SentApplication application, string file, CancellationToken cancel)
    {
        using var approvals = new CommandApprovals(parsed) { ClusterId = application.Cluster };
        var adminOption = RootsOption.All.Concat(CommandApprovals.Options).FirstOrDefault(parsed.IsGiven);
        if (adminOption is not null && !approvals.AreChosen)
        {
            throw new RefusalException(
                $"{adminOption.Name} is not for a machine that joins with its servers.",
                "Leave it out. The admins use `strongroom approve`."
            );
        }

        var sha256 = "";
        var certificates = approvals.AreChosen ? Certify(parsed, application) : "";
        await approvals.RunProcedureAsync($"to admit {application.Hsm}", RunAsync, cancel, certificates);
        return sha256;

        async Task RunAsync(bool mayWait)
        {
            var admission = new HostAdmission(parsed.Layout(), Screen.Progress, TimeProvider.System)
            {
                Waits = mayWait && !parsed.GetValue(MachineOptions.NoWait),
            };
            sha256 = await admission.RunAsync(application, Path.GetFullPath(file), cancel);
        }
    }

    // Returns the new HSM's certificates. `strongroom approve` would issue them, but passwords or a token file don't.
    private static string Certify(ParseResult parsed, SentApplication application)
    {
        var cluster = new ClusterControl(parsed.Layout()).Find(application.Cluster);
        var ceremony = RootsOption.Find(parsed, cluster.Cluster);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using var clearedOnExit = new ClearedBytes(passphrase);
        return RequestApproval.Certify(parsed.Layout(), cluster, application, new CeremonyRoots(ceremony), passphrase).Text;
    }

    private static async Task<string> AdmitHsmAsync(ParseResult parsed, SentApplication application, string file, CancellationToken cancel)
    {
        if (parsed.GetValue(MachineOptions.NoWait))
        {
            throw new RefusalException("--no-wait is only for a machine that joins with its servers.", "Leave it out.");
        }

        var layout = parsed.Layout();
        var ceremony = RootsOption.Find(parsed, new ClusterControl(layout).Find(application.Cluster).Cluster);
        var passphrase = RootsOption.ReadPassphrase(parsed, ceremony);
        using var approvals = new CommandApprovals(parsed) { ClusterId = application.Cluster };
        using var clearedOnExit = new ClearedBytes(passphrase);
        try
        {
            var credentials = approvals.AskAdminsIfChosen($"to admit {application.Hsm}");
            var admission = new HostAdmission(layout, Screen.Progress, TimeProvider.System);
            var sha256 = "";
            await approvals.RunAsync(
                async () => sha256 = await admission.AdmitAsync(application, ceremony, passphrase, credentials, Path.GetFullPath(file), cancel),
                cancel
            );
            return sha256;
        }
        catch (HsmRefusedException refusal) when (!approvals.AreChosen && refusal.Rv == Ckr.FunctionRejected)
        {
            throw new RefusalException($"{application.Hsm} is not admitted: {refusal.Message}", "Repeat the command with --as admin.");
        }
    }

    private static async Task JoinAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        using var heldLock = await HsmChanges.BeginAsync(layout, Screen.Progress, TimeProvider.System, cancel);
        var applicant = new HsmApplicant(layout, TimeProvider.System);
        var admissionFile = Path.GetFullPath(parsed.GetValue(Admission)!);
        var (cluster, hsm) = await applicant.JoinAsync(admissionFile, parsed.GetValue(Sha256)!, cancel);
        Screen.Done($"{hsm.Hsm} has joined {cluster.Cluster}; it serves on {hsm.Address} in zone {hsm.Zone}");
        await ShellHint.ShowAsync(layout, cluster, cancel);
    }

    private static async Task LeaveAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        using var heldLock = await HsmChanges.BeginAsync(layout, Screen.Progress, TimeProvider.System, cancel);
        var hsm = DeploymentFile.Read(layout).Hsms.FirstOrDefault(candidate => candidate.Hsm == parsed.GetValue(HsmMembersCommand.Hsm))
            ?? throw new RefusalException($"{layout.Root} has no HSM {parsed.GetValue(HsmMembersCommand.Hsm)}.", OwnCommand.In(layout, "status"));
        var file = parsed.GetValue(Out) ?? $"{hsm.Hsm}.receipt";
        if (!Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(file))))
        {
            throw new RefusalException($"The folder of {file} does not exist, so {hsm.Hsm} keeps its keys.", "Name another file with --out.");
        }

        var receipt = await new HsmMembership(layout, TimeProvider.System).LeaveAsync(hsm, cancel);
        DurableFile.WriteOutput(Path.GetFullPath(file), receipt.Span);
        Screen.Done($"{hsm.Hsm} has destroyed its keys: {file}");
        Screen.Line("Next, copy that file to another machine of the cluster, and there:");
        Screen.Command(OwnCommand.Elsewhere(layout.Root, "hsm delete", hsm.Hsm, "--receipt", Path.GetFileName(file)));
        Screen.Line("Then delete what is left here:");
        Screen.Command(OwnCommand.In(layout, "cluster delete", hsm.Cluster));
    }
}
