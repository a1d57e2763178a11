using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Strongroom.Crypto.Tests.Binding;

/// <summary>
/// A process may end while its threads sign, for example a stopped HSM. libcrypto's exit handler would free memory that these threads still
/// use.
/// </summary>
public sealed class ExitTests
{
    private const string Signs = "STRONGROOM_TEST_EXIT_WHILE_SIGNING";

    [Fact]
    public async Task Process_ends_without_a_crash_while_threads_sign()
    {
        for (var round = 0; round < 5; round++)
        {
            using var child = Process.Start(new ProcessStartInfo(Environment.ProcessPath!) { Environment = { [Signs] = "1" }, RedirectStandardError = true })!;
            var errors = await child.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
            await child.WaitForExitAsync(TestContext.Current.CancellationToken);
            Assert.True(child.ExitCode == 0, $"exit code {child.ExitCode}: {errors}");
        }
    }

    // The child process runs this same program, which signs instead of running tests.
    [ModuleInitializer]
    internal static void SignAndExit()
    {
        if (Environment.GetEnvironmentVariable(Signs) is null)
        {
            return;
        }

        var key = EvpKey.GenerateEc(EcCurve.P256);
        using var started = new CountdownEvent(4);
        for (var thread = 0; thread < 4; thread++)
        {
            new Thread(Sign) { IsBackground = true }.Start();
        }

        started.Wait();
        Environment.Exit(0);

        void Sign()
        {
            var signature = new byte[key.SignatureSize];
            key.Sign(SignatureScheme.Ecdsa, signature.AsSpan(0, 32), signature);
            started.Signal();
            while (true)
            {
                key.Sign(SignatureScheme.Ecdsa, signature.AsSpan(0, 32), signature);
            }
        }
    }
}
