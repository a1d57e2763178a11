using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>
/// Clients see the output of the generator behind RandomSource.Fill, so secrets must come from FillSecret. Before you
/// add a file here, check that its random bytes may become public.
/// </summary>
public sealed partial class PublicRandomTests
{
    private static readonly string[] Permitted =
    [
        // IVs, nonces and salts.
        "AesGcm CloudHsmAesGcm KeyEnvelope KeyProbe KmsCiphertext MessageIv PasswordParameters ReplicaRequests",
        "RootKey Sealer",
        // Challenges.
        "Challenges Handshake HeadQuestion QuorumTokens",
        // Ids, serial numbers and handles.
        "CommitId HardwareIdentity RandomNumber TpmEntry WriterId",
        // The output of C_GenerateRandom, and the message of a test signature.
        "CryptoRequests PairwiseConsistency",
    ];

    [Fact]
    public void Only_listed_files_use_the_public_generator()
    {
        var sources = Directory.GetFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories);
        var callers = sources.Where(source => PublicFill().IsMatch(File.ReadAllText(source)));
        var names = callers.Select(source => Path.GetFileNameWithoutExtension(source));
        var permitted = Permitted.SelectMany(line => line.Split(' '));

        Assert.Equal(permitted.Order(StringComparer.Ordinal), names.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"\bRandomSource\.Fill\b")]
    private static partial Regex PublicFill();
}
