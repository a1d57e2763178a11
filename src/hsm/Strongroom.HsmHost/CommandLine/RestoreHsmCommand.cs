using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Control;
using Strongroom.HsmHost.RootsOfTrust.External;
using Strongroom.HsmHost.RootsOfTrust.Shares;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>
/// strongroom-hsm restore: asks for the passphrase or shares that open a backup, and sends them directly to the blank HSM that is to be
/// restored. So no other program sees them.
/// </summary>
internal static class RestoreHsmCommand
{
    private const int UnusableExitCode = 4;

    public static async Task<int> RunAsync(Arguments arguments)
    {
        var minPosition = arguments.Find("--at-least") is { } text ? ParsePosition(text) : null;
        try
        {
            BackupReader.Open(arguments["--backup"]).Dispose(); // Throws if the file's beginning is damaged.
        }
        catch (StateException damaged) when (minPosition is not null)
        {
            await Console.Error.WriteLineAsync($"strongroom-hsm: {damaged.Message}");
            return UnusableExitCode;
        }

        return await RestoreAsync(arguments, minPosition);
    }

    private static (ulong Epoch, ulong Sequence, ulong KmsSequence)? ParsePosition(string text) =>
        text.Split('.') is [var first, var second, var third]
        && ulong.TryParse(first, out var epoch)
        && ulong.TryParse(second, out var sequence)
        && ulong.TryParse(third, out var kmsSequence)
            ? (epoch, sequence, kmsSequence)
            : throw new UsageException("--at-least needs three numbers with dots between them");

    // Decrypts the backup's secret with this HSM's external key, or returns null. The HSM and the backup must have the
    // same share set. Otherwise, access to the external key would be enough to replace the share holders.
    private static Memory<byte>? TryExternalKey(string state, BackupReader backup)
    {
        if (
            RootFile.Find(state) is not { External.Key: var key } rootFile
            || ShareSlot.Decode(backup.Opener) is not { External: { Format: 1 } envelope, Set: var set }
            || set.Statement != rootFile.Shares!.Set.Statement
        )
        {
            return null;
        }

        try
        {
            using var secret = new ExternalKeyProgram(rootFile.Kind, key, state, backup.Header.Hsm).Unwrap(envelope.Wrapped);
            return PassphraseInput.CopyToPinned(secret.Span);
        }
        catch (ExternalKeyException refused)
        {
            Console.Error.WriteLine($"This backup needs its recovery shares, because {refused.Message}");
            return null;
        }
    }

    private static async Task<int> RestoreAsync(Arguments arguments, (ulong Epoch, ulong Sequence, ulong KmsSequence)? minPosition)
    {
        var path = Path.GetFullPath(arguments["--backup"]);
        var rootKey = arguments.Find("--root-key") is { } file ? Path.GetFullPath(file) : "";
        using var reader = BackupReader.Open(path);
        if (reader.Header.RootOfTrust == "file" && rootKey.Length == 0)
        {
            throw new UsageException($"{path} was made by {reader.Header.Hsm}, whose root of trust is a file: give a copy of its root.key with --root-key");
        }

        var kmsStore = arguments.Find("--kms-store");
        var kmsFiles = arguments.Find("--kms-files");
        if ((kmsStore is null) != (kmsFiles is null))
        {
            throw new UsageException("--kms-store and --kms-files must be used together");
        }

        var fromPipe = arguments.Has("--passphrase-stdin");
        var secrets = reader.Header.RootOfTrust switch
        {
            "passphrase" => PassphraseInput.ReadExisting(fromPipe, $"Passphrase of {reader.Header.Hsm}, which made the backup: "),
            "shares" =>
            [
                TryExternalKey(arguments["--state"], reader) ?? ShareInput.ReadEnough(ShareSlot.Decode(reader.Opener).Set, fromPipe, "to open the backup"),
            ],
            _ => [default], // One attempt without a secret, because the key file opens the backup.
        };
        var isUnusable = false; // Set by CheckAndSendAsync.
        var refused = await PassphraseInput.SendEachAsync(secrets, minPosition is null ? SendAsync : CheckAndSendAsync);
        if (refused is null)
        {
            await Console.Error.WriteLineAsync("restored; it serves once an admin has accepted it");
            return 0;
        }

        await Console.Error.WriteLineAsync($"strongroom-hsm: {refused}");
        return isUnusable ? UnusableExitCode : 1;

        Task<string?> SendAsync(ReadOnlyMemory<byte> passphrase)
        {
            var state = arguments["--state"];
            if (kmsStore is null)
            {
                return OwnRequests.SendAsync<RestoreRequest, RestoreReply>(state, new(path, passphrase, rootKey));
            }

            var location = reader.Header.HasKms ? kmsStore : ""; // Empty: restore only the settings.
            var request = new RestoreWithKmsRequest(path, passphrase, rootKey, location, Path.GetFullPath(kmsFiles!));
            return OwnRequests.SendAsync<RestoreWithKmsRequest, RestoreWithKmsReply>(state, request);
        }

        async Task<string?> CheckAndSendAsync(ReadOnlyMemory<byte> passphrase)
        {
            var (inspection, refusal) = await OwnRequests.CallAsync<InspectBackupRequest, InspectBackupReply>(
                arguments["--state"],
                new(path, passphrase, rootKey)
            );
            if (refusal is not null)
            {
                return refusal;
            }

            if (inspection.Damage.Length > 0)
            {
                isUnusable = true;
                return inspection.Damage;
            }

            var (epoch, sequence, kmsSequence) = minPosition.Value;
            if (inspection.Epoch < epoch || inspection.Sequence < sequence || inspection.KmsSequence < kmsSequence)
            {
                isUnusable = true;
                return $"{path} is older than its card says: it has epoch {inspection.Epoch}, sequence {inspection.Sequence}, and sequence {inspection.KmsSequence} of the KMS";
            }

            return await SendAsync(passphrase);
        }
    }
}
