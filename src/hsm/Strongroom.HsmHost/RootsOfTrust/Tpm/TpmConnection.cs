using System.Text.RegularExpressions;
using static Strongroom.HsmHost.RootsOfTrust.Tpm.Tss;

namespace Strongroom.HsmHost.RootsOfTrust.Tpm;

/// <summary>
/// A connection to a TPM 2.0, for one task and one thread. Secrets pass the bus only in sessions that are salted with the TPM's storage key.
/// All our objects have the attribute noDA, so they also work while another program has caused a lockout.
/// </summary>
internal sealed unsafe partial class TpmConnection : IDisposable
{
    /// <summary>The TPM of this machine, behind the kernel's resource manager.</summary>
    public const string DefaultDevice = "device:/dev/tpmrm0";

    private const ushort Sha256 = 0x0B;
    private const byte ContinueSession = 1;
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    private readonly string _device;
    private readonly List<uint> _loaded = [];
    private nint _tcti;
    private nint _context;
    private uint? _storageKey;

    private TpmConnection(string device) => _device = device;

    /// <summary>Which parameter of a command a session encrypts: TPMA_SESSION.</summary>
    public enum Encrypts : byte
    {
        Nothing = 0,
        Command = 0x20,
        Response = 0x40,
    }

    public nint Context => _context;

    /// <summary>The storage key. The TPM derives the same key each time, until it is cleared.</summary>
    public uint StorageKey => _storageKey ??= CreateStorageKey();

    private static ReadOnlySpan<ushort> Aes128Cfb => [0x06, 128, 0x43];

    /// <summary>Whether a text names a TPM. Other forms would make tpm2-tss load libraries or run commands.</summary>
    public static bool IsDevice(string device) => DeviceForm().IsMatch(device);

    /// <summary>Connects, runs a task and disconnects. The task has its own thread, because calls to a TPM can't be cancelled.</summary>
    /// <exception cref="TpmException">The TPM refused, or did not answer in time.</exception>
    public static T Run<T>(string device, Func<TpmConnection, T> task)
    {
        var running = Task.Factory.StartNew(Work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var hasFinished = Task.WaitAny([running], AnswerTimeout) == 0; // Unlike Wait, it does not throw the task's error.
        return hasFinished
            ? running.GetAwaiter().GetResult()
            : throw new TpmException(
                $"the TPM {device} did not answer within {AnswerTimeout.TotalSeconds:0} s. Check whether another program uses it",
                isTemporary: true
            );

        T Work()
        {
            try
            {
                using var tpm = new TpmConnection(device);
                tpm.Connect();
                return task(tpm);
            }
            catch (DllNotFoundException)
            {
                throw new TpmException("the libraries of tpm2-tss are not installed. Run: apt-get install tpm2-tools");
            }
        }
    }

    /// <summary>Returns a TPM's response code without the layer, and without the number of the handle, session or parameter.</summary>
    /// <remarks>Bit 0x80 marks the format that contains such a number (TPM 2.0 Library, part 2, TPM_RC).</remarks>
    public static uint BaseCodeOf(uint code) => (code & 0x80) != 0 ? code & 0xBF : code & 0xFFF;

    /// <summary>Starts a salted session, which ends with this connection or with <see cref="Unload"/>.</summary>
    public uint StartSession(bool isPolicy, Encrypts encrypts)
    {
        var type = isPolicy ? (byte)1 : (byte)0; // TPM_SE_POLICY or TPM_SE_HMAC.
        Check(Esys_StartAuthSession(_context, StorageKey, None, None, None, None, nonce: 0, type, Aes128Cfb, Sha256, out var session));
        Check(Esys_TRSess_SetAttributes(_context, UnloadOnDispose(session), (byte)(ContinueSession | (byte)encrypts), mask: 0xFF));
        return session;
    }

    /// <summary>Registers a handle to unload on disposal. Without a resource manager, it would stay loaded.</summary>
    public uint UnloadOnDispose(uint handle)
    {
        _loaded.Add(handle);
        return handle;
    }

    /// <summary>Unloads an object or session now. A TPM has room for only three of each.</summary>
    public void Unload(uint handle)
    {
        _loaded.Remove(handle);
        _ = Esys_FlushContext(_context, handle);
    }

    /// <summary>Returns the name of an object or index: the hash of its public part.</summary>
    public byte[] NameOf(uint handle)
    {
        Check(Esys_TR_GetName(_context, handle, out var name));
        return TpmStructures.Take(name);
    }

    /// <summary>Finds a stored object or index. Returns null if its handle is unused or contains something else.</summary>
    public uint? Find(TpmEntry entry) => Find(entry.Handle) is { } handle && NameOf(handle).AsSpan().SequenceEqual(entry.Name) ? handle : null;

    /// <summary>Returns tpm2-tss's handle for a handle of the TPM, or null if the TPM's handle is unused.</summary>
    public uint? Find(uint tpmHandle)
    {
        const uint NoSuchHandle = 0x8B;
        var code = Esys_TR_FromTPMPublic(_context, tpmHandle, None, None, None, out var handle);
        if (BaseCodeOf(code) == NoSuchHandle)
        {
            return null;
        }

        Check(code);
        return handle;
    }

    /// <exception cref="TpmException">The response code of tpm2-tss is not 0 (success).</exception>
    public void Check(uint code)
    {
        const uint TransportLayer = 10;
        if (code == 0)
        {
            return;
        }

        var layer = code >> 16;
        var (cause, isTemporary) = (layer, BaseCodeOf(code)) switch
        {
            (TransportLayer, _) => (
                $"can't be reached. Check that it exists, that user {Environment.UserName} may use it (group tss), and that no other program has locked it",
                true
            ),
            (_, 0x921) => ("is locked after too many wrong passwords. Wait, or run: tpm2_dictionarylockout --clear-lockout", true),
            (_, >= 0x900 or 0x128) => ("is busy, or another program has filled its memory. Use it through /dev/tpmrm0", true),
            (_, 0x100 or 0x101) => ("has failed its self-test, or the firmware has not started it. Restart the machine", true),
            (_, 0x14B) => ("has no room for another key or counter. List them with: tpm2_getcap handles-persistent", false),
            (_, 0x8E or 0xA2) => ("refuses a password. Strongroom needs a TPM whose owner hierarchy has no password", false),
            _ => ("refuses a command. tpm2_rc_decode explains the code", false),
        };
        throw new TpmException($"the TPM {_device} {cause} (code 0x{code:x})", isTemporary);
    }

    public void Dispose()
    {
        if (_context != 0)
        {
            _loaded.ForEach(handle => _ = Esys_FlushContext(_context, handle));
            Esys_Finalize(ref _context);
        }

        if (_tcti != 0)
        {
            Tss2_TctiLdr_Finalize(ref _tcti);
        }
    }

    [GeneratedRegex(@"^(device:/dev/tpm(rm)?[0-9]{1,2}|swtpm:path=/[^,:=\p{C}]{1,100})\z", RegexOptions.CultureInvariant)]
    private static partial Regex DeviceForm();

    private void Connect()
    {
        if (!IsDevice(_device))
        {
            throw new TpmException($"{_device} is not a TPM. Write {DefaultDevice}, or swtpm:path=SOCKET for a simulator");
        }

        Check(Tss2_TctiLdr_Initialize(_device, out _tcti));
        Check(Esys_Initialize(out _context, _tcti, 0));
    }

    private uint CreateStorageKey()
    {
        var empty = TpmStructures.NewEmpty;
        Check(Esys_CreatePrimary(_context, Owner, Password, None, None, empty, TpmStructures.StorageKey(), empty, empty, out var key, null, 0, 0, 0));
        return UnloadOnDispose(key);
    }
}
