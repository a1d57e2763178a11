using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Audit;
using Strongroom.Aws.Logging;
using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Servers.Trail.Archiving;
using Strongroom.Deployment.Servers.Trail.Reading;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>Two machines with small disks live longer than the default retention. An auditor then asks who has used a key.</summary>
[SystemTest(Needs.Computing)]
public sealed class YearOfCallsTests : IDisposable
{
    private const int DaysPerRound = 5;

    private const string Alias = "alias/orders",
        Keys = "arn:aws:kms:xx-central-1:111111111111:key/",
        OldKey = Keys + "aaaaaaaa-12ab-34cd-56ef-1234567890ab",
        NewKey = Keys + "bbbbbbbb-12ab-34cd-56ef-1234567890ab",
        OtherKey = Keys + "cccccccc-12ab-34cd-56ef-1234567890ab";

    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _clock = new(new DateTimeOffset(2100, 1, 1, 12, 0, 0, TimeSpan.Zero));
    private readonly X509Certificate2 _signer;
    private readonly LogRepository _repository;
    private readonly LoggingMachine[] _machines;

    // All calls with the old key.
    private readonly List<Use> _uses = [];

    // The cluster's record of the machine that it has removed.
    private (WireTrailAnchor[] Anchors, WireFormerHsm[] Departures) _cluster = ([], []);

    public YearOfCallsTests()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP384);
        _signer = new CertificateRequest("CN=hsm-a", key, HashAlgorithmName.SHA384).CreateSelfSigned(DateTimeOffset.UnixEpoch, _clock.Now.AddYears(2));
        _repository = new(new RegionRecord(1, Directory.CreateDirectory(_folder["store"]).FullName), new byte[32], "cluster");
        _machines = [NewMachine(0), NewMachine(1)];
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private int Day => (_clock.Now - _clock.Start).Days;

    public void Dispose()
    {
        Array.ForEach(_machines, machine => machine.Dispose());
        _signer.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Each_use_of_a_key_is_found_or_is_in_a_named_gap()
    {
        await LiveUntilAsync(60);
        await LiveUntilAsync(70, hasRepository: false); // The disks can bridge this outage.
        await LiveUntilAsync(100);
        Call(_machines[1], "UpdateAlias", NewKey, OldKey);
        await LiveUntilAsync(120);
        _cluster.Anchors = [new(_machines[1].Id, "b", "hsm-b", false, 0, 0, default)];
        _cluster.Departures = [new("hsm-b", (ulong)AuditTime.ToMicroseconds(_clock.Now))];
        Replace(1); // Only the repository now knows that the alias has moved.
        await LiveUntilAsync(170);
        await LiveUntilAsync(230, hasRepository: false); // This one is too long.
        await LiveUntilAsync(250);
        await LiveUntilAsync(260, hasRepository: false);
        Replace(0); // The site is lost during an outage, and restored on empty disks.
        Replace(1);
        await LiveUntilAsync(TrailKeeping.DefaultDays + 10);

        var (found, gaps) = await SearchAsync(OldKey);
        var missing = AssertFoundOrNamed(found, gaps);
        Assert.All(missing, use => Assert.True(use.Day is <= 10 or (>= 170 and < 215) or (>= 250 and < 260), $"A use of day {use.Day} is lost."));
        Assert.All([0, 175, 255], day => Assert.Equal(_machines.Length, missing.Count(use => use.Day == day)));
        Assert.All([30, 65, 105, 235, 300, 400], day =>
            Assert.DoesNotContain(gaps, gap => gap.Overlaps(_clock.Start.AddDays(day), _clock.Start.AddDays(day + 1)))
        );
        Assert.Equal(found, (await SearchAsync(LoggedCall.IdIn(OldKey))).Found);
        Assert.Equal(found, (await SearchAsync(Alias)).Found);
        Assert.Equal(found.Order(StringComparer.Ordinal), (await ReadVerifiedCopiesAsync()).Order(StringComparer.Ordinal));

        Directory.Move(_folder["store"], _folder["away"]);
        (found, gaps) = await SearchAsync(OldKey);
        AssertFoundOrNamed(found, gaps);
    }

    private LoggingMachine NewMachine(int place) => new(_folder[$"machine-{place}-{Day}"], _repository, _signer, _clock);

    private void Replace(int place)
    {
        _machines[place].Dispose();
        Directory.Delete(_machines[place].Layout.Root, recursive: true);
        _machines[place] = NewMachine(place);
    }

    private async Task LiveUntilAsync(int end, bool hasRepository = true)
    {
        var (from, to) = hasRepository ? ("away", "store") : ("store", "away");
        if (Directory.Exists(_folder[from]))
        {
            Directory.Move(_folder[from], _folder[to]);
        }

        for (; Day < end; _clock.Advance(TimeSpan.FromDays(DaysPerRound)))
        {
            foreach (var machine in _machines)
            {
                Array.ForEach([OtherKey, OldKey, OtherKey, OtherKey], key => Call(machine, "Decrypt", key));
                Assert.Equal(hasRepository, await machine.RunRoundAsync());
                Assert.InRange(machine.Bytes, 1, LoggingMachine.Limits.Bytes);
            }
        }

        if (hasRepository)
        {
            // The date of the newest backup is the repository's clock.
            var backup = Path.Combine(_folder["store"], "backup");
            await File.WriteAllTextAsync(backup, "", Cancel);
            File.SetLastWriteTimeUtc(backup, _clock.Now.UtcDateTime);
            await new LogExpiry(_repository, (written, age) => written + age <= _clock.Now).RunAsync(LoggingMachine.Limits.Age, auditAge: null, Cancel);
        }
    }

    private void Call(LoggingMachine machine, string operation, params string[] keys)
    {
        var isUse = operation == "Decrypt";
        var logged = CallLog.CreateInternalEvent("app", "AwsApiCall", operation, isUse ? [] : new JsonObject { ["aliasName"] = Alias }, _clock.Now);
        logged["readOnly"] = isUse;
        logged["resources"] = new JsonArray([.. keys.Select(key => new JsonObject { ["ARN"] = key })]);
        machine.Log.Append(Encoding.UTF8.GetBytes(logged.ToJsonString()));
        if (keys.Contains(OldKey))
        {
            _uses.Add(new($"{logged["eventID"]}", machine, Day, _clock.Now));
        }
    }

    private async Task<(List<string> Found, LogGap[] Gaps)> SearchAsync(string name)
    {
        var logs = await DeploymentLogs.FetchAsync(_machines[0].Layout, _repository, _cluster, _clock, Cancel);
        var filter = new CallFilter { Key = new KeySelection(name).WithHistory(logs.Read) };
        return (logs.ReadNewest(filter.ToSearch(), filter.Matches, int.MaxValue, Cancel), logs.GapsIn(filter.Since, filter.Until));
    }

    // Returns the uses that were not found.
    private List<Use> AssertFoundOrNamed(List<string> found, LogGap[] gaps)
    {
        var requests = found.Select(line => LoggedCall.Parse(line).Request).ToHashSet();
        var missing = _uses.FindAll(use => !requests.Contains(use.Request));
        Assert.Equal(_uses.Count, found.Count + missing.Count);
        Assert.Empty(missing.Where(use => !Array.Exists(gaps, use.IsIn)).Select(use => use.Day));
        return missing;
    }

    // The verification gets only files and the signer's certificate.
    private async Task<List<string>> ReadVerifiedCopiesAsync()
    {
        List<string> found = [];
        foreach (var source in await _repository.ListSourcesAsync(Cancel))
        {
            await new LogFetcher(_repository, _folder["copies"]).FetchAsync(source, Cancel);
            var copy = Path.Combine(_folder["copies"], source);
            Assert.Null(TrailVerifier.Run(copy, new TrailTrust([_signer]) { ExpiredBefore = _clock.Now - LoggingMachine.Limits.Age }).Break);
            found.AddRange(TrailSearch.All.Read(copy).Where(line => line.Contains(OldKey, StringComparison.Ordinal)));
        }

        return found;
    }

    private sealed record Use(string Request, LoggingMachine Machine, int Day, DateTimeOffset Time)
    {
        public bool IsIn(LogGap gap) => (gap.Log.Length == 0 || gap.Log == Machine.Id) && gap.Overlaps(Time, Time.AddSeconds(1));
    }
}
