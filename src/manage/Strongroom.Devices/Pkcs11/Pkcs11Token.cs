using System.Runtime.InteropServices;
using System.Text;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Pkcs11;

namespace Strongroom.Devices.Pkcs11;

/// <summary>A session with a token of any PKCS#11 module. Only one thread may use it.</summary>
internal sealed unsafe partial class Pkcs11Token : IDisposable
{
    private const int MaxSlots = 1024;
    private const ulong SerialReadWriteSession = Ckf.SerialSession | Ckf.RwSession;
    private const ulong NormalUser = 1;
    private readonly ulong _functions;
    private readonly ulong _lastCauseFunction; // SR_LastCause; 0 in the modules of other vendors
    private ulong _session;

    /// <summary>Loads a module. Call <see cref="OpenSession"/> next.</summary>
    public Pkcs11Token(string module)
    {
        Label = module;
        using var memory = new NativeArguments();
        var outPointer = memory.AllocateWords(0); // receives a pointer from C_GetFunctionList, and later from C_GetInterface
        nint library;
        try
        {
            library = NativeLibrary.Load(module);
            Invoke((ulong)NativeLibrary.GetExport(library, "C_GetFunctionList"), outPointer);
        }
        catch (Exception error) when (error is DllNotFoundException or BadImageFormatException or EntryPointNotFoundException)
        {
            throw new RefusalException($"Cannot load {module} as a PKCS#11 module: {error.Message.Trim().Split('\n')[^1]}", inner: error);
        }

        _functions = NativeArguments.ReadWord(outPointer);
        if (_functions == 0)
        {
            throw new RefusalException($"{module} has no PKCS#11 functions.");
        }

        // Strongroom's own module has a vendor interface, whose function SR_LastCause explains refusals.
        var hasInterfaces = NativeLibrary.TryGetExport(library, "C_GetInterface", out var getInterface);
        if (hasInterfaces && Invoke((ulong)getInterface, memory.AllocateBytes("Vendor Strongroom\0"u8), 0, outPointer, 0) == 0)
        {
            var vendorInterface = NativeArguments.ReadWord(outPointer);
            var vendorFunctions = NativeArguments.ReadWord(vendorInterface, 1); // CK_INTERFACE.pFunctionList
            _lastCauseFunction = NativeArguments.ReadWord(vendorFunctions, 2); // the address of SR_LastCause
        }

        var initializeArguments = memory.AllocateWords(0, 0, 0, 0, Ckf.OsLockingOk, 0); // No mutex callbacks.
        var result = CallUnchecked(Ck.Function.C_Initialize, initializeArguments);
        if (result == Ck.Result.CKR_CRYPTOKI_ALREADY_INITIALIZED)
        {
            throw new RefusalException($"{module} is Strongroom's own module.", "Give --module the module of the other token.");
        }

        ThrowIfRefused(Ck.Function.C_Initialize, result);
    }

    public string Label { get; private set; }

    /// <summary>Loads the module and opens a session.</summary>
    /// <param name="label">The token's label. Null if the module has only one initialized token.</param>
    public static Pkcs11Token Open(string module, string? label)
    {
        var token = new Pkcs11Token(module);
        try
        {
            token.OpenSession(token.ChooseToken(label));
            return token;
        }
        catch
        {
            token.Dispose();
            throw;
        }
    }

    public List<PresentToken> ListTokens()
    {
        using var memory = new NativeArguments();
        var slots = memory.Allocate(MaxSlots * sizeof(ulong));
        var count = memory.AllocateWords(MaxSlots);
        var info = memory.Allocate(PresentToken.SizeOfInfo);
        Call(Ck.Function.C_GetSlotList, 1, slots, count); // 1: only slots with a token
        List<PresentToken> tokens = [];
        for (var index = 0; index < (int)Math.Min(NativeArguments.ReadWord(count), MaxSlots); index++)
        {
            var slot = NativeArguments.ReadWord(slots, index);
            var hasInfo = CallUnchecked(Ck.Function.C_GetTokenInfo, slot, info) == Ck.Result.CKR_OK;
            var token = hasInfo ? PresentToken.Parse(slot, NativeArguments.Read(info, PresentToken.SizeOfInfo)) : null;
            if (token is { Label.Length: > 0 }) // SoftHSM always offers an empty token without a label.
            {
                tokens.Add(token);
            }
        }

        return tokens;
    }

    public void OpenSession(PresentToken token)
    {
        using var memory = new NativeArguments();
        Label = Printable.Text(token.Label);
        var session = memory.AllocateWords(0);
        Call(Ck.Function.C_OpenSession, token.Slot, SerialReadWriteSession, 0, 0, session);
        _session = NativeArguments.ReadWord(session);
    }

    public void LogIn(ReadOnlySpan<byte> pin)
    {
        using var memory = new NativeArguments();
        Call(Ck.Function.C_Login, _session, NormalUser, memory.AllocateBytes(pin), (ulong)pin.Length);
    }

    /// <summary>Ends the session, which destroys its temporary keys.</summary>
    public void Dispose()
    {
        _ = CallUnchecked(Ck.Function.C_CloseSession, _session);
        _ = CallUnchecked(Ck.Function.C_Finalize, 0);
    }

    // The C calling conventions of Linux ignore surplus arguments, so one signature serves all functions.
    private static ulong Invoke(ulong function, params ReadOnlySpan<ulong> arguments)
    {
        Span<ulong> a = stackalloc ulong[8];
        arguments.CopyTo(a);
        return ((delegate* unmanaged<ulong, ulong, ulong, ulong, ulong, ulong, ulong, ulong, ulong>)function)(a[0], a[1], a[2], a[3], a[4], a[5], a[6], a[7]);
    }

    private PresentToken ChooseToken(string? label)
    {
        var tokens = ListTokens();
        var matching = tokens.FindAll(token => label is null || token.Label == label);
        if (matching is [var only])
        {
            return only;
        }

        var labels = Printable.Text(string.Join(", ", tokens.Select(token => token.Label)));
        var withLabel = label is null ? "" : $" with the label {label}";
        throw new RefusalException(
            $"{Label} has {matching.Count} tokens{withLabel}.",
            tokens is [] ? "Check the module's configuration, for example SOFTHSM2_CONF." : $"Its tokens are: {labels}. Name one with --token-label."
        );
    }

    // Calls a function of CK_FUNCTION_LIST, whose first word is the version and not a function.
    private Ck.Result CallUnchecked(Ck.Function function, params ReadOnlySpan<ulong> arguments) =>
        (Ck.Result)Invoke(NativeArguments.ReadWord(_functions, 1 + (int)function), arguments);

    private void Call(Ck.Function function, params ReadOnlySpan<ulong> arguments) => ThrowIfRefused(function, CallUnchecked(function, arguments));

    private void ThrowIfRefused(Ck.Function function, Ck.Result result)
    {
        if (result != Ck.Result.CKR_OK)
        {
            var name = Enum.IsDefined(result) ? result.ToString() : $"0x{(ulong)result:X}";
            throw new Pkcs11Exception(result, $"{Label} refused {function}: {name}{ReadLastCause()}");
        }
    }

    // Returns " (CAUSE)" for the last refusal. Only Strongroom's module gives causes, so others return "".
    private string ReadLastCause()
    {
        const int MaxCauseLength = 1024;
        using var memory = new NativeArguments();
        var text = memory.Allocate(MaxCauseLength);
        var length = memory.AllocateWords(MaxCauseLength);
        var hasCause = _lastCauseFunction != 0 && Invoke(_lastCauseFunction, text, length) == 0 && NativeArguments.ReadWord(length) > 0;
        return hasCause ? $" ({Encoding.UTF8.GetString(NativeArguments.Read(text, NativeArguments.ReadWord(length)))})" : "";
    }
}
