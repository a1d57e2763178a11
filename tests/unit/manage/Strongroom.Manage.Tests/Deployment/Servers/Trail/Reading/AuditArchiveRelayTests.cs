using System.Text;
using Strongroom.Audit.Reading;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Reading;

public sealed class AuditArchiveRelayTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly AuditArchive _archive = new() { ExpiredBefore = DateTimeOffset.UnixEpoch };
    private readonly ControlPlaneClient _control;

    public AuditArchiveRelayTests()
    {
        var answers = new ControlAnswers();
        AuditArchiveRelay.AddTo(answers, (_, _) => Task.FromResult(_archive));
        _control = new(new Layout(_folder.Path), answers);
        foreach (var text in new[] { "first copy", "second copy" })
        {
            _archive.Segments.Add(new("hsm-a", 1, (to, _, stop) => to.WriteAsync(Encoding.UTF8.GetBytes(text), stop).AsTask()));
        }
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(0, 0, 5, "first")]
    [InlineData(1, 7, 99, "copy")]
    [InlineData(1, 99, 1, "")]
    [InlineData(0, 0, 40 << 20, "first copy")]
    public void Range_is_read_without_an_earlier_listing(int index, int offset, int length, string text) =>
        Assert.Equal(text, Encoding.UTF8.GetString(Read(index, offset, length)));

    [Theory]
    [InlineData(2, 0, 1)]
    [InlineData(0, -1, 1)]
    [InlineData(0, 0, 0)]
    [InlineData(0, 0, int.MaxValue)]
    public void Unlisted_copy_or_bad_range_is_refused(int index, int offset, int length) => Assert.Throws<IOException>(() => Read(index, offset, length));

    [Theory]
    [InlineData(null)]
    [InlineData("not mounted")]
    public async Task Listing_passes_on_the_failure_and_the_retention(string? failure)
    {
        _archive.Unreachable = failure;

        var relayed = await AuditArchiveRelay.AskAsync(_control, "cluster", Cancel);

        Assert.Equal((failure, failure is not null, 2), (relayed.Unreachable, relayed.HasFailed, relayed.Segments.Count));
        Assert.Equal(_archive.ExpiredBefore, relayed.ExpiredBefore);
    }

    [Fact]
    public async Task Listing_fails_when_the_control_plane_is_away()
    {
        var control = new ControlPlaneClient(new Layout(_folder.Path));

        Assert.True((await AuditArchiveRelay.AskAsync(control, "cluster", Cancel)).HasFailed);
    }

    [Fact]
    public async Task Each_copy_arrives_up_to_the_bytes_that_are_needed()
    {
        _archive.Segments.Add(new("hsm-b", 2, (to, _, stop) => to.WriteAsync("other log"u8.ToArray(), stop).AsTask()));
        List<string> read = [];

        foreach (var segment in (await AuditArchiveRelay.AskAsync(_control, "cluster", Cancel)).Segments)
        {
            using var content = new MemoryStream();
            await segment.CopyAsync(content, 10, Cancel);
            read.Add($"{segment.Hsm} {segment.Number} {Encoding.UTF8.GetString(content.ToArray())}");
        }

        Assert.Equal(["hsm-a 1 first copy", "hsm-b 2 other log", "hsm-a 1 second cop"], read);
    }

    [Fact]
    public async Task Large_copy_is_read_in_parts_until_it_ends_or_is_long_enough()
    {
        const int Part = LargeCopy.Part;
        var control = new LargeCopy();
        var segment = Assert.Single((await AuditArchiveRelay.AskAsync(control, "cluster", Cancel)).Segments);
        using var content = new MemoryStream(Part + 5);
        (long Needed, long Length, string Ranges)[] cases =
        [
            (long.MaxValue, Part + 5, $"cluster 0 {Part}; cluster {Part} {Part}"),
            (Part + 2, Part + 2, $"cluster 0 {Part}; cluster {Part} 2"),
            (Part, Part, $"cluster 0 {Part}"),
        ];

        foreach (var (needed, length, ranges) in cases)
        {
            content.SetLength(0);
            control.Ranges.Clear();

            await segment.CopyAsync(content, needed, Cancel);

            Assert.Equal((length, ranges), (content.Length, string.Join("; ", control.Ranges)));
        }
    }

    [Fact]
    public async Task Refused_read_is_a_failure_of_the_copy()
    {
        _archive.Segments.Clear();
        _archive.Segments.Add(new("hsm-a", 1, (_, _, _) => throw new RefusalException("The key is missing.")));
        var segment = Assert.Single((await AuditArchiveRelay.AskAsync(_control, "cluster", Cancel)).Segments);

        var failure = await Assert.ThrowsAsync<IOException>(() => segment.CopyAsync(Stream.Null, 1, Cancel));

        Assert.Equal("The key is missing.", failure.Message);
    }

    [Fact]
    public void Each_cluster_is_listed_once_and_read_from_its_own_copies_up_to_the_end_of_the_range()
    {
        var answers = new ControlAnswers();
        List<string> asked = [];
        AuditArchiveRelay.AddTo(answers, ListAsync);
        var control = new ControlPlaneClient(new Layout(_folder.Path), answers);
        string[] clusters = ["one", "two", "one"];

        var read = Array.ConvertAll(clusters, cluster => control.Ask(ControlRequests.ReadAuditCopy, new AuditCopyRange(cluster, new("hsm-a", 1, 0), 1, 2)));

        Assert.Equal("ne wo ne", string.Join(' ', read.Select(bytes => Encoding.UTF8.GetString(bytes))));
        Assert.Equal("one two", string.Join(' ', asked));

        Task<AuditArchive> ListAsync(string name, CancellationToken cancel)
        {
            asked.Add(name);
            var archive = new AuditArchive();
            archive.Segments.Add(new("hsm-a", 1, (to, needed, stop) => to.WriteAsync(Encoding.UTF8.GetBytes(name[..(int)needed]), stop).AsTask()));
            return Task.FromResult(archive);
        }
    }

    [Fact]
    public void Copy_that_arrives_after_a_listing_can_be_read()
    {
        Read(0, 0, 1);
        _archive.Segments.Add(new("hsm-a", 1, (to, _, stop) => to.WriteAsync("third"u8.ToArray(), stop).AsTask()));

        Assert.Equal("third", Encoding.UTF8.GetString(Read(2, 0, 5)));
    }

    [Fact]
    public async Task Failed_listing_has_the_cause_of_a_refusal_or_of_a_broken_connection()
    {
        foreach (var failure in new Exception[] { new RefusalException("refused"), new IOException("broken") })
        {
            var answers = new ControlAnswers();
            AuditArchiveRelay.AddTo(answers, (_, _) => Task.FromException<AuditArchive>(failure));
            var control = new ControlPlaneClient(new Layout(_folder.Path), answers);

            var relayed = await AuditArchiveRelay.AskAsync(control, "cluster", Cancel);

            Assert.Equal(failure.Message, relayed.Unreachable);
        }
    }

    private byte[] Read(int index, int offset, int length) =>
        _control.Ask(ControlRequests.ReadAuditCopy, new AuditCopyRange("cluster", new("hsm-a", 1, index), offset, length));

    /// <summary>Has one copy that is five bytes longer than the largest answer. It skips JSON, which is slow for this size.</summary>
    private sealed class LargeCopy : IControlPlane
    {
        public const int Part = 40 << 20;

        private readonly byte[] _whole = new byte[Part];

        public List<string> Ranges { get; } = [];

        public Task<TOutput> AskAsync<TInput, TOutput>(ControlRequest<TInput, TOutput> request, TInput input, CancellationToken cancel)
        {
            object answer = new AuditCopies([new("hsm-a", 1, 0)], null, null);
            if (input is AuditCopyRange range)
            {
                Ranges.Add($"{range.Cluster} {range.Offset} {range.Length}");
                var length = Math.Min(range.Length, Part + 5 - range.Offset);
                answer = length == Part ? _whole : new byte[length];
            }

            return Task.FromResult((TOutput)answer);
        }
    }
}
