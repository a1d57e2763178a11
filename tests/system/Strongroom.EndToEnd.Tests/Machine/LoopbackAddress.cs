using System.Security.Cryptography;

namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>Addresses of this machine, for tests that choose an HSM's address.</summary>
internal static class LoopbackAddress
{
    /// <summary>
    /// Picks one of 900,000 addresses outside the range from which strongroom chooses (HsmAddress). So no other HSM has it, not even one of a parallel test
    /// run.
    /// </summary>
    public static string Draw() =>
        $"127.{RandomNumberGenerator.GetInt32(2, 16)}.{RandomNumberGenerator.GetInt32(256)}.{RandomNumberGenerator.GetInt32(1, 255)}";
}
