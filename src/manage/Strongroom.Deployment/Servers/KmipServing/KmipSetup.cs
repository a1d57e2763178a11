using System.Net;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Servers.KmipServing;

/// <summary>Sets up the servers for KMIP clients.</summary>
public sealed class KmipSetup(Layout layout, TimeProvider time)
{
    public const int DefaultPort = Ports.Kmip;
    public const string DefaultKey = "alias/kmip";
    private static readonly TimeSpan ReadyWithin = TimeSpan.FromSeconds(20);

    private readonly EndpointFiles _endpoint = new(layout);

    /// <summary>Returns this machine's address for clients, and the KMS key for new scopes.</summary>
    public (IPEndPoint Listens, string Key) Read() =>
        FindSettings() ?? throw new RefusalException($"{layout.Root} does not serve KMIP yet.", OwnCommand.In(layout, "kmip enable"));

    /// <summary>Starts KMIP on all machines, and waits for this one. A null port or key stays as it is.</summary>
    public async Task<(IPEndPoint Listens, string Key)> ServeAsync(KmsConnection kms, int? port, string? key, CancellationToken cancel)
    {
        var endpoint = _endpoint.Read() ?? throw EndpointFiles.NoEndpointRefusal(layout);
        new KmsFiles(layout).Require();
        using var heldLock = await ChangeLock.TakeAsync(layout, time, cancel);
        var earlier = FindSettings();
        port ??= earlier?.Listens.Port ?? DefaultPort;
        if (port is < 1 or > ushort.MaxValue || port == endpoint.Port)
        {
            throw new RefusalException($"A port is a number from 1 to {ushort.MaxValue}, and {endpoint.Port} is the endpoint's.");
        }

        await new SupervisorControl(layout, time).StartAsync(cancel);
        await AwaitRunningAsync(ChildReport.EndpointName, address: null, cancel);
        await AwaitRunningAsync(ChildReport.KmsName, address: null, cancel);
        var listens = new IPEndPoint(endpoint.Listens.Address, port.Value);
        ListenAddress.RequireFree(listens, earlier?.Listens.ToString());
        key ??= earlier?.Key ?? await CreateDefaultKeyAsync(kms, cancel);
        var metadata = (await kms.CallJsonAsync("DescribeKey", new() { ["KeyId"] = key }, cancel))["KeyMetadata"]!.AsObject();
        var kind = (Spec: metadata.Text("KeySpec"), State: metadata.Text("KeyState"), Origin: metadata.Text("Origin"));
        if (kind is not { Spec: "SYMMETRIC_DEFAULT", State: "Enabled", Origin: not "EXTERNAL" })
        {
            throw new RefusalException(
                $"KMIP needs an enabled symmetric key that is not imported, but {key} is {metadata["KeySpec"]} and {metadata["KeyState"]}, from {metadata["Origin"]}.",
                "Name another key with --kms-key."
            );
        }

        var ownSettings = new ServiceSettings(ServiceSettings.Kmip, _endpoint.Records.Machine, port.Value);
        _endpoint.Records.Change(all =>
        {
            // The KMIP settings of all machines get the same key.
            var ofAllMachines = all.All(ServiceSettings.Kind).Where(service => service.Service == ownSettings.Service);
            var updated = ofAllMachines.Append(ownSettings).Select(service => service with { Key = key });
            return updated.Aggregate(all, (changed, service) => changed.With(ServiceSettings.Kind, service));
        });
        using (_endpoint.TakeLock())
        {
            new EndpointAuthority(_endpoint).AddRsa(endpoint, time.GetUtcNow());
        }

        await AwaitRunningAsync(ChildReport.KmipName, listens.ToString(), cancel);
        return (listens, key);
    }

    /// <summary>Turns the server off on all machines.</summary>
    public void Disable() => _endpoint.Records.Change(all => all.Without(ServiceSettings.Kind, service => service.Service == ServiceSettings.Kmip));

    private (IPEndPoint Listens, string Key)? FindSettings() =>
        _endpoint.AddressOf(ServiceSettings.Kmip) is { } listens ? (listens, ServiceSettings.Find(_endpoint.Records, ServiceSettings.Kmip)!.Key!) : null;

    private static async Task<string> CreateDefaultKeyAsync(KmsConnection kms, CancellationToken cancel)
    {
        if (!(await kms.ListAsync("ListAliases", "Aliases", [], cancel)).Exists(alias => alias.Text("AliasName") == DefaultKey))
        {
            var created = await kms.CallJsonAsync("CreateKey", new JsonObject { ["Description"] = "Encrypts the objects of KMIP clients" }, cancel);
            await kms.CallJsonAsync("CreateAlias", new() { ["AliasName"] = DefaultKey, ["TargetKeyId"] = $"{created["KeyMetadata"]!["KeyId"]}" }, cancel);
        }

        return DefaultKey;
    }

    // Waits until the server runs at this address (null: at any). After a change of its port, a server still reports
    // its old address for a moment.
    private async Task AwaitRunningAsync(string server, string? address, CancellationToken cancel)
    {
        for (var poll = new PollTimer(ReadyWithin, time); ; await poll.PauseAsync(cancel))
        {
            var parts = await SupervisorSocket.AskAsync(layout.ServersSocket, SupervisorVerb.Report, cancel) ?? [];
            var report = Array.Find(parts, part => part.Name == server);
            if (report is { State: ChildState.Running } && (address is null || address == report.Address))
            {
                return;
            }

            if (poll.IsOver)
            {
                throw new RefusalException(
                    $"KMIP is not ready: {report?.Cause ?? "the servers do not report it. After an upgrade, restart the deployment"}.",
                    OwnCommand.In(layout, "status")
                );
            }
        }
    }
}
