using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Deployment.Procedures.Reporting;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Uploads;

public sealed class MoveNoticeTests : IDisposable
{
    private readonly BackupSite _site = new(hasRepository: false);

    public void Dispose() => _site.Dispose();

    private string Notice => Path.Combine(_site.Settings.Store, Cluster + ".moved");

    [Theory]
    [InlineData(10, 300, true)]
    [InlineData(10, 301, true)]
    [InlineData(11, 300, false)]
    [InlineData(0, 0, false)]
    public async Task Notice_is_shown_until_it_is_withdrawn_or_a_later_backup_arrives(int minutesLater, int length, bool isShown)
    {
        _site.Put(Entry('a', 1));
        _site.Put(Entry('b'), Now.AddMinutes(minutesLater));
        _site.Put(Entry('c', -1) with { Content = OtherCluster });
        _site.Write(IdOf('d') + ".backup", [1], Now.AddDays(1));
        _site.Write(Cluster + ".moved", [.. Enumerable.Repeat((byte)'x', length)], Now);

        await MoveNotice.WarnAsync(_site.Settings, await ListedBackup.ListAsync(_site.Settings, Cancel), _site, Cancel);

        Assert.Equal(isShown ? 1 : 0, _site.Reports.Count);
        Assert.Equal(isShown, _site.Output.Contains($"{Cluster} have moved to \"{new string('x', 300)}\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Notice_is_left_only_beside_backups_and_withdrawn_only_for_the_named_clusters()
    {
        await MoveNotice.WriteAsync(_site.Settings with { Store = _site.Settings.Store + "-gone" }, Cluster, "next", Cancel);
        await MoveNotice.WriteAsync(_site.Settings, Cluster, "next", Cancel);
        Assert.False(File.Exists(Notice));

        _site.Put(Entry('a'));
        await MoveNotice.WriteAsync(_site.Settings, Cluster, "next", Cancel);
        await MoveNotice.WithdrawAsync(_site.Settings, [OtherCluster], Cancel);
        Assert.Equal("next\n", await File.ReadAllTextAsync(Notice, Cancel));

        await MoveNotice.WithdrawAsync(_site.Settings, [OtherCluster, Cluster], Cancel);
        Assert.False(File.Exists(Notice));
    }

    [Fact]
    public async Task Notice_is_emptied_when_it_cannot_be_deleted()
    {
        var bucket = new TestBucket { Fault = "can't delete" };
        bucket.Objects[$"p/{Cluster}.moved"] = [1];
        await using var server = await BucketServer.StartAsync(bucket.AnswerAsync);

        await MoveNotice.WithdrawAsync(server.Settings, [Cluster], Cancel);

        Assert.Empty(bucket.Objects[$"p/{Cluster}.moved"]);
    }

    [Fact]
    public async Task Notices_of_all_clusters_are_shown_without_control_characters_and_withdrawn()
    {
        _site.Put(Entry('a', 1));
        _site.Put(Entry('b', 1) with { Content = OtherCluster });
        _site.Write(Cluster + ".moved", "one\ttwo\n"u8.ToArray(), Now);
        _site.Write(OtherCluster + ".moved", "three\n"u8.ToArray(), Now);

        await MoveNotice.WarnAsync(_site.Settings, await ListedBackup.ListAsync(_site.Settings, Cancel), _site, Cancel);
        await MoveNotice.WithdrawAsync(_site.Settings, [Cluster, OtherCluster], Cancel);

        Assert.Equal(@"one\u0009two three", string.Join(' ', _site.Reports.Select(report => report.Text.Split('"')[1])));
        Assert.Empty(Directory.GetFiles(_site.Settings.Store, "*.moved"));
        Assert.All(_site.Reports, report => Assert.Equal(ProgressKind.Warning, report.Kind));
        Assert.StartsWith($"Warning: a notice in {_site.Settings.Store} says", _site.Output, StringComparison.Ordinal);
    }
}
