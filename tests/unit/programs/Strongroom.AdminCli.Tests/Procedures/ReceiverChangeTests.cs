using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>A running HSM gets and loses a receiver of its audit log.</summary>
public sealed class ReceiverChangeTests
{
    private readonly ConcurrentQueue<string> _received = [];

    private TestSite _site = null!;
    private TestMachine _machine = null!;
    private string _url = "";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private JobRun Run => new(_machine.Layout, _machine.Cluster, _machine, _site.Watch(_machine));

    private string SettingsFile => _machine.Layout.HsmSettings(_machine.Hsms[0].Id);

    private Finding[] Findings => new SharedSettings(_machine.Layout).Check(DateTimeOffset.UtcNow, _ => true);

    [Fact]
    public Task Changes_of_receivers_need_no_restart_and_do_not_count_as_a_start() =>
        WithReceiverAsync(async () =>
        {
            var files = new HsmClusterFiles(_machine.Layout, _machine.Hsms[0].Id);
            var started = files.LastStart;

            await CreateAsync();
            Assert.Empty(Findings);
            await DeleteAsync();
            await Waiting.UntilAsync(() => Findings is []);
            Assert.Equal(started, files.LastStart);

            SettingFile.WriteMember(SettingsFile, "zeroizeAfterFailedUnseals", 5);
            Assert.Equal("hsm/zeroizeAfterFailedUnseals", Assert.Single(Findings).Subject);
        });

    [Fact]
    public Task Hsm_stops_sending_to_a_deleted_receiver_while_an_edit_is_pending() =>
        WithReceiverAsync(async () =>
        {
            await CreateAsync();
            var audit = SavedJson.ReadNode(SettingsFile)!["audit"]!;
            audit["keepDays"] = 30;
            SettingFile.WriteMember(SettingsFile, "audit", audit);

            await DeleteAsync();

            Assert.Equal("""{"keepDays":30}""", SavedJson.ReadNode(SettingsFile)!["audit"]!.ToJsonString());
            Assert.Matches("^the edit of .* is not in effect yet", Assert.Single(Findings).Text);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Receiver_with_the_name_of_a_deleted_one_gets_the_whole_log(bool missesDeletion) =>
        WithReceiverAsync(async () =>
        {
            var position = Path.Combine(_machine.Layout.Hsm(_machine.Hsms[0].Id), "audit-forward-siem.json");
            await CreateAsync();
            await Waiting.UntilAsync(() => File.Exists(position));
            var saved = await File.ReadAllTextAsync(position, Cancel);
            await DeleteAsync();
            await Waiting.UntilAsync(() => !File.Exists(position));
            if (missesDeletion)
            {
                // An HSM that is stopped during the deletion keeps the position, with the old address.
                await _machine.DisposeAsync();
                var ofOldAddress = saved.Replace(_url, "https://old.test/v1/logs", StringComparison.Ordinal);
                await File.WriteAllTextAsync(position, ofOldAddress, Cancel);
                await _machine.StartAsync();
                await Waiting.UntilAsync(IsServingAsync);
            }

            _received.Clear();
            await CreateAsync();

            await ReceiveAsync("""{"key":"sequence","value":{"stringValue":"1"}}""");
        });

    private async Task<bool> IsServingAsync()
    {
        var status = await new StatusReader(_machine.Layout).ReadHsmsAsync(Cancel);
        return status.Hsms.All(hsm => hsm.IsServing);
    }

    private async Task WithReceiverAsync(Func<Task> test)
    {
        await using var site = new TestSite(isInterrupted: false);
        site.Admins.CreateKeys();
        _site = site;
        _machine = await site.SetUpAsync(_ => site.Answers with { Kms = InitAnswers.None });
        using var authority = new TestAuthority("receiver");
        using var certificate = authority.IssueServer(IPAddress.Loopback);
        await File.WriteAllTextAsync(site["receiver.crt"], authority.Pem, Cancel);
        var context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        await using var receiver = await ScriptedServer.StartAsync(
            async http => _received.Enqueue(await new StreamReader(http.Request.Body).ReadToEndAsync(Cancel)),
            new(() => context)
        );
        _url = $"https://{receiver.Url.Authority}/v1/logs";
        await test();
    }

    private Task CreateAsync()
    {
        return _site.Admins.RunApprovedAsync(_machine, TryAsync);

        Task TryAsync() => ReceiverJob.RunAsync(Run, "siem", _url, _site["receiver.crt"], withCalls: false, Cancel);
    }

    private async Task DeleteAsync()
    {
        await _site.Admins.RunApprovedAsync(_machine, () => Task.Run(() => ReceiverJob.Delete(Run, "siem"), Cancel));
        await ReceiveAsync("receiver siem deleted");
    }

    private Task ReceiveAsync(string text)
    {
        return Waiting.UntilAsync(() => _received.Any(body => body.Contains(text, StringComparison.Ordinal)), text);
    }
}
