using System.Collections.Concurrent;
using System.Text;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.Clusters;

/// <summary>A program of several threads that sign through the PKCS#11 library, with a token key. Any answer but CKR_OK counts as a failure.</summary>
internal sealed class Signers
{
    private const int Threads = 4;

    // The pause between two signatures of a thread. It leaves CPU time for HSMs that are starting.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
    private static readonly byte[] Data = new byte[32];
    private static readonly Mechanism Ecdsa = new(Ckm.EcdsaWith("SHA-256"));

    private readonly Token _token;
    private readonly ulong _key;
    private readonly ConcurrentQueue<string> _failures = new();
    private readonly Thread[] _threads;
    private volatile bool _stopping;
    private long _count;

    /// <summary>Starts the threads.</summary>
    /// <param name="token">A token on which the user is logged in.</param>
    /// <param name="label">Of the EC key pair to sign with.</param>
    public Signers(Token token, string label)
    {
        _token = token;
        _key = Assert.Single(token.Find(CkAttribute.Of(Cka.Class, Ck.PrivateKey), CkAttribute.Of(Cka.Label, Encoding.ASCII.GetBytes(label))));
        _threads = [.. Enumerable.Range(0, Threads).Select(_ => new Thread(Run))];
        foreach (var thread in _threads)
        {
            thread.Start();
        }
    }

    /// <summary>Waits for more signatures than could have been in flight before the call.</summary>
    public void WaitForMore()
    {
        var enough = Interlocked.Read(ref _count) + (10 * Threads);
        Waiting.Until(() => Interlocked.Read(ref _count) >= enough || !_failures.IsEmpty, "the program signs on");
        AssertNoFailure();
    }

    /// <summary>Lets each thread end its call. All calls must have succeeded.</summary>
    public void Stop()
    {
        _stopping = true;
        foreach (var thread in _threads)
        {
            Assert.True(thread.Join(TimeSpan.FromMinutes(2)), "a call does not return");
        }

        AssertNoFailure();
    }

    private void AssertNoFailure() => Assert.True(_failures.IsEmpty, string.Join('\n', _failures));

    private void Run()
    {
        using var session = _token.AnotherSession();
        while (!_stopping)
        {
            var (rv, _) = session.Sign(Ecdsa, _key, Data);
            if (rv != Ck.Ok)
            {
                _failures.Enqueue($"C_Sign: 0x{rv:X}");
                return;
            }

            Interlocked.Increment(ref _count);
            RealTime.Pass(Pause);
        }
    }
}
