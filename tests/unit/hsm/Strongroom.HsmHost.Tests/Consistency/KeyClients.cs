using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Strongroom.Client;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Consistency;

/// <summary>
/// Clients that create, change, use, search and delete the same few keys, and record the answers. Each client switches to another HSM after a few calls.
/// </summary>
internal sealed class KeyClients(TestCluster cluster, int seed)
{
    private const int KeysAtOnce = 6;
    private const ulong NoObject = 0x82;
    private const ulong NoKey = 0x60;
    private const ulong StoreAway = 0x30;
    private const ulong StoreFull = 0x31;
    private const ulong Label = 0x3;
    private const ulong Id = 0x102;
    private static readonly WireMechanism HmacSha256 = new(0x251, 0, null, null, null, null, null, null, null);

    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly ConcurrentQueue<Call> _calls = new();

    // Indexed by the key's number. 0: the key is being created, or the outcome of its creation is unknown. All clients read and append.
    private readonly ConcurrentDictionary<int, ulong> _handles = new();
    private int _keys;
    private int _values;
    private int _loggingIn;

    /// <summary>What was recorded until now.</summary>
    public IReadOnlyCollection<Call> Calls => _calls;

    /// <summary>Works until it is cancelled. Nothing but the outcomes of <see cref="Ending"/> may happen.</summary>
    public Task RunAsync(int clients, CancellationToken enough)
    {
        _loggingIn = clients;
        return Task.WhenAll(Enumerable.Range(0, clients).Select(client => Task.Run(() => WorkAsync(client, enough), CancellationToken.None)));
    }

    /// <summary>Waits until all clients work and the given number of calls were made, or the clients' work has failed.</summary>
    public async Task MadeAsync(int calls, Task working)
    {
        while ((_calls.Count < calls || Volatile.Read(ref _loggingIn) > 0) && !working.IsCompleted)
        {
            await RealTime.PassAsync(10);
        }
    }

    private async Task WorkAsync(int number, CancellationToken enough)
    {
        var random = new Chance((seed * 31) + number);
        await using var client = await cluster.UserAsync([
            .. cluster.Nodes.Skip(number % cluster.Nodes.Count),
            .. cluster.Nodes.Take(number % cluster.Nodes.Count),
        ]);
        var session = await client.OpenSessionAsync(readWrite: true, CancellationToken.None);
        Interlocked.Decrement(ref _loggingIn);
        while (!enough.IsCancellationRequested)
        {
            if (random.Next(8) == 0)
            {
                client.LeaveHome();
            }

            await NextAsync(number, session, random);
        }
    }

    private async Task NextAsync(int client, HsmSession session, Chance random)
    {
        var newest = Volatile.Read(ref _keys);
        if (newest < KeysAtOnce || random.Next(20) == 0)
        {
            await CreateAsync(client, session);
            return;
        }

        var key = newest - random.Next(KeysAtOnce);
        var handle = _handles.GetValueOrDefault(key);
        var value = new byte[sizeof(int)];
        var work = (handle == 0 ? 99 : random.Next(100)) switch
        {
            < 40 => CallAsync(client, session, key, Deed.Read, 0, async () =>
                BitConverter.ToInt32((await session.GetAttributesAsync(handle, [Id])).Single().Value!.Value.Span)
            ),
            < 60 => CallAsync(client, session, key, Deed.Sign, 0, async () => (await session.SignAsync(HmacSha256, handle, value)).Length),
            < 85 => ChangeAsync(client, session, key, handle),
            < 90 => CallAsync(client, session, key, Deed.Delete, 0, async () =>
            {
                await session.DestroyObjectAsync(handle);
                return 0;
            }),
            _ => FindAsync(client, session, key),
        };
        await work;
    }

    private Task ChangeAsync(int client, HsmSession session, int key, ulong handle)
    {
        var value = Interlocked.Increment(ref _values);
        return CallAsync(client, session, key, Deed.Change, value, async () =>
        {
            await session.SetAttributesAsync(handle, [new(Id, BitConverter.GetBytes(value), null)]);
            return value;
        });
    }

    private async Task CreateAsync(int client, HsmSession session)
    {
        var (key, value) = (Interlocked.Increment(ref _keys), Interlocked.Increment(ref _values));
        await CallAsync(client, session, key, Deed.Create, value, async () =>
        {
            _handles[key] = await session.CreateObjectAsync([
                new(0x0, BitConverter.GetBytes(4UL), null), // CKA_CLASS: secret key
                new(0x100, BitConverter.GetBytes(0x10UL), null), // CKA_KEY_TYPE: generic secret
                new(0x1, new byte[] { 1 }, null), // CKA_TOKEN
                new(0x108, new byte[] { 1 }, null), // CKA_SIGN
                new(0x11, new byte[32], null), // CKA_VALUE
                LabelOf(key),
                new(Id, BitConverter.GetBytes(value), null),
            ]);
            return value;
        });
    }

    private async Task FindAsync(int client, HsmSession session, int key)
    {
        var began = Now;
        IReadOnlyList<ulong> found;
        try
        {
            found = await session.FindAsync([LabelOf(key)]);
        }
        catch (Exception lost) when (IsNoAnswer(lost))
        {
            return;
        }

        Assert.True(found.Count < 2, $"key {key} was made twice");
        if (found.Count == 1)
        {
            // In this way, clients also use a key whose creation got no answer.
            Assert.Equal(found[0], _handles.AddOrUpdate(key, found[0], (_, known) => known == 0 ? found[0] : known));
        }

        Record(new(client, session.Client.Home, key, Deed.Find, 0, found.Count == 0 ? Ending.NoKey : Ending.Done, began, Now));
    }

    private async Task CallAsync(int client, HsmSession session, int key, Deed deed, int value, Func<Task<int>> call)
    {
        var (began, ending) = (Now, Ending.Done);
        try
        {
            value = await call();
        }
        catch (HsmRefusedException refused) when (refused.Rv is NoObject or NoKey)
        {
            ending = Ending.NoKey;
        }
        catch (Exception lost) when (IsNoAnswer(lost))
        {
            ending = Ending.Unknown;
        }

        if (ending != Ending.Unknown || deed is Deed.Create or Deed.Change or Deed.Delete)
        {
            Record(new(client, session.Client.Home, key, deed, value, ending, began, Now));
        }
    }

    private static bool IsNoAnswer(Exception lost) => lost is HsmRefusedException { Rv: StoreAway or StoreFull } or HsmUnreachableException;

    private TimeSpan Now => Stopwatch.GetElapsedTime(_start);

    private WireAttribute LabelOf(int key) => new(Label, Encoding.ASCII.GetBytes($"{seed} {key}"), null);

    private void Record(Call call) => _calls.Enqueue(call);
}
