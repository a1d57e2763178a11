using System.Net;
using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Kmip;

namespace Strongroom.Deployment.KmipServing;

/// <summary>Sets up this machine's server for KMIP clients.</summary>
public sealed class KmipSetup(Layout layout, TimeProvider time)
{
    public const int DefaultPort = 5696;
    public const string DefaultKey = "alias/kmip";
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(20);

    public static KmipFile FileOf(Layout layout) => new(Path.Combine(layout.Root, "kmip"));

    public KmipSettings Read() =>
        FileOf(layout).Read() ?? throw new RefusalException($"{layout.Root} does not serve KMIP yet.", OwnCommand.In(layout, "kmip serve"));

    /// <summary>Starts the server on the endpoint's address, and waits until it serves. A port or key that is null keeps its present value.</summary>
    public async Task<KmipSettings> ServeAsync(KmsConnection kms, int? port, string? key, CancellationToken cancel)
    {
        var endpoint = new EndpointFiles(layout).Read() ?? throw EndpointFiles.Missing(layout);
        new KmsFiles(layout).Require();
        using var turn = await ChangeTurn.TakeAsync(layout, time, cancel);
        var old = FileOf(layout).Read();
        port ??= old is null ? DefaultPort : IPEndPoint.Parse(old.Listens).Port;
        if (port is < 1 or > ushort.MaxValue || port == endpoint.Port)
        {
            throw new RefusalException($"A port is a number from 1 to {ushort.MaxValue}, and {endpoint.Port} is the endpoint's.");
        }

        await new SupervisorControl(layout, time).StartAsync(cancel);
        await WaitAsync(ChildReport.EndpointName, "", cancel);
        await WaitAsync(ChildReport.KmsName, "", cancel);
        var listens = new IPEndPoint(endpoint.Listens.Address, port.Value);
        ListenAddress.RequireFree(listens, old?.Listens);
        key ??= old?.Key ?? await CreateDefaultKeyAsync(kms, cancel);
        var found = (await kms.CallJsonAsync("DescribeKey", new() { ["KeyId"] = key }, cancel))["KeyMetadata"]!.AsObject();
        if ((found.Text("KeySpec"), found.Text("KeyState"), found.Text("Origin")) is not ("SYMMETRIC_DEFAULT", "Enabled", not "EXTERNAL"))
        {
            throw new RefusalException(
                $"KMIP needs an enabled symmetric key that is not imported, but {key} is {found["KeySpec"]} and {found["KeyState"]}, from {found["Origin"]}.",
                "Name another key with --key."
            );
        }

        var settings = FileOf(layout).Change(_ => new KmipSettings(KmipSettings.CurrentFormat, listens.ToString(), key));
        await WaitAsync(ChildReport.KmipName, settings.Listens, cancel);
        return settings;
    }

    /// <summary>Moves the server to the endpoint's new address, because it uses the endpoint's certificate.</summary>
    internal void MoveTo(IPAddress address)
    {
        if (FileOf(layout).Read() is not null)
        {
            FileOf(layout).Change(old => old! with { Listens = new IPEndPoint(address, IPEndPoint.Parse(old.Listens).Port).ToString() });
        }
    }

    private static async Task<string> CreateDefaultKeyAsync(KmsConnection kms, CancellationToken cancel)
    {
        if (!(await kms.ListAsync("ListAliases", "Aliases", [], cancel)).Exists(alias => alias.Text("AliasName") == DefaultKey))
        {
            var created = await kms.CallJsonAsync("CreateKey", new JsonObject { ["Description"] = "Encrypts the objects of KMIP clients" }, cancel);
            await kms.CallJsonAsync("CreateAlias", new() { ["AliasName"] = DefaultKey, ["TargetKeyId"] = $"{created["KeyMetadata"]!["KeyId"]}" }, cancel);
        }

        return DefaultKey;
    }

    // After a change of its port, a server still reports its old address for a moment.
    private async Task WaitAsync(string server, string address, CancellationToken cancel)
    {
        for (var poll = new PollTimer(Within, time); ; await poll.PauseAsync(cancel))
        {
            var report = Array.Find(await SupervisorSocket.AskAsync(layout.ServersSocket, SupervisorVerb.Report, cancel) ?? [], one => one.Name == server);
            if (report is { State: ChildState.Running } && report.Cause.EndsWith(address, StringComparison.Ordinal))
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
