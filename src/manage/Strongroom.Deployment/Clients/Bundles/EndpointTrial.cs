using System.Net.Security;
using System.Xml;
using System.Xml.Linq;
using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Deployment.Clients.Bundles;

/// <summary>Calls GetCallerIdentity with a bundle's endpoint, CA and access key. That call needs no permission.</summary>
internal static class EndpointTrial
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    // The server of another machine learns a new access key within a second.
    private static readonly TimeSpan KeyPropagationTime = TimeSpan.FromSeconds(2);

    /// <param name="isRepair">If true, a stale access key does not throw: a stolen TLS key must be replaceable.</param>
    /// <returns>Null on success. Otherwise a failure that is not the bundle's fault, such as a timeout.</returns>
    /// <exception cref="RefusalException">The bundle's CA or access key is stale.</exception>
    public static async Task<string?> RunAsync(Bundle bundle, bool isRepair, TimeProvider time, CancellationToken cancel)
    {
        var errors = SslPolicyErrors.None;
        using var handler = new Outgoing().CreateHandler();
        handler.SslOptions.CertificateChainPolicy = PrivateCa.Policy(bundle.EndpointCa ?? "", offline: true);
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, policyErrors) =>
        {
            errors = policyErrors; // The catch blocks choose their message by it.
            return policyErrors == SslPolicyErrors.None;
        };
        using var http = new HttpClient(handler, disposeHandler: false) { Timeout = CallTimeout, MaxResponseContentBufferSize = 1 << 16 };
        try
        {
            return await CallAsync(http, bundle, isRepair, time, cancel);
        }
        catch (HttpRequestException failed) when (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
        {
            throw new RefusalException(
                $"The certificate of {bundle.Endpoint} has expired, or is not from the bundle's CA. Nothing was changed.",
                Bundle.RenewalAdvice,
                failed
            );
        }
        catch (HttpRequestException failed)
        {
            return errors == SslPolicyErrors.None ? failed.GetBaseException().Message : "its certificate does not have this name";
        }
        catch (TaskCanceledException) when (!cancel.IsCancellationRequested)
        {
            return $"no answer within {CallTimeout.TotalSeconds:0} s";
        }
    }

    private static async Task<string?> CallAsync(HttpClient http, Bundle bundle, bool isRepair, TimeProvider time, CancellationToken cancel)
    {
        var signer = new RequestSigner(bundle.AccessKeyId!, bundle.SecretAccessKey!, bundle.Region!, "sts");
        var timer = new PollTimer(KeyPropagationTime, time) { Interval = KeyPropagationTime / 2 };

        // Repeats while the access key is unknown, because a new one may not have reached every server yet.
        while (true)
        {
            using var request = signer.Post(new Uri(bundle.Endpoint!), "Action=GetCallerIdentity&Version=2011-06-15"u8.ToArray(), time.GetUtcNow());
            request.Content!.Headers.ContentType = new("application/x-www-form-urlencoded");
            using var response = await http.SendAsync(request, cancel);
            var answer = TryParseXml(await response.Content.ReadAsStringAsync(cancel));
            if (FindElementText(answer, "Arn") is not null)
            {
                return null;
            }

            // Only an unknown key id proves a stale bundle. A wrong secret has the same error code as a wrong clock.
            if (FindElementText(answer, "Code") != "InvalidClientTokenId")
            {
                return Printable.Text(FindElementText(answer, "Message") ?? $"HTTP status {(int)response.StatusCode}");
            }

            if (timer.IsOver && isRepair)
            {
                return $"the key {bundle.AccessKeyId} is stale. {BundleInstallation.NewCredentialsAdvice}";
            }

            if (timer.IsOver)
            {
                throw new RefusalException(
                    $"The bundle is stale: {bundle.Endpoint} refuses its access key {bundle.AccessKeyId}. Nothing was changed.",
                    BundleInstallation.NewCredentialsAdvice
                );
            }

            await timer.PauseAsync(cancel);
        }
    }

    private static XElement? TryParseXml(string text)
    {
        try
        {
            using var reader = XmlReader.Create(new StringReader(text));
            return XElement.Load(reader);
        }
        catch (XmlException)
        {
            return null;
        }
    }

    private static string? FindElementText(XElement? answer, string name) =>
        answer?.Descendants().FirstOrDefault(element => element.Name.LocalName == name)?.Value;
}
