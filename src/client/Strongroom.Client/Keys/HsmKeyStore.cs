using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// Finds and creates the keys of one crypto user by their labels, and returns them as .NET's own types. One object is enough for the whole
/// program. It is thread-safe. It logs in again and changes to another HSM automatically. It needs no thread of the pool, so a program can
/// also block on its tasks. Its methods throw <see cref="HsmRefusedException"/> if the HSM refuses, and <see cref="HsmUnreachableException"/>
/// if no HSM answers.
/// </summary>
public sealed class HsmKeyStore : IAsyncDisposable, IDisposable
{
    private readonly StandingLogin _login;
    private readonly KeyCertificates _certificates;
    private readonly LabelledKeys _labelled;

    /// <summary>Creates a key store that connects and logs in at its first call.</summary>
    /// <param name="options">How to reach the cluster. <see cref="HsmClientOptions.FromFile"/> reads this from a file.</param>
    /// <param name="user">Name of a crypto user.</param>
    /// <param name="readPassword">Called for each login, so the password can change while the program runs. A wrong password counts as one wrong attempt.</param>
    public HsmKeyStore(HsmClientOptions options, string user, Func<CancellationToken, ValueTask<string>> readPassword)
        : this(new StandingLogin(CreateClient(options), user, cancel => ReadPasswordAsync(readPassword, cancel)))
    {
        ArgumentNullException.ThrowIfNull(user);
        ArgumentNullException.ThrowIfNull(readPassword);
    }

    private HsmKeyStore(StandingLogin login)
    {
        _login = login;
        _certificates = new(login);
        _labelled = new(login, _certificates);
    }

    /// <summary>Logs in.</summary>
    /// <param name="options">How to reach the cluster. <see cref="HsmClientOptions.FromFile"/> reads this from a file.</param>
    /// <param name="user">Name of a crypto user.</param>
    /// <param name="password">The user's password.</param>
    /// <exception cref="HsmRefusedException">The password is wrong, or the user is locked.</exception>
    /// <exception cref="HsmUnreachableException">No HSM answers.</exception>
    public static Task<HsmKeyStore> OpenAsync(HsmClientOptions options, string user, string password, CancellationToken cancel = default) =>
        OwnThreads.CallAsync(async () =>
        {
            var secret = Encoding.UTF8.GetBytes(password);
            var login = new StandingLogin(CreateClient(options), user, secret);
            CryptographicOperations.ZeroMemory(secret);
            try
            {
                await login.EnsureFirstLoginAsync(cancel).InContext();
                return new HsmKeyStore(login);
            }
            catch
            {
                await login.DisposeAsync().InContext();
                throw;
            }
        });

    /// <summary>Returns an RSA key.</summary>
    /// <exception cref="KeyNotFoundException">The user has no RSA key with this label.</exception>
    /// <exception cref="CryptographicException">Several RSA keys have this label.</exception>
    public Task<HsmRsa> GetRsaAsync(string label, CancellationToken cancel = default) => GetAsync(new(label, HsmKeyKind.Rsa), LoadRsaAsync, cancel);

    /// <summary>Returns an elliptic-curve key of NIST for signatures.</summary>
    /// <exception cref="KeyNotFoundException">The user has no elliptic-curve key with this label.</exception>
    /// <exception cref="CryptographicException">Several elliptic-curve keys have this label.</exception>
    public Task<HsmECDsa> GetECDsaAsync(string label, CancellationToken cancel = default) =>
        GetAsync(new(label, HsmKeyKind.EllipticCurve), LoadECDsaAsync, cancel);

    /// <summary>Returns an elliptic-curve key of NIST for key agreement.</summary>
    /// <exception cref="KeyNotFoundException">The user has no elliptic-curve key with this label.</exception>
    /// <exception cref="CryptographicException">Several elliptic-curve keys have this label.</exception>
    public Task<HsmECDiffieHellman> GetECDiffieHellmanAsync(string label, CancellationToken cancel = default) =>
        GetAsync(new(label, HsmKeyKind.EllipticCurve), LoadECDiffieHellmanAsync, cancel);

    /// <summary>Returns an AES key.</summary>
    /// <exception cref="KeyNotFoundException">The user has no AES key with this label.</exception>
    /// <exception cref="CryptographicException">Several AES keys have this label.</exception>
    public Task<HsmAesGcm> GetAesGcmAsync(string label, CancellationToken cancel = default) => GetAsync(new(label, HsmKeyKind.Aes), LoadAesAsync, cancel);

    /// <summary>Creates an RSA key for signing and decrypting. It can't be exported from the HSMs.</summary>
    /// <exception cref="CryptographicException">The user already has an RSA key with this label.</exception>
    public Task<HsmRsa> CreateRsaAsync(string label, int keySize, CancellationToken cancel = default) =>
        FindOrCreateKeyAsync("Create", label, () => _labelled.CreateAsync(KeyTemplate.Rsa(label, keySize), cancel), LoadRsaAsync, cancel);

    /// <summary>Creates an elliptic-curve key of NIST for signatures. It can't be exported from the HSMs.</summary>
    /// <exception cref="CryptographicException">The user already has an elliptic-curve key with this label.</exception>
    public Task<HsmECDsa> CreateECDsaAsync(string label, ECCurve curve, CancellationToken cancel = default) =>
        FindOrCreateKeyAsync("Create", label, () => _labelled.CreateAsync(KeyTemplate.ECDsa(label, curve), cancel), LoadECDsaAsync, cancel);

    /// <summary>Creates an elliptic-curve key of NIST for key agreement. It can't be exported from the HSMs.</summary>
    /// <exception cref="CryptographicException">The user already has an elliptic-curve key with this label.</exception>
    public Task<HsmECDiffieHellman> CreateECDiffieHellmanAsync(string label, ECCurve curve, CancellationToken cancel = default) =>
        FindOrCreateKeyAsync("Create", label, () => _labelled.CreateAsync(KeyTemplate.ECDiffieHellman(label, curve), cancel), LoadECDiffieHellmanAsync, cancel);

    /// <summary>Creates an AES-256 key. It can't be exported from the HSMs.</summary>
    /// <exception cref="CryptographicException">The user already has an AES key with this label.</exception>
    public Task<HsmAesGcm> CreateAesGcmAsync(string label, CancellationToken cancel = default) =>
        FindOrCreateKeyAsync("Create", label, () => _labelled.CreateAsync(KeyTemplate.Aes(label), cancel), LoadAesAsync, cancel);

    /// <summary>Returns the user's own key with this label, or else creates it like <see cref="CreateRsaAsync"/>. Programs that call this at the same time get the same key.</summary>
    /// <exception cref="CryptographicException">The existing key has another size, or does not permit the use. Or several keys have this label.</exception>
    public Task<HsmRsa> GetOrCreateRsaAsync(string label, int keySize, CancellationToken cancel = default) =>
        FindOrCreateKeyAsync(
            "GetOrCreate",
            label,
            () => _labelled.GetOrCreateAsync(KeyTemplate.Rsa(label, keySize), cancel),
            async key => RequireSizeOrCurve(await LoadRsaAsync(key).InContext(), key, $"{keySize} bits", rsa => $"{rsa.KeySize} bits"),
            cancel
        );

    /// <summary>Returns the user's own key with this label, or else creates it like <see cref="CreateECDsaAsync"/>. Programs that call this at the same time get the same key.</summary>
    /// <exception cref="CryptographicException">The existing key has another curve, or does not permit the use. Or several keys have this label.</exception>
    public Task<HsmECDsa> GetOrCreateECDsaAsync(string label, ECCurve curve, CancellationToken cancel = default) =>
        FindOrCreateKeyAsync(
            "GetOrCreate",
            label,
            () => _labelled.GetOrCreateAsync(KeyTemplate.ECDsa(label, curve), cancel),
            async key => RequireCurve(await LoadECDsaAsync(key).InContext(), key, curve),
            cancel
        );

    /// <summary>Returns the user's own key with this label, or else creates it like <see cref="CreateECDiffieHellmanAsync"/>. Programs that call this at the same time get the same key.</summary>
    /// <exception cref="CryptographicException">The existing key has another curve, or does not permit the use. Or several keys have this label.</exception>
    public Task<HsmECDiffieHellman> GetOrCreateECDiffieHellmanAsync(string label, ECCurve curve, CancellationToken cancel = default) =>
        FindOrCreateKeyAsync(
            "GetOrCreate",
            label,
            () => _labelled.GetOrCreateAsync(KeyTemplate.ECDiffieHellman(label, curve), cancel),
            async key => RequireCurve(await LoadECDiffieHellmanAsync(key).InContext(), key, curve),
            cancel
        );

    /// <summary>Returns the user's own key with this label, or else creates it like <see cref="CreateAesGcmAsync"/>. Programs that call this at the same time get the same key.</summary>
    /// <exception cref="CryptographicException">The existing key does not permit the use. Or several keys have this label.</exception>
    public Task<HsmAesGcm> GetOrCreateAesGcmAsync(string label, CancellationToken cancel = default) =>
        FindOrCreateKeyAsync("GetOrCreate", label, () => _labelled.GetOrCreateAsync(KeyTemplate.Aes(label), cancel), LoadAesAsync, cancel);

    /// <summary>Returns all keys that the user owns or that are shared with it. Public keys are not included.</summary>
    public Task<IReadOnlyList<HsmKeyDescription>> ListAsync(CancellationToken cancel = default) =>
        CallAsync("List", label: null, () => _labelled.ListAsync(cancel), cancel);

    /// <summary>Deletes one of the user's own keys, with its public key and its certificate. Keys of other kinds with this label stay.</summary>
    /// <exception cref="KeyNotFoundException">The user has no such key.</exception>
    /// <exception cref="CryptographicException">The user has several such keys. None is deleted.</exception>
    public Task DeleteKeyAsync(string label, HsmKeyKind kind, CancellationToken cancel = default) =>
        CallAsync("Delete", label, () => _labelled.DeleteOneAsync(new(label, kind), cancel), cancel);

    /// <summary>Deletes <b>all</b> of the user's own keys with a label, of every kind, with their certificates. To delete one key, use <see cref="DeleteKeyAsync"/>.</summary>
    /// <exception cref="KeyNotFoundException">The user has no key with this label.</exception>
    public Task DeleteAsync(string label, CancellationToken cancel = default) =>
        CallAsync("Delete", label, () => _labelled.DeleteAllAsync(label, cancel), cancel);

    /// <summary>
    /// Returns the certificate that the user has stored for a key. The result has no private key.
    /// If there is none, it looks for a public certificate of that key, by label or id. Any user can store such a one.
    /// </summary>
    /// <param name="key">A key of this key store.</param>
    /// <exception cref="KeyNotFoundException">The key has no certificate.</exception>
    public Task<X509Certificate2> GetCertificateAsync(AsymmetricAlgorithm key, CancellationToken cancel = default) =>
        CallAsync("GetCertificate", HsmKeyOf(key).Label, () => _certificates.GetAsync(HsmKeyOf(key), cancel), cancel);

    /// <summary>Stores the certificate of a key in the cluster, and deletes the one that the user has stored before.</summary>
    /// <param name="key">A key of this key store.</param>
    /// <exception cref="CryptographicException">The certificate is for another key.</exception>
    public Task SetCertificateAsync(AsymmetricAlgorithm key, X509Certificate2 certificate, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return CallAsync("SetCertificate", HsmKeyOf(key).Label, () => _certificates.SetAsync(HsmKeyOf(key), certificate, cancel), cancel);
    }

    /// <summary>Succeeds if an HSM serves and the user is logged in. It leaves no entry in the audit log.</summary>
    public Task CheckAsync(CancellationToken cancel = default) => CallAsync("Check", label: null, () => _login.GetSettingsAsync(cancel), cancel);

    /// <summary>Logs out. The keys of this key store stop working. Further calls do nothing.</summary>
    public ValueTask DisposeAsync() => new(OwnThreads.CallAsync(LogOutAsync));

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => OwnThreads.RunBlocking(LogOutAsync);

    /// <summary>
    /// Returns the AES key that has this handle, and then all other AES keys with this label, including shared ones.
    /// Strongroom.AspNetCore 0.11.0 calls this method, so it must not change.
    /// </summary>
    internal Task<HsmAesGcm[]> FindAesGcmAsync(ulong? handle, string label, CancellationToken cancel) =>
        CallAsync(
            "Get",
            label,
            async () =>
            {
                var found = await _labelled.FindAllAsync(handle, new(label, HsmKeyKind.Aes), cancel).InContext();
                return Array.ConvertAll(found, keyHandle => new HsmAesGcm(new HsmKey(_login, keyHandle, label)));
            },
            cancel
        );

    private static HsmClient CreateClient(HsmClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new(options with { HasOwnThreads = true });
    }

    // A password file can be empty while it is replaced. Throw then, because the HSM would count a wrong password.
    private static async ValueTask<byte[]> ReadPasswordAsync(Func<CancellationToken, ValueTask<string>> readPassword, CancellationToken cancel)
    {
        var password = await readPassword(cancel).InContext();
        return string.IsNullOrEmpty(password) ? throw new InvalidOperationException("it is empty") : Encoding.UTF8.GetBytes(password);
    }

    private static HsmKey HsmKeyOf(AsymmetricAlgorithm key) =>
        (key as HsmRsa)?.Key
        ?? (key as HsmECDsa)?.Key
        ?? (key as HsmECDiffieHellman)?.Key
        ?? throw new ArgumentException("The key is not in the HSMs.", nameof(key));

    private static string DescribeCurve(ECCurve curve) => $"the curve {curve.Oid.Value}";

    private static T RequireCurve<T>(T algorithm, HsmKey key, ECCurve curve)
        where T : ECAlgorithm => RequireSizeOrCurve(algorithm, key, DescribeCurve(curve), ec => DescribeCurve(ec.ExportParameters(false).Curve));

    private static T RequireSizeOrCurve<T>(T algorithm, HsmKey key, string wanted, Func<T, string> describe)
        where T : AsymmetricAlgorithm
    {
        var actual = describe(algorithm);
        if (actual == wanted)
        {
            return algorithm;
        }

        algorithm.Dispose();
        throw new CryptographicException($"The user's key with the label {key.Label} has {actual}, not {wanted}. Choose another label.");
    }

    // Returns a value only because OwnThreads needs one.
    private async Task<bool> LogOutAsync()
    {
        await _login.DisposeAsync().InContext();
        return true;
    }

    // Runs a call on the client's own threads and measures it. The first call also logs in.
    private Task<T> CallAsync<T>(string operation, string? label, Func<Task<T>> call, CancellationToken cancel) =>
        OwnThreads.CallAsync(() => Telemetry.MeasureAsync(operation, label, async () =>
            {
                await _login.EnsureFirstLoginAsync(cancel).InContext();
                return await call().InContext();
            }));

    private Task<T> GetAsync<T>(KeyName name, Func<HsmKey, Task<T>> read, CancellationToken cancel) =>
        FindOrCreateKeyAsync("Get", name.Label, () => _labelled.FindAsync(name, cancel), key => read(key).WaitAsync(cancel), cancel);

    // Gets a handle and builds the key's .NET object. The build ignores cancellation, so a new key is always returned.
    private Task<T> FindOrCreateKeyAsync<T>(string operation, string label, Func<Task<ulong>> getHandle, Func<HsmKey, Task<T>> build, CancellationToken cancel)
    {
        return CallAsync(operation, label, GetKeyAsync, cancel);

        async Task<T> GetKeyAsync()
        {
            var handle = await getHandle().InContext();
            return await build(new HsmKey(_login, handle, label)).InContext();
        }
    }

    private static Task<HsmAesGcm> LoadAesAsync(HsmKey key) => Task.FromResult(new HsmAesGcm(key));

    private async Task<HsmRsa> LoadRsaAsync(HsmKey key)
    {
        var values = await _login.ReadAsync(key.Handle, [Cka.Modulus, Cka.PublicExponent], default).InContext();
        return new HsmRsa(key, new RSAParameters { Modulus = values[0], Exponent = values[1] });
    }

    private async Task<HsmECDsa> LoadECDsaAsync(HsmKey key) => new(key, await ReadCurveKeyAsync(key).InContext());

    private async Task<HsmECDiffieHellman> LoadECDiffieHellmanAsync(HsmKey key) => new(key, await ReadCurveKeyAsync(key).InContext());

    // Reads the public key from the private key object, because any user can create a public key with the same label.
    private async Task<ECParameters> ReadCurveKeyAsync(HsmKey key)
    {
        using var publicKey = ECDsa.Create();
        var values = await _login.ReadAsync(key.Handle, [Cka.PublicKeyInfo], default).InContext();
        publicKey.ImportSubjectPublicKeyInfo(values[0], out _);
        return publicKey.ExportParameters(includePrivateParameters: false);
    }
}
