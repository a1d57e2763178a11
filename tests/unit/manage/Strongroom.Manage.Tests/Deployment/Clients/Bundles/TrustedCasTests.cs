using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Clients.Bundles;

namespace Strongroom.Manage.Tests.Deployment.Clients.Bundles;

/// <summary>Each letter stands for a CA. "A" is an extended certificate for the key of "a".</summary>
public sealed class TrustedCasTests
{
    private static readonly Dictionary<char, string> Cas = CreateCas();

    [Theory]
    [InlineData("", "a", "b", false, "b")]
    [InlineData("x", "", "b", false, "b")]
    [InlineData("a", "a", "b", false, "b")]
    [InlineData("a", "a", "ab", false, "ab")]
    [InlineData("ax", "a", "b", false, "bx")]
    [InlineData("aAx", "a", "b", false, "bx")]
    [InlineData("ax", "a", "A", false, "Ax")]
    [InlineData("bx", "ab", "ab", false, "bx")]
    [InlineData("bx", "ab", "ab", true, "abx")]
    [InlineData("a", "ab", "b", false, "b")]
    public void Merge_applies_the_change_of_the_bundle_and_keeps_the_edits_of_the_operator(
        string file,
        string before,
        string now,
        bool isRepair,
        string merged
    ) => Assert.Equal(Pem(merged), TrustedCas.Merge(Pem(file), Pem(before), Pem(now), isRepair));

    [Fact]
    public void Merge_keeps_the_text_of_a_current_file_and_replaces_a_damaged_one()
    {
        const string Damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
        var edited = "# the proxy's CA\n" + Pem("xa");

        Assert.Equal(edited, TrustedCas.Merge(edited, Pem("a"), Pem("a"), isRepair: true));
        Assert.Equal(Pem("a"), TrustedCas.Merge(Damaged, Pem("a"), Pem("a"), isRepair: false));
    }

    [Theory]
    [InlineData("a", "a", "b", true)]
    [InlineData("Ab", "a", "b", true)]
    [InlineData("b", "a", "b", false)]
    [InlineData("a", "a", "A", false)]
    public void CA_is_retired_when_its_key_was_dropped(string given, string before, string now, bool isRetired) =>
        Assert.Equal(isRetired, TrustedCas.HasRetired(Pem(given), Pem(before), Pem(now)));

    [Theory]
    [InlineData("ax", "a", "CN=x")]
    [InlineData("A", "ab", "")]
    public void Added_CAs_are_those_with_a_key_that_the_bundle_lacks(string file, string bundle, string subjects) =>
        Assert.Equal(subjects, string.Join(' ', TrustedCas.FindAdded(Pem(file), Pem(bundle))));

    internal static string Pem(string letters) => string.Concat(letters.Select(letter => Cas[letter] + "\n"));

    private static Dictionary<char, string> CreateCas()
    {
        var cas = new Dictionary<char, string>();
        foreach (var sameKey in new[] { "aA", "b", "x" })
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            foreach (var letter in sameKey)
            {
                var request = new CertificateRequest($"CN={letter}", key, HashAlgorithmName.SHA256);
                using var ca = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(70));
                cas[letter] = ca.ExportCertificatePem();
            }
        }

        return cas;
    }
}
