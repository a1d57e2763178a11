using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Client.Connections;

/// <summary>Opens a TLS 1.3 connection to one HSM and checks its certificate.</summary>
internal static class SecureStream
{
    /// <param name="cluster">The cluster's id, for messages and the server's log. Null if it is not known yet.</param>
    /// <param name="deadline">Cancelled together with <paramref name="cancel"/>, or when the time is over.</param>
    /// <exception cref="HsmUnreachableException">The HSM does not answer.</exception>
    /// <exception cref="HsmNotTrustedException">The server does not belong to this cluster.</exception>
    /// <exception cref="PlatformNotSupportedException">This system has no TLS 1.3.</exception>
    public static async Task<SslStream> OpenAsync(
        IPEndPoint hsm,
        string? cluster,
        ClusterTrust trust,
        SslStreamCertificateContext? clientCertificate,
        CancellationToken cancel,
        CancellationToken deadline,
        Action? onCertificateRequest = null
    )
    {
        Tls13Support.CheckWindowsVersion();
        var socket = new Socket(hsm.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        string? refusalReason = null;
        SslStream? secure = null;
        try
        {
            var options = new SslClientAuthenticationOptions
            {
                TargetHost = cluster ?? "strongroom",
                EnabledSslProtocols = SslProtocols.Tls13,
                ApplicationProtocols = [new SslApplicationProtocol(ProtocolLimits.Alpn)],
                ClientCertificateContext = clientCertificate,
                LocalCertificateSelectionCallback = clientCertificate is null && onCertificateRequest is not null ? NoteCertificateRequest : null,

                // Otherwise .NET would trust the machine's roots and fetch URLs from the server's certificate.
                CertificateChainPolicy = trust.CreateChainPolicy(),
                RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                {
                    refusalReason = trust.FindRefusal(certificate as X509Certificate2);
                    return refusalReason is null;
                },
            };
            if (OwnThreads.AreCurrent)
            {
                // Asynchronous sockets need the thread pool. So switch to one of the client's own threads, and block.
                // The deadline ends the wait by closing the socket.
                await Task.Yield();
                using (deadline.Register(socket.Dispose))
                {
                    socket.Connect(hsm);
                    secure = new TlsSocketStream(socket);
                    secure.AuthenticateAsClient(options);
                }

                deadline.ThrowIfCancellationRequested();
            }
            else
            {
                await socket.ConnectAsync(hsm, deadline).InContext();
                secure = new TlsSocketStream(socket);
                await secure.AuthenticateAsClientAsync(options, deadline).InContext();
            }

            if (secure.IsMutuallyAuthenticated)
            {
                onCertificateRequest?.Invoke();
            }

            return secure;
        }
        catch (Exception e)
            when (e is SocketException or IOException or AuthenticationException or OperationCanceledException or PlatformNotSupportedException
                || deadline.IsCancellationRequested
            )
        {
            if (secure is not null)
            {
                await secure.DisposeAsync().InContext();
            }

            socket.Dispose();
            cancel.ThrowIfCancellationRequested();
            if (refusalReason is not null)
            {
                throw new HsmNotTrustedException($"{hsm} is not {cluster ?? "a cluster of this customer"}: {refusalReason}", e);
            }

            throw Tls13Support.Explain(hsm.ToString(), deadline.IsCancellationRequested ? new OperationCanceledException(deadline) : e);
        }

        // .NET also calls this before the handshake. Then the server's certificate is not known yet.
        X509Certificate? NoteCertificateRequest(object sender, string host, X509CertificateCollection own, X509Certificate? server, string[] issuers)
        {
            if (server is not null)
            {
                onCertificateRequest!();
            }

            return null;
        }
    }
}
