using Strongroom.Client;

namespace Strongroom.AdminCli.Clusters;

/// <summary>A file that people sign while a command waits. The command stays logged in to a cluster.</summary>
internal static class SignedFile
{
    /// <summary>Asks for signatures until they are valid.</summary>
    /// <param name="request">Begins the prompt, and says who must sign.</param>
    /// <param name="signer">The name of the user who signs, or a placeholder if several users sign.</param>
    /// <param name="awaited">Completes the error message "the input ended before …".</param>
    /// <param name="useSignatures">Throws an exception if they are missing or not valid.</param>
    public static async Task WaitForSignaturesAsync(string request, string file, string signer, string awaited, Func<Task> useSignatures)
    {
        Screen.Note($"{request}, in another terminal or on another machine that has {file}:");
        Screen.Note($"  $ {OwnCommand.Of("approve", file, "--as", signer, "--key", signer + ".key")}");
        while (true)
        {
            Console.Error.Write($"When {file} is signed, press Enter: ");
            if (!SecretInput.AwaitEnter())
            {
                throw new RefusalException($"Nothing was changed: the input ended before {awaited}.");
            }

            try
            {
                await useSignatures();
                return;
            }
            catch (Exception notYet) when (notYet is HsmRefusedException or InvalidDataException)
            {
                Screen.Warning((notYet as HsmRefusedException)?.Cause ?? notYet.Message);
            }
        }
    }
}
