using System.Security.Cryptography;
using static Strongroom.Windows.Program;

namespace Strongroom.Windows;

/// <summary>Signs from 8 threads through the PKCS#11 DLL, and from 2 through the provider, while ksp.sh kills an HSM.</summary>
internal sealed class Failover(Token token)
{
    private const int SignaturesAfterKill = 50;

    public void No_call_fails_when_the_hsm_is_killed()
    {
        using var ecdsa = new ECDsaCng(Cng.Open("cli-ec"));
        byte[] SignWithProvider() => ecdsa.SignData(Message, HashAlgorithmName.SHA256);
        Func<byte[]>[] signers = [.. Enumerable.Range(0, 8).Select(_ => token.Signer("cli-ec")), SignWithProvider, SignWithProvider];
        int starting = signers.Length;
        Task.WaitAll(
            signers.Select(sign => Task.Factory.StartNew(() => Run(sign), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))
        );

        void Run(Func<byte[]> sign)
        {
            if (Interlocked.Decrement(ref starting) == 0)
            {
                Console.WriteLine("all threads are signing");
            }

            for (int left = SignaturesAfterKill; left > 0; left -= File.Exists("killed") ? 1 : 0)
            {
                Require(ecdsa.VerifyData(Message, sign(), HashAlgorithmName.SHA256));
            }
        }
    }
}
