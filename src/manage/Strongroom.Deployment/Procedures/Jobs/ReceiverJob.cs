using System.Text.Json.Nodes;
using Strongroom.AuditReceivers;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Procedures.Reporting;
using static Strongroom.Deployment.Procedures.ProcedureStep;

namespace Strongroom.Deployment.Procedures.Jobs;

/// <summary>The job of <c>strongroom audit receiver create</c>. Its arguments are an element of "audit.forward" in hsm.json, with the CA's certificate in place of its path.</summary>
public static class ReceiverJob
{
    private const int MaxReceivers = ReceiverChanges.MaxReceivers;
    private const string Setting = ReceiverChanges.Setting;

    /// <param name="to">HOST:PORT for syslog, or a URL for OTLP.</param>
    /// <param name="authorityFile">The receiver's CA. If null, each machine uses its own CAs.</param>
    public static async Task RunAsync(JobRun run, string name, string to, string? authorityFile, bool withCalls, CancellationToken cancel)
    {
        var receiver = new ForwardSettings
        {
            Name = name,
            Kind = to.Contains("://", StringComparison.Ordinal) ? ForwardKind.Otlp : ForwardKind.Syslog,
            To = to,
            Ca = authorityFile,
            Calls = withCalls,
        };
        if (receiver.Check() is { } fault)
        {
            // Turn "audit.forward.FIELD: …" into "--FIELD: …". The option for the field "to" is --address, and the name is an argument.
            var withOption = fault
                .Replace("audit.forward.to:", "--address:", StringComparison.Ordinal)
                .Replace("audit.forward.name", "NAME", StringComparison.Ordinal)
                .Replace("audit.forward.", "--", StringComparison.Ordinal);
            throw new RefusalException($"The receiver is not valid: {withOption}.");
        }

        var arguments = new JsonObject
        {
            ["name"] = receiver.Name,
            ["kind"] = receiver.Kind == ForwardKind.Otlp ? "otlp" : "syslog",
            ["to"] = receiver.To,
        };
        if (receiver.Ca is { } file)
        {
            arguments["ca"] = SettingFile.ReadAuthorities(file);
        }

        if (receiver.Calls)
        {
            arguments["calls"] = true;
        }

        var stored = run.Records.Read().Find(SharedValue.Kind, Setting);

        // WithReceiver returns its argument if the receiver is already stored, and throws if the name is taken.
        var isStored = ReferenceEquals(WithReceiver(stored, arguments), stored);
        var isRepeated = isStored && run.IsDone(JobNames.Receiver, arguments);
        await ProbeAsync(receiver, cancel); // Admins should not be asked to approve a receiver that does not work.
        if (!isRepeated)
        {
            await run.RunAsync(JobNames.Receiver, arguments, cancel);
        }

        if (!HasReceiver(run.Records.Read(), arguments))
        {
            throw new RefusalException($"The receiver {name} was deleted or changed while its job was open.", "To add it again, repeat the command.");
        }

        run.Progress.Done($"every HSM of {run.Cluster.Cluster} sends its audit log to {receiver.Name}");
    }

    /// <summary>Deletes a receiver from the shared settings. The HSMs guard those, so this needs no job.</summary>
    /// <exception cref="RefusalException">There is no such receiver, or admins must still approve the change.</exception>
    public static void Delete(JobRun run, string name)
    {
        run.Records.Shared.Change(records => records.With(SharedValue.Kind, WithoutReceiver(records.Find(SharedValue.Kind, Setting), name)));
        new SharedSettings(run.Layout).UpdateHsms(run.Cluster.Cluster);
        run.Progress.Done($"deleted the receiver {name}. The HSMs stop sending to it within a minute");
    }

    /// <summary>Refuses to cancel the job while the settings have its receiver, because every HSM would still send to it.</summary>
    internal static void RequireCancellable(JobRun run, Job job, RecordSet records)
    {
        var receiver = job.ParseArguments();
        if (HasReceiver(records, receiver))
        {
            throw new RefusalException(
                $"The job was not cancelled, because the cluster already has the receiver {receiver["name"]}, which would still get the logs. Delete it first:",
                OwnCommand.In(run.Layout, "audit receiver delete", (string)receiver["name"]!, "--cluster", run.Cluster.Cluster)
            );
        }
    }

    internal static ProcedureStep[] ListProbeSteps(JobTurn turn)
    {
        var arguments = turn.Job.ParseArguments();
        var receiver = new ForwardSettings
        {
            Name = (string)arguments["name"]!,
            Kind = (string?)arguments["kind"] == "otlp" ? ForwardKind.Otlp : ForwardKind.Syslog,
            To = (string)arguments["to"]!,
        };
        var probe = Check("connect to the receiver", cancel => ProbeAsync(receiver with { Ca = WriteAuthority() }, cancel));
        return [probe.Unless(() => IsWithdrawn(turn))];

        string? WriteAuthority() => (string?)arguments["ca"] is { } pem ? SettingFile.WriteAuthorities(pem, [], turn.Layout.Hsm(turn.Hsm.Id)) : null;
    }

    internal static ProcedureStep[] ListAddSteps(JobTurn turn) =>
        [
            Change("add the receiver to the cluster's settings", () => AddToSettings(turn)),
            Change("start to send", turn.RunInHsmAsync).Unless(() => IsWithdrawn(turn)),
        ];

    private static void AddToSettings(JobTurn turn)
    {
        new ClusterRecords(turn.Layout, turn.Cluster.Cluster).Change(records =>
            IsWithdrawn(turn, records)
                ? records
                : records.With(SharedValue.Kind, WithReceiver(records.Find(SharedValue.Kind, Setting), turn.Job.ParseArguments()))
        );
        new SharedSettings(turn.Layout).UpdateHsms(turn.Cluster.Cluster);
    }

    private static bool IsWithdrawn(JobTurn turn) => IsWithdrawn(turn, new JobRecords(turn.Layout, turn.Cluster).Read());

    // Whether the job was cancelled, or admins have deleted or changed the receiver since one machine finished it.
    // No machine must then add the receiver.
    private static bool IsWithdrawn(JobTurn turn, RecordSet records)
    {
        if (JobRecords.Find(records, Job.Kind, turn.Job.Name)?.Id != turn.Job.Id)
        {
            return true;
        }

        var members = new JobRecords(turn.Layout, turn.Cluster).ProgressOf(turn.Job, records).Members;
        return members.Any(member => member.Part.State == PartState.Finished) && !HasReceiver(records, turn.Job.ParseArguments());
    }

    private static bool HasReceiver(RecordSet records, JsonNode receiver) =>
        ReceiverChanges.ReceiversIn(records.Find(SharedValue.Kind, Setting)?.Json).Any(stored => JsonNode.DeepEquals(stored, receiver));

    // Returns the same object if the setting already has this receiver.
    private static SharedValue WithReceiver(SharedValue? stored, JsonNode receiver)
    {
        var audit = JsonNode.Parse(stored?.Json ?? "{}")!;
        var receivers = (audit["forward"] ??= new JsonArray()).AsArray();
        if (receivers.FirstOrDefault(other => (string?)other?["name"] == (string?)receiver["name"]) is { } sameName)
        {
            if (JsonNode.DeepEquals(sameName, receiver))
            {
                return stored!;
            }

            throw new RefusalException($"The cluster already has another receiver named {receiver["name"]}.", "Choose another name.");
        }

        if (receivers.Count >= MaxReceivers)
        {
            throw new RefusalException($"The cluster already has {MaxReceivers} receivers, which is the limit.");
        }

        receivers.Add(receiver.DeepClone());
        return SharedValue.CreateSuccessor(stored, known: 0, isNew: true, Setting, SharedValue.JsonOf(audit));
    }

    private static SharedValue WithoutReceiver(SharedValue? stored, string name)
    {
        var receivers = ReceiverChanges.ReceiversIn(stored?.Json);
        var receiver = Array.Find(receivers, candidate => (string?)candidate["name"] == name);
        if (receiver is null)
        {
            throw new RefusalException($"The cluster has no receiver named {name}.");
        }

        var json = SharedValue.JsonOf(new ReceiverChanges(Deleted: [receiver], Added: []).ApplyTo(stored!.Json));
        return SharedValue.CreateSuccessor(stored, known: 0, isNew: true, Setting, json);
    }

    private static async Task ProbeAsync(ForwardSettings settings, CancellationToken cancel)
    {
        try
        {
            await using var receiver = settings.Connect(("strongroom", InstalledPrograms.Version));
            await receiver.ProbeAsync(cancel);
        }
        catch (IOException failed)
        {
            throw new RefusalException($"The receiver at {settings.To} can't be used: {failed.Message.TrimEnd('.')}.", inner: failed);
        }
    }
}
