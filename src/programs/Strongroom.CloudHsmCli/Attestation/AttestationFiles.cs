using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Attestation;

/// <summary>
/// The folder of an attestation. It contains the statement, its two signatures, and the certificates of the keys that signed it.
/// </summary>
internal sealed class AttestationFiles(string folder)
{
    private const int MaxSize = 1 << 18;

    /// <summary>The statement as JSON. These bytes are signed.</summary>
    public string Statement => Path.Combine(folder, "statement.json");

    /// <summary>The signature by the HSM's identity key: ECDSA with SHA-384, in DER.</summary>
    public string HsmSignature => Path.Combine(folder, "hsm.sig");

    /// <summary>The two certificates of the HSM's identity key, from its owner and its manufacturer, in PEM.</summary>
    public string HsmCertificates => Path.Combine(folder, "hsm.crt");

    /// <summary>The signature by the cluster's key: ECDSA with SHA-256, in DER.</summary>
    public string ClusterSignature => Path.Combine(folder, "cluster.sig");

    /// <summary>The cluster's certificate in PEM.</summary>
    public string ClusterCertificate => Path.Combine(folder, "cluster.crt");

    public async Task WriteAsync(AttestKeyReply reply, CancellationToken cancel)
    {
        Directory.CreateDirectory(folder);
        await File.WriteAllBytesAsync(Statement, reply.Statement, cancel);
        await File.WriteAllBytesAsync(HsmSignature, reply.HsmSignature, cancel);
        await File.WriteAllTextAsync(HsmCertificates, reply.HsmCertificates, cancel);
        await File.WriteAllBytesAsync(ClusterSignature, reply.ClusterSignature, cancel);
        await File.WriteAllTextAsync(ClusterCertificate, reply.ClusterCertificate, cancel);
    }

    public static byte[] Read(string path) =>
        new FileInfo(path) is { Exists: true, Length: > MaxSize } ? throw new CommandRefusedException($"{path} is too large") : SavedText.ReadBytes(path);
}
