using System.Security.Cryptography;
using Strongroom.CloudHsmCli.Keys;

namespace Strongroom.CloudHsmCli.Tests.Keys;

public sealed class GenerateFileCommandTests
{
    [Theory]
    [InlineData("legacy-reference-pem", true, true)]
    [InlineData("legacy-reference-pem", false, false)]
    [InlineData("reference-pem", true, false)]
    public void Only_a_legacy_EC_file_gets_a_note(string encoding, bool isEc, bool hasNote)
    {
        using AsymmetricAlgorithm key = isEc ? ECDsa.Create(ECCurve.NamedCurves.nistP256) : RSA.Create(2048);
        var pem = ReferencePem.Write(1, key.ExportSubjectPublicKeyInfo(), encoding == "legacy-reference-pem")!;

        var answer = GenerateFileCommand.AnswerFor(encoding, pem);

        Assert.Equal(hasNote, $"{answer["notes"]}".Contains("invalid signatures", StringComparison.Ordinal));
    }
}
