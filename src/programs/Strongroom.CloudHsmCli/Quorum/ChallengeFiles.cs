using System.Security.Cryptography;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Quorum;

/// <summary>The files with which a user shows that a key belongs to them: the public key, and a token file with their signature.</summary>
internal static class ChallengeFiles
{
    private const int MaxKeyLength = 65536;

    /// <summary>Returns the SubjectPublicKeyInfo in a PEM file.</summary>
    public static byte[] ReadPublicKey(string path)
    {
        if (new FileInfo(path) is { Exists: true, Length: > MaxKeyLength })
        {
            throw new CommandRefusedException($"{path} is too large for a public key");
        }

        var pem = SavedText.ReadPemFile(path);
        if (!PemEncoding.TryFind(pem, out var fields) || !pem.AsSpan()[fields.Label].SequenceEqual("PUBLIC KEY"))
        {
            throw new CommandRefusedException($"{path} contains no public key in PEM (BEGIN PUBLIC KEY)");
        }

        return Convert.FromBase64String(pem[fields.Base64Data]);
    }

    /// <summary>Waits until the user has signed the only token in the file, and returns the signature.</summary>
    public static byte[] AskForSignature(Terminal.Prompt prompt, string path)
    {
        var signedPath = AskForSignedFile(prompt, path);
        var token = QuorumTokenFile.Only(QuorumTokenFile.Read(signedPath), signedPath);
        return QuorumTokenFile.Bytes(token, "signed", signedPath);
    }

    /// <summary>Waits until a token file is signed, and returns the path of the signed file.</summary>
    public static string AskForSignedFile(Terminal.Prompt prompt, string path) =>
        prompt.AskForLine("Enter signed token file path (press enter if same as the unsigned token file)") is { Length: > 0 } answer ? answer : path;
}
