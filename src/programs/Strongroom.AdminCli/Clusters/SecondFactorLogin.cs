using Strongroom.Client;

namespace Strongroom.AdminCli.Clusters;

/// <summary>
/// Logs in users who have a second factor. The command writes the HSM's challenge into a token file, and waits until the user has signed the file.
/// <c>cloudhsm-cli login mfa-token-sign</c> works in the same way.
/// </summary>
internal static class SecondFactorLogin
{
    private const string DefaultFile = "login.token";

    public static Option<string?> Token { get; } =
        new("--token-file")
        {
            Description = "if the acting user has a second factor: the token file to write. The command continues when it is signed",
            HelpName = "FILE",
        };

    public static Func<ReadOnlyMemory<byte>, Task<ReadOnlyMemory<byte>>> CreateSigner(ParseResult parsed, string user, CancellationToken cancel) =>
        challenge => SignAsync(parsed, user, challenge, cancel);

    public static async Task<ReadOnlyMemory<byte>> SignAsync(ParseResult parsed, string user, ReadOnlyMemory<byte> challenge, CancellationToken cancel)
    {
        if (parsed.GetValue(Token) is not { } file)
        {
            throw new RefusalException(
                $"{user} has a second factor. To get a file to sign, run:",
                CalledCommand.FormatToRepeat(parsed, Token.Name, DefaultFile)
            );
        }

        await QuorumTokenFile.WriteAsync(file, QuorumTokenFile.Unsigned(challenge), cancel);
        ReadOnlyMemory<byte> signature = default;
        await SignedFile.WaitForSignaturesAsync($"{user} must sign for the second factor", file, user, "the file was signed", () =>
        {
            var token = QuorumTokenFile.Only(QuorumTokenFile.Read(file), file);
            signature = QuorumTokenFile.Bytes(token, "signed", file);
            if (signature.IsEmpty)
            {
                throw new InvalidDataException($"{file} is not signed yet: its member \"signed\" is empty.");
            }

            return Task.CompletedTask;
        });
        return signature;
    }
}
