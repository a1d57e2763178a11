namespace Strongroom.Crypto;

/// <summary>A block cipher in one mode. It is fetched from libcrypto once for each key size.</summary>
public sealed class CipherAlgorithm
{
    private readonly string[] _names;

    // One handle for each name. Two threads may fetch at the same time, because libcrypto counts references.
    private readonly nint[] _fetched;

    private CipherAlgorithm(string mode, int ivSize, int blockSize, bool wraps = false)
        : this([$"AES-128-{mode}", $"AES-192-{mode}", $"AES-256-{mode}"], ivSize, blockSize, wraps) { }

    private CipherAlgorithm(string[] names, int ivSize, int blockSize, bool wraps)
    {
        _names = names;
        _fetched = new nint[_names.Length];
        IvSize = ivSize;
        BlockSize = blockSize;
        Wraps = wraps;
    }

    /// <summary>SP 800-38A CBC.</summary>
    public static CipherAlgorithm AesCbc { get; } = new("CBC", 16, 16);

    /// <summary>SP 800-38A ECB.</summary>
    public static CipherAlgorithm AesEcb { get; } = new("ECB", 0, 16);

    /// <summary>SP 800-38A CTR. The whole block is the counter, big-endian.</summary>
    public static CipherAlgorithm AesCtr { get; } = new("CTR", 16, 1);

    /// <summary>SP 800-38C CCM; see <see cref="Ccm"/>.</summary>
    public static CipherAlgorithm AesCcm { get; } = new("CCM", 12, 1);

    /// <summary>SP 800-67 with three keys, ECB.</summary>
    public static CipherAlgorithm Des3Ecb { get; } = new(["DES-EDE3-ECB"], 0, 8, wraps: false);

    /// <summary>SP 800-67 with three keys, CBC.</summary>
    public static CipherAlgorithm Des3Cbc { get; } = new(["DES-EDE3-CBC"], 8, 8, wraps: false);

    /// <summary>SP 800-38D GCM; see <see cref="Aead"/>.</summary>
    public static CipherAlgorithm AesGcm { get; } = new("GCM", 12, 1);

    /// <summary>SP 800-38F KW, RFC 3394.</summary>
    public static CipherAlgorithm AesWrap { get; } = new("WRAP", 8, 8, wraps: true);

    /// <summary>SP 800-38F KWP, RFC 5649.</summary>
    public static CipherAlgorithm AesWrapPad { get; } = new("WRAP-PAD", 4, 8, wraps: true);

    /// <summary>Size of the initialisation vector, in bytes.</summary>
    public int IvSize { get; }

    /// <summary>Block size, in bytes.</summary>
    public int BlockSize { get; }

    internal bool Wraps { get; }

    internal nint FetchHandle(int keyLength)
    {
        // _names has one name for each key size: three for AES, and one for triple DES.
        var isAes = _names.Length == 3;
        var slot = keyLength switch
        {
            16 when isAes => 0,
            24 => isAes ? 1 : 0,
            32 when isAes => 2,
            _ => throw new ArgumentOutOfRangeException(nameof(keyLength), keyLength, "AES keys have 16, 24 or 32 bytes, triple DES keys 24."),
        };
        if (_fetched[slot] == 0)
        {
            _fetched[slot] = LibCrypto.Must(LibCrypto.EVP_CIPHER_fetch(LibCrypto.Context, _names[slot], LibCrypto.Properties), _names[slot]);
        }

        return _fetched[slot];
    }
}
