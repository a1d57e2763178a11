namespace Strongroom.Deployment.Hsms;

/// <summary>Runs commands of <c>strongroom-hsm</c>. That program reads passphrases and shares itself, so they never pass through this process.</summary>
public interface IHsmCommands
{
    SecretSource Source { get; }

    /// <summary>Runs a command. If it fails, this method either throws, or returns false after the user has seen the reason.</summary>
    Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel);

    /// <summary>Like <see cref="RunAsync"/>, but returns the exit code.</summary>
    async Task<int> RunForCodeAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) =>
        await RunAsync(arguments, takesPassphrase, cancel) ? 0 : 1;

    /// <summary>Like <see cref="RunAsync"/>, but the next command can read the same secret from a pipe.</summary>
    Task<bool> PeekAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) => RunAsync(arguments, takesPassphrase, cancel);

    /// <summary>Removes the lines that <see cref="PeekAsync"/> has read from the pipe, unless <paramref name="piped"/> needs them again.</summary>
    /// <param name="wasPassphraseAccepted">Whether the last command has unsealed an HSM with a passphrase.</param>
    void DiscardPeeked(PipedSecret piped, bool wasPassphraseAccepted) { }
}
