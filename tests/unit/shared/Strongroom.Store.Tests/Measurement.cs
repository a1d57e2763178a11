using System.Diagnostics;
using System.Globalization;
using Strongroom.Faults;
using Strongroom.Store.Commits;
using Strongroom.Store.Etcd;
using Strongroom.Store.Heads;

namespace Strongroom.Store.Tests;

/// <summary>
/// Measures the store's speed on this machine. "fill FOLDER RECORDS" creates a store, "open FOLDER" reads it, and "create FOLDER HSM
/// CALLERS SECONDS" creates single records. "etcd HSMS SECONDS" lets several HSMs write to an etcd with three members at the same time.
/// </summary>
internal static class Measurement
{
    private const int RecordBytes = 600; // about the size of an EC key's record

    public static async Task<int> RunAsync(string[] what)
    {
        switch (what)
        {
            case ["fill", var folder, var count]:
                await FillAsync(folder, int.Parse(count, CultureInfo.InvariantCulture));
                return 0;
            case ["open", var folder]:
                await OpenAsync(folder);
                return 0;
            case ["create", var folder, var hsm, var callers, var seconds]:
                await CreateAsync(
                    folder,
                    hsm,
                    int.Parse(callers, CultureInfo.InvariantCulture),
                    TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture))
                );
                return 0;
            case ["etcd", var hsms, var seconds]:
                await WriteToEtcdAsync(int.Parse(hsms, CultureInfo.InvariantCulture), TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture)));
                return 0;
            default:
                Console.Error.WriteLine("measure: fill FOLDER RECORDS | open FOLDER | create FOLDER HSM CALLERS SECONDS | etcd HSMS SECONDS");
                return 2;
        }
    }

    private static async Task FillAsync(string folder, int count)
    {
        Directory.CreateDirectory(folder);
        using var cluster = new TestCluster(folder);
        if (!File.Exists(cluster.Database))
        {
            await cluster.CreateClusterAsync();
        }
        await using var store = await cluster.OpenAsync(new Discarding());
        var watch = Stopwatch.StartNew();
        for (var done = 0; done < count; )
        {
            var batch = Enumerable.Range(done, Math.Min(100, count - done)).Select(i => Change.Put($"objects/{i:x8}", new byte[RecordBytes])).ToList();
            await store.Committer.CommitAsync(_ => Proposal.Write(0, batch));
            done += batch.Count;
        }
        Console.WriteLine($"{count} records in {watch.Elapsed.TotalSeconds:0.0} s");
    }

    private static async Task OpenAsync(string folder)
    {
        using var cluster = new TestCluster(folder);
        var watch = Stopwatch.StartNew();
        var consumer = new Discarding();
        await using var store = await cluster.OpenAsync(consumer);
        Console.WriteLine(
            $"opened and verified {consumer.Records} records in {watch.Elapsed.TotalSeconds:0.0} s, {Process.GetCurrentProcess().TotalProcessorTime.TotalSeconds:0.0} s of CPU; {GC.GetTotalMemory(true) / Math.Max(1, consumer.Records)} bytes a record kept"
        );
    }

    private static async Task CreateAsync(string folder, string hsm, int callers, TimeSpan time)
    {
        using var cluster = new TestCluster(folder);
        await using var store = await cluster.OpenAsync(new Discarding(), hsm);
        var content = new byte[RecordBytes];
        var start = Stopwatch.GetTimestamp();
        var before = store.Position.Sequence;
        var cpu = Process.GetCurrentProcess().TotalProcessorTime;
        var times = await Task.WhenAll(
            Enumerable
                .Range(0, callers)
                .Select(caller =>
                    Task.Run(async () =>
                    {
                        var mine = new List<double>();
                        for (var i = 0; Stopwatch.GetElapsedTime(start) < time; i++)
                        {
                            var path = $"objects/{Environment.ProcessId}/{caller}/{i}";
                            var begun = Stopwatch.GetTimestamp();
                            await store.Committer.CommitAsync(_ => Proposal.Write(0, Change.Put(path, content)));
                            mine.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
                        }
                        return mine;
                    })
                )
        );
        var all = times.SelectMany(mine => mine).Order().ToList();
        var used = Process.GetCurrentProcess().TotalProcessorTime - cpu;
        Console.WriteLine(
            $"{hsm}: {callers} callers: {all.Count / time.TotalSeconds:0} creations/s, {(store.Position.Sequence - before) / time.TotalSeconds:0} heads/s, "
                + $"p50 {all[all.Count / 2]:0.00} ms, p99 {all[all.Count * 99 / 100]:0.00} ms, maximum {all[^1]:0.0} ms, {used.TotalMicroseconds / all.Count:0} us CPU each"
        );
    }

    private static async Task WriteToEtcdAsync(int hsms, TimeSpan time)
    {
        await using var servers = await EtcdServers.StartAsync(3);
        using var cluster = new TestCluster();
        var (kind, location) = (new EtcdStoreKind(), servers.Location("measured"));
        await kind.CreateAsync(location, default);
        await using (var empty = await kind.OpenAsync(location, default))
        {
            await SealedStore.CreateAsync(empty, cluster.Keys, default);
        }
        var stores = await Task.WhenAll(
            Enumerable.Range(0, hsms).Select(async i => await cluster.OpenAsync(await kind.OpenAsync(location, default), new Discarding(), $"hsm-{i}"))
        );
        var start = Stopwatch.GetTimestamp();
        var times = await Task.WhenAll(
            stores.Select(
                (store, hsm) =>
                    Task.Run(async () =>
                    {
                        var mine = new List<double>();
                        while (Stopwatch.GetElapsedTime(start) < time)
                        {
                            var begun = Stopwatch.GetTimestamp();
                            await store.Committer.CommitAsync(_ => Proposal.Write(0, Change.Put($"objects/{hsm}/{mine.Count}", new byte[RecordBytes])));
                            mine.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
                        }
                        return mine;
                    })
            )
        );
        var all = times.SelectMany(mine => mine).Order().ToList();
        Console.WriteLine(
            $"{hsms} HSMs: {all.Count / time.TotalSeconds:0} commits/s, p50 {all[all.Count / 2]:0.0} ms, p99 {all[all.Count * 99 / 100]:0.0} ms, maximum {all[^1]:0} ms; {times.Min(mine => mine.Count)} to {times.Max(mine => mine.Count)} each"
        );
        foreach (var store in stores)
        {
            await store.DisposeAsync();
        }
    }

    private sealed class Discarding : IRecordConsumer
    {
        public long Records { get; private set; }

        public void Apply(IReadOnlyList<RecordChange> changes, HeadPosition position) => Records += changes.Count;
    }
}
