using System.Runtime.CompilerServices;
using System.Runtime.Versioning;

[assembly: SupportedOSPlatform("windows")]

namespace Strongroom.Windows;

/// <summary>Exchanges files with ksp.sh in the current folder. The script checks the results with OpenSSL.</summary>
internal static class Program
{
    public static byte[] Message { get; } = File.ReadAllBytes("message");

    public static void Require(bool condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        if (!condition)
        {
            throw new InvalidOperationException($"Not true: {text}");
        }
    }

    private static int Main()
    {
        using var token = new Token();
        Action[] tests =
        [
            Cng.Rsa_signs,
            Cng.Rsa_decrypts_with_a_key_from_the_cli,
            Cng.Ecdsa_signs,
            Cng.Ecdh_derives,
            Cng.Keys_are_temporary_or_stored_until_deleted,
            token.Token_info_is_readable,
            token.Templates_keep_numbers_and_mechanism_lists,
            token.Rsa_signs_with_pss_and_decrypts_with_oaep,
            token.Gcm_encrypts_a_known_vector,
            token.Ecdh_derives_a_key,
            new Failover(token).No_call_fails_when_the_hsm_is_killed,
        ];
        int passed = tests.Count(Passes);
        Console.WriteLine($"{passed} passed, {tests.Length - passed} failed");
        return tests.Length - passed;
    }

    private static bool Passes(Action test)
    {
        try
        {
            test();
            Console.WriteLine($"passed {test.Method.Name}");
            return true;
        }
        catch (Exception error)
        {
            Console.WriteLine($"FAILED {test.Method.Name}: 0x{error.HResult:x} {error}");
            return false;
        }
    }
}
