using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Control;
using Strongroom.HsmHost.Trust.Shares;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>
/// strongroom-hsm restore: asks for the passphrase or shares that open a backup, and sends them directly to the blank HSM that is to be
/// restored. So no other program sees them.
/// </summary>
internal static class RestoreHsmCommand
{
    public static async Task<int> RunAsync(Arguments arguments)
    {
        var path = Path.GetFullPath(arguments["--backup"]);
        var rootKey = arguments.Find("--root-key") is { } file ? Path.GetFullPath(file) : "";
        using var reader = BackupReader.Open(path);
        if (reader.Header.RootOfTrust == "file" && rootKey.Length == 0)
        {
            throw new UsageException($"{path} was made by {reader.Header.Hsm}, whose root of trust is a file: give a copy of its root.key with --root-key");
        }

        var (kmsStore, kmsFiles) = (arguments.Find("--kms-store"), arguments.Find("--kms-files"));
        if ((kmsStore is null) != (kmsFiles is null))
        {
            throw new UsageException("--kms-store and --kms-files must be used together");
        }

        Task<string?> SendAsync(ReadOnlyMemory<byte> passphrase) =>
            kmsStore is not null
                ? OwnRequests.SendAsync<RestoreWithKmsRequest, RestoreWithKmsReply>(
                    arguments["--state"],
                    new RestoreWithKmsRequest(path, passphrase, rootKey, reader.Header.HasKms ? kmsStore : "", Path.GetFullPath(kmsFiles!))
                )
                : OwnRequests.SendAsync<RestoreRequest, RestoreReply>(arguments["--state"], new RestoreRequest(path, passphrase, rootKey));
        var fromPipe = arguments.Has("--passphrase-stdin");
        var secrets = reader.Header.RootOfTrust switch
        {
            "passphrase" => PassphraseInput.ReadExisting(fromPipe, $"Passphrase of {reader.Header.Hsm}, which made the backup: "),
            "shares" => [ShareInput.ReadEnough(ShareSlot.Decode(reader.Opener).Set, fromPipe, "to open the backup")],
            _ => [default],
        };
        var refused = await PassphraseInput.SendEachAsync(secrets, SendAsync);
        await Console.Error.WriteLineAsync(refused is null ? "restored; it serves once an admin has accepted it" : $"strongroom-hsm: {refused}");
        return refused is null ? 0 : 1;
    }
}
