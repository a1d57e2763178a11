using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment.Disk;
using Strongroom.Devices.Pkcs11;
using Strongroom.Files;

namespace Strongroom.Devices.ExternalKeys;

/// <summary>
/// Keeps retries from locking a token. DIR/pins has an empty file for each PIN that was sent to a token. The file's name tells whether the token accepted
/// it. All HSMs of DIR share these files, and only one process at a time has a guard.
/// </summary>
internal sealed class PinGuard : IDisposable
{
    private const int WouldBlock = 11; // EWOULDBLOCK
    private readonly string _folder;
    private readonly IDisposable _lock;

    public PinGuard(Layout layout)
    {
        _folder = Directory.CreateDirectory(Path.Combine(layout.Root, "pins"), PrivateFile.OwnerOnlyDirectory).FullName;
        try
        {
            _lock = FileLock.Take(Path.Combine(_folder, "lock"));
        }
        catch (IOException busy) when (busy.HResult == WouldBlock)
        {
            throw new RefusalException("Another HSM or command is still waiting for the device.", "Check the device or the network.", busy);
        }
    }

    /// <summary>Whether this is a repeated check. All machines make one each minute, so together they could lock a token whose PIN is being changed.</summary>
    public bool IsUnattended { get; init; }

    /// <summary>Calls <paramref name="logIn"/>, unless this could bring the token closer to being locked.</summary>
    public void SendPinIfSafe(PresentToken token, string pin, string pinFile, Action logIn)
    {
        if (token.IsLocked)
        {
            throw new RefusalException("The token's PIN is locked.", "Unlock it with the vendor's tool.");
        }

        if (token.IsAtFinalTry)
        {
            throw new RefusalException("One more wrong PIN would lock the token, so none is sent.", "Log in once with the vendor's tool.");
        }

        // The file names have 2 bytes of the PIN's hash: enough to notice a changed PIN, but too few to reveal it.
        var tokenHash = Hash($"{token.Manufacturer}\n{token.Serial}\n{token.Label}", 8);
        var filePrefix = Path.Combine(_folder, $"{tokenHash}-{Hash(pin, 2)}");
        var acceptedFile = filePrefix + ".accepted";
        var refusedFile = filePrefix + ".refused";
        var whiteSpaceHint = pin == pin.Trim() ? "" : ", whose PIN begins or ends with white space";
        var remedy = $"Correct {pinFile}{whiteSpaceHint}. If that PIN is right, delete {refusedFile}.";
        if (File.Exists(refusedFile))
        {
            throw new RefusalException("The token did not accept this PIN earlier, so it is not sent again.", remedy);
        }

        var isNewPin = !File.Exists(acceptedFile);
        if (IsUnattended && (isNewPin || token.HasCountedWrongPin))
        {
            var cause = isNewPin ? $"The PIN in {pinFile} has not been tried yet." : "The token has counted a wrong PIN.";
            throw new RefusalException(cause, $"If the token has the PIN in {pinFile}, let `strongroom doctor` send it.");
        }

        // Mark a new PIN as refused before the login, in case this process dies.
        // Don't mark a PIN that has worked before, because one lost answer would then stop unattended starts.
        if (isNewPin)
        {
            PrivateFile.Write(refusedFile, "");
            DiskSync.DirectoryOf(_folder);
        }

        try
        {
            logIn();
        }
        catch (Pkcs11Exception absent) when (absent.Result is Ck.Result.CKR_DEVICE_REMOVED or Ck.Result.CKR_TOKEN_NOT_PRESENT)
        {
            File.Delete(refusedFile);
            throw;
        }
        catch (Pkcs11Exception failed) when (isNewPin || failed.IsPinRefused)
        {
            RenameIfExists(acceptedFile, refusedFile);
            throw new RefusalException($"{failed.Message}. This PIN is not sent again.", remedy);
        }

        RenameIfExists(refusedFile, acceptedFile);
    }

    public void Dispose() => _lock.Dispose();

    private static void RenameIfExists(string from, string to)
    {
        if (File.Exists(from))
        {
            DurableFile.Rename(from, to);
        }
    }

    private static string Hash(string text, int length) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, length);
}
