using System.Net;
using System.Net.Sockets;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class ReceiverJobTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    [Fact]
    public void List_has_each_receiver_once_and_no_secret_of_its_url()
    {
        const string Settings = """
            {"audit":{"forward":[{"name":"siem","kind":"syslog","to":"siem.test:6514","calls":true},
            {"name":"otel","kind":"otlp","to":"https://user:secret@otel.test:4318/secret?secret"},
            {"name":"all","kind":"otlp","to":"https://all.test/v1/logs","calls":true}]}}
            """;
        foreach (var hsm in new[] { _hsms.Add(), _hsms.Add() })
        {
            File.WriteAllText(_hsms.Layout.HsmSettings(hsm.Deployed.Id), Settings);
        }

        ReceiverDescription[] expected =
        [
            new("siem", "syslog", "siem.test:6514", true),
            new("otel", "otlp", "https://otel.test:4318", false),
            new("all", "otlp", "https://all.test", true),
        ];
        Assert.Equal(expected, ReceiverDescription.ReadAll(_hsms.Layout, _hsms.Cluster));
    }

    [Fact]
    public async Task Each_machine_refuses_a_syslog_receiver_that_it_cannot_reach()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var hsm = _hsms.Add();
        var arguments = $$"""{"name":"siem","kind":"syslog","to":"{{closed.LocalEndPoint}}"}""";
        var job = new Job(JobNames.Receiver, "id", hsm.Name, arguments);
        var turn = new JobTurn(_hsms.Layout, _hsms.Cluster, hsm.Deployed, job, new RecordedHsmCommands(), _hsms.Folder);

        var refusal = await new Procedure("", ReceiverJob.ListProbeSteps(turn)).ReadRefusalAsync("connect to the receiver");

        Assert.StartsWith($"The receiver at {closed.LocalEndPoint} can't be used", refusal);
    }

    [Fact]
    public async Task Settings_of_the_hsm_change_at_once_when_a_receiver_is_added_or_deleted()
    {
        var (hsm, commands) = (_hsms.Add(), new RecordedHsmCommands());
        var arguments = """{"name":"siem","kind":"syslog","to":"siem.test:6514"}""";
        var job = new Job(JobNames.Receiver, "id", hsm.Name, arguments);
        var turn = new JobTurn(_hsms.Layout, _hsms.Cluster, hsm.Deployed, job, commands, _hsms.Folder);

        Task AddAsync() => new Procedure("", ReceiverJob.ListAddSteps(turn)).RunStepAsync("add the receiver to the cluster's settings");

        // A part that still runs when its job is cancelled adds nothing.
        await AddAsync();
        Assert.Empty(ReceiverDescription.ReadAll(_hsms.Layout, _hsms.Cluster));

        _hsms.Store(_hsms.Stored.With(Job.Kind, job));
        await AddAsync();
        Assert.Equal("siem", Assert.Single(ReceiverDescription.ReadAll(_hsms.Layout, _hsms.Cluster)).Name);

        ReceiverJob.Delete(new JobRun(_hsms.Layout, _hsms.Cluster, commands, _hsms.Folder), "siem");
        Assert.Empty(ReceiverDescription.ReadAll(_hsms.Layout, _hsms.Cluster));
    }
}
