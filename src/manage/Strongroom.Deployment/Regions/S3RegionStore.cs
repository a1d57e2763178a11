using System.Net;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Transfer;

namespace Strongroom.Deployment.Regions;

/// <summary>A store in an S3 bucket: all objects whose names begin with the same prefix.</summary>
internal sealed class S3RegionStore : IRegionStore
{
    private readonly AmazonS3Client _client;
    private readonly string _bucket;
    private readonly string _prefix;

    public S3RegionStore(RegionRecord region)
    {
        (_bucket, _prefix) = region.Bucket ?? throw new ArgumentException("not in S3", nameof(region));

        // All settings are given here. If one were missing, the library would ask the instance metadata address of Amazon's machines for it.
        var configuration = new AmazonS3Config
        {
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            AuthenticationRegion = region.S3Region,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED, // other S3 servers don't support the newer ones
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        if (region.S3Endpoint is { } endpoint)
        {
            (configuration.ServiceURL, configuration.ForcePathStyle) = (endpoint, true);
        }
        else
        {
            configuration.RegionEndpoint = Amazon.RegionEndpoint.GetBySystemName(region.S3Region);
        }

        _client = new AmazonS3Client(Credentials(region.Credentials!), configuration);
    }

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel) =>
        AskAsync<IReadOnlyList<string>>(async () =>
        {
            var names = new List<string>();
            var request = new ListObjectsV2Request
            {
                BucketName = _bucket,
                Prefix = _prefix,
                Delimiter = "/",
            };
            ListObjectsV2Response page;
            do
            {
                page = await _client.ListObjectsV2Async(request, cancel);
                names.AddRange((page.S3Objects ?? []).Select(found => found.Key[_prefix.Length..]));
                request.ContinuationToken = page.NextContinuationToken;
            } while (page.IsTruncated == true);

            return names;
        });

    public Task PutAsync(string name, string file, CancellationToken cancel) =>
        AskAsync(async () =>
        {
            using var transfer = new TransferUtility(_client);
            await transfer.UploadAsync(file, _bucket, _prefix + name, cancel);
            return true;
        });

    public Task GetAsync(string name, string file, CancellationToken cancel) =>
        AskAsync(async () =>
        {
            using var found = await _client.GetObjectAsync(_bucket, _prefix + name, cancel);
            await found.WriteResponseStreamToFileAsync(file, append: false, cancel);
            return true;
        });

    // In a bucket with versions, deleting a name only hides its content behind a delete marker. A deleted backup must be gone, because it contains keys.
    public Task DeleteAsync(string name, CancellationToken cancel) =>
        AskAsync(async () =>
        {
            var deleted = await _client.DeleteObjectAsync(_bucket, _prefix + name, cancel);
            if (string.Equals(deleted.DeleteMarker, "true", StringComparison.OrdinalIgnoreCase))
            {
                await DeleteVersionsAsync(_prefix + name, cancel);
            }

            return true;
        });

    public void Dispose() => _client.Dispose();

    private async Task DeleteVersionsAsync(string key, CancellationToken cancel)
    {
        try
        {
            var versions = new List<S3ObjectVersion>();
            var request = new ListVersionsRequest { BucketName = _bucket, Prefix = key };
            ListVersionsResponse page;
            do
            {
                page = await _client.ListVersionsAsync(request, cancel);
                versions.AddRange((page.Versions ?? []).Where(version => version.Key == key));
                (request.KeyMarker, request.VersionIdMarker) = (page.NextKeyMarker, page.NextVersionIdMarker);
            } while (page.IsTruncated == true);

            // The markers go last. Otherwise an interruption would make an old version visible again.
            foreach (var version in versions.OrderBy(version => version.IsDeleteMarker == true))
            {
                await _client.DeleteObjectAsync(_bucket, key, version.VersionId, cancel);
            }
        }
        catch (AmazonS3Exception refusal) when (refusal.StatusCode == HttpStatusCode.Forbidden)
        {
            throw new IOException(
                $"s3://{_bucket}/{key} still has old versions: {refusal.Message.TrimEnd('.')}. Allow s3:ListBucketVersions and s3:DeleteObjectVersion, or wait until the object lock ends.",
                refusal
            );
        }
    }

    private async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (Exception refusal) when (refusal is AmazonServiceException or AmazonClientException or HttpRequestException)
        {
            throw new IOException($"s3://{_bucket}/{_prefix} can't be used: {refusal.Message}", refusal);
        }
    }

    // Reads the credentials from a file of the AWS CLI. The file is read each time the store is opened, so new credentials need no command.
    private static AWSCredentials Credentials(string file) =>
        File.Exists(file)
        && new SharedCredentialsFile(file).TryGetProfile("default", out var profile)
        && profile.Options is { AccessKey: { } id, SecretKey: { } secret }
            ? profile.Options.Token is { Length: > 0 } token
                ? new SessionAWSCredentials(id, secret, token)
                : new BasicAWSCredentials(id, secret)
            : throw new IOException($"{file} has no access key. It needs the lines [default], aws_access_key_id = …, aws_secret_access_key = …");
}
