namespace Strongroom.Deployment.Hsms;

/// <summary>Runs commands of <c>strongroom-hsm</c>. That program reads passphrases and shares itself, so they never pass through this process.</summary>
public interface IHsmCommands
{
    SecretSource Source { get; }

    /// <summary>Runs a command. If it fails, this method either throws, or returns false after the user has seen the reason.</summary>
    Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel);

    /// <summary>Runs create, unseal or restore for one HSM, and returns the exit code. Later steps use the secrets that earlier ones have read from a pipe.</summary>
    async Task<int> ProvisionAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel) =>
        await RunAsync(arguments, takesPassphrase, cancel) ? 0 : 1;

    /// <summary>Discards the secrets that were read from a pipe. Call it after the last step for one HSM.</summary>
    void ForgetSecrets() { }
}
