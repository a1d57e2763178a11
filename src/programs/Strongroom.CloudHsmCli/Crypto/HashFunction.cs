using System.Security.Cryptography;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>A hash of the SHA family (FIPS 180-4), with its name in CloudHSM.</summary>
/// <param name="Mechanism">The CKM_ number.</param>
/// <param name="Mgf">The CKG_MGF1_ number of the mask generation function with this hash.</param>
/// <param name="Size">The length of a digest in bytes.</param>
/// <param name="Local">The name in .NET. Null if .NET does not have this hash. Then the HSM computes it.</param>
/// <param name="DigestInfo">The DER prefix for RSASSA-PKCS1-v1_5 (RFC 8017, section 9.2, note 1).</param>
internal sealed record HashFunction(string Name, ulong Mechanism, ulong Mgf, int Size, HashAlgorithmName? Local, byte[] DigestInfo)
{
    private const int Chunk = 65536;

    public static IReadOnlyList<HashFunction> All { get; } =
    [
        new("sha1", Ckm.Sha1, Ckg.Mgf1Sha1, 20, HashAlgorithmName.SHA1, Convert.FromHexString("3021300906052B0E03021A05000414")),
        new("sha224", Ckm.Sha224, Ckg.Mgf1Sha224, 28, Local: null, Convert.FromHexString("302D300D06096086480165030402040500041C")),
        new("sha256", Ckm.Sha256, Ckg.Mgf1Sha256, 32, HashAlgorithmName.SHA256, Convert.FromHexString("3031300D060960864801650304020105000420")),
        new("sha384", Ckm.Sha384, Ckg.Mgf1Sha384, 48, HashAlgorithmName.SHA384, Convert.FromHexString("3041300D060960864801650304020205000430")),
        new("sha512", Ckm.Sha512, Ckg.Mgf1Sha512, 64, HashAlgorithmName.SHA512, Convert.FromHexString("3051300D060960864801650304020305000440")),
    ];

    public static HashFunction Sha512 => All[^1];

    public static Option<string> Option { get; } = CommonOptions.OneOf("--hash-function", "the hash", "HASH", [.. All.Select(hash => hash.Name)]);

    public static Option<string> MgfOption { get; } = CommonOptions.OneOf("--mgf", "mask generation function", "MGF", [.. All.Select(hash => hash.MgfName)]);

    public string MgfName => $"mgf1-{Name}";

    public static HashFunction OfMgf(string name) => All.First(hash => hash.MgfName == name);

    public static HashFunction Named(string name) => All.First(hash => hash.Name == name);

    /// <summary>Computes the digest of a stream. The data is read in pieces, so it may have any length.</summary>
    public async Task<byte[]> ComputeAsync(Stream data, HsmSession session, HsmClient client, CancellationToken cancel) =>
        Local is { } local ? await CryptographicOperations.HashDataAsync(local, data, cancel) : await ComputeRemotelyAsync(data, session, client, cancel);

    public byte[] RequireDigestLength(byte[] digest) =>
        digest.Length == Size ? digest : throw new CommandRefusedException($"A {Name} digest has {Size} bytes; {digest.Length} were given");

    private async Task<byte[]> ComputeRemotelyAsync(Stream data, HsmSession session, HsmClient client, CancellationToken cancel)
    {
        const ulong use = (ulong)Use.Digest;
        await client.CallAsync<BeginRequest, BeginReply>(new(session.Id, use, Mechanisms.Plain(Mechanism), Key: 0), cancel);
        var buffer = new byte[Chunk];
        int read;
        while ((read = await data.ReadAsync(buffer, cancel)) > 0)
        {
            await client.CallAsync<UpdateRequest, UpdateReply>(new(session.Id, use, buffer.AsMemory(0, read)), cancel);
        }

        return (await client.CallAsync<FinishRequest, FinishReply>(new(session.Id, use), cancel)).Data.ToArray();
    }
}
