using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Strongroom.Deployment.Backups.Repositories;

namespace Strongroom.Deployment.Disk.Backups;

/// <summary>An operator's file with an access key, in the format of the AWS CLI.</summary>
internal static class S3CredentialsFile
{
    // The file is read each time the repository is opened, so new credentials need no command.
    public static AWSCredentials Read(string file)
    {
        try
        {
            if (
                File.Exists(file)
                && new SharedCredentialsFile(file).TryGetProfile("default", out var profile)
                && profile.Options is { AccessKey.Length: > 0, SecretKey.Length: > 0 } key
                && IsPrintableAscii($"{key.AccessKey}{key.Token}")
            )
            {
                return key.Token is { Length: > 0 } token
                    ? new SessionAWSCredentials(key.AccessKey, key.SecretKey, token)
                    : new BasicAWSCredentials(key.AccessKey, key.SecretKey);
            }
        }
        catch (Exception malformed) when (malformed is InvalidDataException or ArgumentException or InvalidOperationException or AmazonClientException)
        {
            // The parser's message can quote a secret, so only the message below is shown.
        }

        var fault = File.Exists(file) ? "has no valid access key" : "is missing";
        throw new IOException($"{file} {fault}. It needs the lines [default], aws_access_key_id = …, aws_secret_access_key = …");

        static bool IsPrintableAscii(string text) => text.All(letter => letter is > ' ' and <= '~');
    }

    /// <summary>Returns the record with the access key itself, so that other machines need no copy of the file.</summary>
    /// <exception cref="RefusalException">The key is temporary.</exception>
    public static RegionRecord Embed(RegionRecord repository, string file)
    {
        var key = Read(file).GetCredentials();
        if (key.UseToken)
        {
            throw new RefusalException(
                $"{file} has a session token, which would expire.",
                "Use a permanent access key. Or give each machine its own file, and run `strongroom backup repository set`."
            );
        }

        return repository with
        {
            Format = RegionRecord.FormatWithKey,
            Credentials = null,
            S3AccessKey = key.AccessKey,
            S3Secret = key.SecretKey,
        };
    }
}
