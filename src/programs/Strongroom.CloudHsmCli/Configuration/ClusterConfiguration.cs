using System.Net.Security;
using System.Security.Cryptography;

namespace Strongroom.CloudHsmCli.Configuration;

/// <summary>The configuration of one cluster: the addresses of its HSMs, and how to recognise the cluster.</summary>
/// <param name="ClusterId">The id, cluster-…. Null if the file does not contain it, as in CloudHSM's own file for a single cluster.</param>
/// <param name="CaFile">The customer's CA in PEM.</param>
/// <param name="KeySha256">The SHA-256 of the SubjectPublicKeyInfo in the cluster's certificate, in hexadecimal. Null in files of
/// CloudHSM's own tools, which have no such pin.</param>
/// <param name="Hsms">The addresses of the HSMs, at least one.</param>
internal sealed record ClusterConfiguration(string? ClusterId, string CaFile, string? KeySha256, IReadOnlyList<HostAndPort> Hsms)
{
    /// <summary>The hash of the cluster's next key, while the key is being replaced. Null if it is not being replaced.</summary>
    public string? NextKeySha256 { get; init; }

    /// <summary>Null if the client does not follow the cluster's planned changes.</summary>
    public FollowedCluster? Followed { get; init; }

    /// <summary>The availability zone whose HSMs are preferred. Null if there is no preference.</summary>
    public string? Zone { get; init; }

    /// <summary>Whether the client retries calls that no HSM could serve.</summary>
    public bool TriesAgain { get; init; } = true;

    /// <summary>Whether the cluster is accepted after its certificate has expired (<see cref="ClusterTrust.IgnoringDates"/>).</summary>
    public bool IgnoresDates { get; init; }

    /// <summary>The files with the certificate that this client presents and its key. Null if none are configured.</summary>
    public MtlsFiles? Client { get; init; }

    public SslStreamCertificateContext? LoadClientCertificate() => Client is null ? null : ReadClientCertificate(Client);

    public static SslStreamCertificateContext ReadClientCertificate(MtlsFiles files)
    {
        try
        {
            return ClientCertificateFile.Read(files.Certificate, files.Key);
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandRefusedException($"The client's certificate {files.Certificate} with the key {files.Key} can't be read: {e.Message}", e);
        }
    }

    public ClusterTrust LoadTrust()
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                WindowsDataFolder.Check(CaFile);
            }

            var trust = Followed?.Trust;
            trust ??= KeySha256 is null ? ClusterTrust.FromFile(CaFile, clusterKeySha256: null) : ClusterTrust.FromFile(CaFile, KeySha256, NextKeySha256);
            return IgnoresDates ? trust.IgnoringDates() : trust;
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandRefusedException($"The customer CA {CaFile} can't be read: {e.Message}", e);
        }
    }
}
