using System.Runtime.CompilerServices;
using Strongroom.Crypto;

namespace Strongroom.Hsm.Tests.Cluster;

/// <summary>
/// Makes password hashing fast. By design, hashing takes 50 ms of one core, and these tests log in about ten thousand times. The tests of
/// Strongroom.Crypto and of the HSM process use the real cost.
/// </summary>
internal static class CheapPasswords
{
    [ModuleInitializer]
    public static void Use() => PasswordParameters.AreCheap = true;
}
