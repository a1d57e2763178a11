using Amazon.Runtime;
using Amazon.S3;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Deployment.Backups.Repositories.S3;

/// <summary>
/// A client for S3 that depends only on the repository's settings. The SDK's defaults would take the endpoint and the CA from the variables in DIR/env, and
/// missing values from the instance metadata address of Amazon's machines.
/// </summary>
internal sealed class S3Connection : HttpClientFactory, IDisposable
{
    private readonly HttpClient _http;

    /// <exception cref="IOException">The credentials can't be read.</exception>
    public S3Connection(RegionRecord repository)
    {
        var credentials = repository.S3AccessKey is { } id ? new BasicAWSCredentials(id, repository.S3Secret) : S3CredentialsFile.Read(repository.Credentials!);
        var handler = new Outgoing().CreateHandler();
        handler.UseProxy = true;
        handler.SslOptions.CertificateChainPolicy = repository.S3Authorities is { } pem ? PrivateCa.Policy(pem) : MachineCas.Policy();
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan }; // TimedRepository has the deadline.
        var configuration = new AmazonS3Config
        {
            HttpClientFactory = this,
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            IgnoreConfiguredEndpointUrls = true,
            UseFIPSEndpoint = false,
            UseDualstackEndpoint = false,
            RetryMode = RequestRetryMode.Standard,
            MaxErrorRetry = 2,
            AuthenticationRegion = repository.S3Region,

            // Older releases of Ceph and MinIO refuse the SDK's CRC checksums. Uploads have Content-MD5 instead, which Object Lock also accepts.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (repository.S3Endpoint is { } endpoint)
        {
            configuration.ServiceURL = endpoint;
            configuration.ForcePathStyle = true;
        }
        else
        {
            configuration.RegionEndpoint = Amazon.RegionEndpoint.GetBySystemName(repository.S3Region);
        }

        Client = new AmazonS3Client(credentials, configuration);
    }

    public AmazonS3Client Client { get; }

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _http;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    public void Dispose()
    {
        Client.Dispose();
        _http.Dispose();
    }
}
