using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Deployment.Setup.Init;

/// <summary>Turns the answers of <c>strongroom init</c> into the settings of the backup repository.</summary>
internal static class BackupAnswers
{
    /// <param name="present">The region's settings so far. Null if it has none.</param>
    /// <returns>Null if the answers name no repository.</returns>
    public static RegionRecord? Read(InitAnswers answers, string region, RegionRecord? present, string folder)
    {
        var endpoint = answers.S3Endpoint == InitAnswers.AmazonS3 ? null : answers.S3Endpoint;
        var hasS3Answers = (answers.S3Ca ?? answers.S3Credentials ?? endpoint) is not null;
        if (answers.Backups == InitAnswers.None && hasS3Answers)
        {
            throw new RefusalException(
                "The answer \"backups\" is 'none', so \"s3_ca\", \"s3_credentials\" and \"s3_endpoint\" would have no effect.",
                "Remove these answers, or name a bucket: s3://BUCKET/PREFIX."
            );
        }

        if (answers.Backups == InitAnswers.None)
        {
            return null;
        }

        var record = RegionRecord
            .Parse(region, answers.Backups!, endpoint, answers.S3Region, answers.S3Credentials, folder)
            .WithS3Options(answers.S3Ca, encryption: null, kmsKey: null);
        static string PlaceOf(RegionRecord repository) => repository.Bucket?.Name ?? repository.Store;
        if (present is null || PlaceOf(present) != PlaceOf(record))
        {
            return record;
        }

        // `init` does not ask for the options that only `backup repository set` has, so a repeated run must keep them.
        return record with
        {
            S3Authorities = record.S3Authorities ?? (present.S3Endpoint == endpoint ? present.S3Authorities : null),
            S3Encryption = present.S3Encryption,
            S3KmsKey = present.S3KmsKey,
            IsMarked = present.IsMarked,
        };
    }
}
