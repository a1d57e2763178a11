using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Reporting;

namespace Strongroom.Deployment.Endpoint;

/// <summary>DIR/endpoint/authority.shared: the fingerprint of the CA in the KMS's shared records. The KMS server writes it, and commands wait for it.</summary>
public sealed class SharedAuthority(Layout layout)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);
    private readonly string _file = Path.Combine(new EndpointFiles(layout).Folder, "authority.shared");

    /// <param name="authority">PEM that begins with the CA's certificate.</param>
    public void Note(string authority) => PrivateFile.Write(_file, FingerprintOf(authority));

    /// <summary>Returns the fingerprint as <c>openssl x509 -fingerprint -sha256</c> prints it.</summary>
    internal static string FingerprintOf(string authority)
    {
        using var certificate = X509Certificate2.CreateFromPem(authority);
        return BitConverter.ToString(certificate.GetCertHash(HashAlgorithmName.SHA256)).Replace('-', ':');
    }

    /// <exception cref="RefusalException">The shared records still have another CA.</exception>
    internal async Task AwaitAsync(string fingerprint, TimeProvider time, CancellationToken cancel)
    {
        for (var poll = new PollTimer(MaxWait, time); Read() != fingerprint; await poll.PauseAsync(cancel))
        {
            if (poll.IsOver)
            {
                throw new RefusalException(
                    "The other KMS servers do not have the new CA. This KMS server does not serve, or another server has also replaced the CA. Repeat the command when this one serves:",
                    OwnCommand.In(layout, "status")
                );
            }
        }
    }

    private string? Read() => File.Exists(_file) ? FileLock.WhenUnlocked(() => File.ReadAllText(_file)) : null;
}
