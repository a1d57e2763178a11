using System.Net;
using System.Security.Cryptography;
using System.Xml;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Strongroom.Deployment.Backups.Repositories.S3;

/// <summary>A repository in an S3 bucket: all objects whose names begin with the same prefix.</summary>
internal sealed class S3Repository(RegionRecord repository) : IBackupRepository
{
    private const int MaxListed = 1_000_000;

    // R2's code for a bucket lock. Its status 409 is not enough, because Amazon uses that for temporary conflicts.
    private const string BucketLock = "ObjectLockedByBucketPolicy";

    private readonly S3Connection _connection = new(repository);
    private readonly string _bucket = repository.Bucket!.Value.Name;
    private readonly string _prefix = repository.Bucket!.Value.Prefix;

    private AmazonS3Client Client => _connection.Client;

    public Task<IReadOnlyList<StoredFile>> ListAsync(bool withVersions, CancellationToken cancel) =>
        TranslateErrorsAsync<IReadOnlyList<StoredFile>>(async () =>
        {
            try
            {
                if (withVersions)
                {
                    var versions = await ListVersionsAsync(_prefix, cancel);
                    return [.. versions.Where(version => version.IsDeleteMarker != true).Select(ToStoredVersion)];
                }
            }
            catch (AmazonS3Exception refusal) when (IsRefusal(refusal))
            {
                // The credentials lack the permission, or the server has no versioning. List only the current files.
            }

            return await ListCurrentAsync(_prefix, cancel);
        });

    // One request takes up to 5 GB. Unlike an upload in parts, it leaves nothing behind if it is interrupted.
    public Task PutAsync(string name, Stream content, CancellationToken cancel) =>
        TranslateErrorsAsync(async () =>
        {
#pragma warning disable CA5351 // S3 defines this checksum. The file is also read back, and compared by SHA-256.
            var checksum = await MD5.HashDataAsync(content, cancel);
#pragma warning restore CA5351
            content.Position = 0;
            var request = new PutObjectRequest
            {
                BucketName = _bucket,
                Key = _prefix + name,
                InputStream = content,
                AutoCloseStream = false,
                MD5Digest = Convert.ToBase64String(checksum),
                DisableDefaultChecksumValidation = true,
                UseChunkEncoding = false, // R2 refuses streaming signatures.
                ServerSideEncryptionMethod = repository.S3Encryption is { } method ? new(method) : null,
                ServerSideEncryptionKeyManagementServiceKeyId = repository.S3KmsKey,
            };
            try
            {
                return await Client.PutObjectAsync(request, cancel);
            }
            catch (AmazonS3Exception refusal) when (refusal.ErrorCode == BucketLock)
            {
                throw new OverwriteRefusedException($"s3://{_bucket}/{_prefix}{name} can't be replaced: {CauseOf(refusal)}", refusal);
            }
        });

    public Task GetAsync(string name, string? version, Stream target, CancellationToken cancel) =>
        TranslateErrorsAsync(async () =>
        {
            var request = new GetObjectRequest
            {
                BucketName = _bucket,
                Key = _prefix + name,
                VersionId = version,
            };
            using var response = await Client.GetObjectAsync(request, cancel);
            await response.ResponseStream.CopyToAsync(target, cancel);
            return true; // The result is unused.
        });

    // In a bucket with versioning, this deletes each version. A plain delete would only hide the file, with its keys,
    // behind a delete marker. Nothing would then read or delete a locked file later. The lambda's result is unused.
    public Task DeleteAsync(string name, CancellationToken cancel) =>
        TranslateErrorsAsync(async () =>
        {
            if (await HasVersionsAsync(_prefix + name, cancel))
            {
                await DeleteVersionsAsync(_prefix + name, cancel);
                return true;
            }

            DeleteObjectResponse deleted;
            try
            {
                deleted = await Client.DeleteObjectAsync(_bucket, _prefix + name, cancel);
            }
            catch (AmazonS3Exception refusal) when (IsRefusal(refusal))
            {
                // A refusal matters only if the file exists. Invalid credentials make this listing fail too.
                if ((await ListCurrentAsync(_prefix + name, cancel)).Any(file => file.Name == name))
                {
                    throw new DeletionRefusedException($"s3://{_bucket}/{_prefix}{name} can't be deleted: {CauseOf(refusal)}", refusal)
                    {
                        IsLocked = IsLock(refusal),
                    };
                }

                return true;
            }

            // A delete marker shows that the bucket has versions after all.
            if (string.Equals(deleted.DeleteMarker, "true", StringComparison.OrdinalIgnoreCase))
            {
                await DeleteVersionsAsync(_prefix + name, cancel);
            }

            return true;
        });

    public Task<string[]> DeleteBatchAsync(string[] names, CancellationToken cancel) =>
        TranslateErrorsAsync<string[]>(async () =>
        {
            var request = new DeleteObjectsRequest
            {
                BucketName = _bucket,
                Objects = await FindSingleVersionsAsync([.. names.Select(name => _prefix + name)], cancel),
            };
            List<DeletedObject>? deleted = null;
            try
            {
                deleted = request.Objects is [] ? null : (await Client.DeleteObjectsAsync(request, cancel)).DeletedObjects;
            }
            catch (DeleteObjectsException partialFailure)
            {
                deleted = partialFailure.Response.DeletedObjects;
            }
            catch (AmazonS3Exception refusal) when (IsRefusal(refusal))
            {
                // Older servers refuse the SDK's checksum of this request.
            }

            // Return the names that remain. A delete marker only hides a file, so that file remains too.
            var deletedKeys = (deleted ?? []).Where(item => item.DeleteMarker != true).Select(item => item.Key).ToHashSet();
            return [.. names.Where(name => !deletedKeys.Contains(_prefix + name))];
        });

    public void Dispose() => _connection.Dispose();

    // Whether the server forbids or lacks the operation. For a locked version, Amazon answers 403 and MinIO 400.
    private static bool IsRefusal(AmazonS3Exception refusal) =>
        refusal.ErrorCode == BucketLock
        || refusal.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.BadRequest or HttpStatusCode.MethodNotAllowed or HttpStatusCode.NotImplemented;

    // Only R2 has an error code for a lock. Amazon writes "object lock", and MinIO "WORM".
    private static bool IsLock(AmazonS3Exception refusal) =>
        refusal.ErrorCode == BucketLock
        || refusal.Message.Contains("object lock", StringComparison.OrdinalIgnoreCase)
        || refusal.Message.Contains("WORM", StringComparison.Ordinal);

    private static string CauseOf(Exception failed) =>
        failed switch
        {
            AmazonS3Exception { ErrorCode.Length: > 0 } refusal => $"{refusal.Message.TrimEnd('.')} ({refusal.ErrorCode}, HTTP {(int)refusal.StatusCode})",
            _ => failed.GetBaseException().Message.TrimEnd('.'),
        };

    private static void RequireListingAdvances(int listed, string? nextMarker, string? lastMarker)
    {
        if (listed > MaxListed || nextMarker is null || nextMarker == lastMarker)
        {
            throw new IOException($"The listing has more than {MaxListed} objects, or does not end.");
        }
    }

    private StoredFile ToStoredFile(string key, long? size, DateTime? written) =>
        new(key[Math.Min(key.Length, _prefix.Length)..], size ?? 0, written?.ToUniversalTime() ?? DateTime.UtcNow);

    private StoredFile ToStoredVersion(S3ObjectVersion version)
    {
        var id = version.IsLatest == true ? null : version.VersionId; // Null stands for the current version.
        return ToStoredFile(version.Key, version.Size, version.LastModified) with { Version = id };
    }

    private async Task<List<StoredFile>> ListCurrentAsync(string prefix, CancellationToken cancel)
    {
        var files = new List<StoredFile>();
        var request = new ListObjectsV2Request
        {
            BucketName = _bucket,
            Prefix = prefix,
            Delimiter = "/",
        };
        while (true)
        {
            var page = await Client.ListObjectsV2Async(request, cancel);
            files.AddRange((page.S3Objects ?? []).Select(found => ToStoredFile(found.Key, found.Size, found.LastModified)));
            if (page.IsTruncated != true)
            {
                return files;
            }

            RequireListingAdvances(files.Count, page.NextContinuationToken, request.ContinuationToken);
            request.ContinuationToken = page.NextContinuationToken;
        }
    }

    // Lists all versions and delete markers with a prefix. With lastKey, it stops after the page that passes that key.
    private async Task<List<S3ObjectVersion>> ListVersionsAsync(string prefix, CancellationToken cancel, string? lastKey = null)
    {
        var versions = new List<S3ObjectVersion>();
        var request = new ListVersionsRequest
        {
            BucketName = _bucket,
            Prefix = prefix,
            Delimiter = "/",
        };
        while (true)
        {
            var page = await Client.ListVersionsAsync(request, cancel);
            versions.AddRange(page.Versions ?? []);
            var isPastLastKey = lastKey is not null && versions is [.., var last] && string.CompareOrdinal(last.Key, lastKey) > 0;
            if (page.IsTruncated != true || isPastLastKey)
            {
                return versions;
            }

            RequireListingAdvances(versions.Count, page.NextKeyMarker + page.NextVersionIdMarker, request.KeyMarker + request.VersionIdMarker);
            request.KeyMarker = page.NextKeyMarker;
            request.VersionIdMarker = page.NextVersionIdMarker;
        }
    }

    // Returns the keys that have only one version. Only those can be deleted in a batch, because several versions
    // must be deleted in order. Returns all keys if the server refuses to list versions.
    private async Task<List<KeyVersion>> FindSingleVersionsAsync(string[] keys, CancellationToken cancel)
    {
        var first = keys.Min(StringComparer.Ordinal)!;
        var last = keys.Max(StringComparer.Ordinal)!;
        try
        {
            var commonPrefix = first[..first.AsSpan().CommonPrefixLength(last)];
            var versions = (await ListVersionsAsync(commonPrefix, cancel, last)).ToLookup(version => version.Key);
            return
            [
                .. from key in keys
                where versions[key].Count() == 1
                let id = versions[key].First().VersionId
                select new KeyVersion { Key = key, VersionId = id is "" or "null" ? null : id },
            ];
        }
        catch (AmazonS3Exception refusal) when (IsRefusal(refusal))
        {
            return [.. keys.Select(key => new KeyVersion { Key = key })];
        }
    }

    // Returns false if the credentials may not list versions. In a bucket without versions, each id is "null".
    private async Task<bool> HasVersionsAsync(string key, CancellationToken cancel)
    {
        try
        {
            return (await ListVersionsAsync(key, cancel)).Exists(version => version.Key == key && version.VersionId is not (null or "" or "null"));
        }
        catch (AmazonS3Exception refusal) when (IsRefusal(refusal))
        {
            return false;
        }
    }

    private async Task DeleteVersionsAsync(string key, CancellationToken cancel)
    {
        try
        {
            var versions = (await ListVersionsAsync(key, cancel)).Where(version => version.Key == key);

            // Delete from oldest to newest (S3 lists the newest first), and the delete markers last. Otherwise a lock
            // or an interruption would make an old version visible again.
            foreach (var version in versions.Reverse().OrderBy(version => version.IsDeleteMarker == true))
            {
                await Client.DeleteObjectAsync(_bucket, key, version.VersionId, cancel);
            }
        }
        catch (AmazonS3Exception refusal) when (IsRefusal(refusal))
        {
            throw new DeletionRefusedException(
                $"s3://{_bucket}/{key} still has versions: {CauseOf(refusal)}. Deleting them needs s3:ListBucketVersions and s3:DeleteObjectVersion, and the end of any object lock.",
                refusal
            )
            {
                IsLocked = IsLock(refusal),
            };
        }
    }

    private async Task<T> TranslateErrorsAsync<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (Exception failed)
            when (failed is AmazonServiceException or AmazonClientException or HttpRequestException or HttpIOException or XmlException or FormatException)
        {
            throw new IOException($"s3://{_bucket}/{_prefix} can't be used: {CauseOf(failed)}", failed);
        }
    }
}
